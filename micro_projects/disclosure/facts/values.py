"""Labels and display formats for individual values in a log entry's facts."""

from __future__ import annotations

import re
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from flask_babel import gettext as _

from micro_projects.disclosure.facts.corrected_price import read_money
from micro_projects.disclosure.facts.key_types import CHANGES
from micro_projects.disclosure.facts.part_labels import part_name
from micro_projects.disclosure.facts.redactable_parts import RedactedText
from micro_projects.kernel.disclosure import disclosure_codes, disclosure_facts
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import ZONE, change, day, last_minute, moment, month

HASH = re.compile(r"(?:sha256:)?[0-9a-f]{40,}")
CODE = re.compile(r"[A-Z]{2}[A-Z0-9]*(?:-[A-Z0-9.]+)+")
INSTANT = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)")
DATE = re.compile(r"\d{4}-\d\d-\d\d")
MONTH = re.compile(r"\d{4}-\d\d")


SUBJECTS = {
    "cycle": N_("年度"),
    "proposal": N_("提案"),
    "project": N_("项目"),
    "round": N_("投票轮次"),
    "session": N_("会议"),
}
"""Labels for the subject kinds that appear in facts as `kind:code`."""


@dataclass(frozen=True, slots=True)
class FormattedFact:
    """A value's display text and its style: `text`, `prose`, `hash`, `code`, `number` or `money`."""

    text: str
    kind: str = "text"


@dataclass(frozen=True, slots=True)
class FactContext:
    """The context of a fact: its entry kind and, if nested, its parent key."""

    kind: str = ""
    key: str = ""

    def under(self, key: str) -> FactContext:
        return FactContext(self.kind, key)

    @property
    def named(self) -> str:
        """Return the name used to look up context-specific labels: the parent key, or else the entry kind."""
        return self.key or self.kind


NOWHERE = FactContext()


def label(key: str, at: FactContext = NOWHERE) -> str:
    """Return the translated label of a fact's key.

    Prefer a label specific to the kind or parent key in `at`; an unknown key is shown with spaces.
    """
    found = disclosure_facts.labels_at.get(at.named, {}).get(key) or disclosure_facts.labels.get(key)
    return str(_(found)) if found else key.replace("_", " ")


def get_format(key: str) -> str:
    return disclosure_facts.formats.get(key, "")


def format_fact(key: str, value: Any, at: FactContext = NOWHERE) -> FormattedFact:
    """Format one scalar fact for display, as money, a date, a coded label or text according to its key and type."""
    if isinstance(value, bool):
        return FormattedFact(_("是") if value else _("否"))
    if isinstance(value, int):
        if (at.named, key) in CHANGES:
            return FormattedFact(change(Money(value)), "money")
        return (
            FormattedFact(str(read_money(value)), "money")
            if get_format(key) == "money"
            else FormattedFact(_format_number(key, value), "number")
        )
    if value is None:
        return FormattedFact("—")
    return _format_string(key, value if isinstance(value, str) else str(value), at)


def _format_number(key: str, value: int) -> str:
    """Format a non-money integer as a percentage, tenths or a plain number, according to its key."""
    if get_format(key) == "percent":
        return f"{value / 100:g}%"
    return f"{value / 10:.1f}" if get_format(key) == "tenths" else str(value)


def _format_string(key: str, value: str, context: FactContext) -> FormattedFact:
    """Format a string fact as a redaction placeholder, label, prose, hash, code, time or date."""
    if isinstance(value, RedactedText):
        return FormattedFact(_("（已依法遮盖）"))
    if code_label := disclosure_codes.word(key, value, context.kind):
        return FormattedFact(_(code_label))
    if key == "subject" and ":" in value:
        kind, _colon, code = value.partition(":")
        return FormattedFact(f"{_(SUBJECTS.get(kind, kind))} {code}")
    if key == "parts":
        return FormattedFact(part_name(value))
    if get_format(key) == "prose":
        return FormattedFact(value, "prose")
    if HASH.fullmatch(value):
        return FormattedFact(value, "hash")
    if CODE.fullmatch(value):
        return FormattedFact(value, "code")
    with suppress(ValueError, OverflowError):  # user text that only looks like a date
        if INSTANT.fullmatch(value) and key == "received_at":  # of a letter, only the day is known
            return FormattedFact(day(datetime.fromisoformat(value).astimezone(ZONE).date()))
        if INSTANT.fullmatch(value):
            return FormattedFact(
                (last_minute if get_format(key) == "deadline" else moment)(datetime.fromisoformat(value))
            )
        if DATE.fullmatch(value):
            return FormattedFact(day(datetime.fromisoformat(value).date()))
        if key == "month" and MONTH.fullmatch(value):
            return FormattedFact(month(datetime.fromisoformat(f"{value}-01").replace(tzinfo=ZONE)))
    return FormattedFact(value)
