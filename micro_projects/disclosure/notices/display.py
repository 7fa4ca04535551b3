"""Display helpers for notices and log entries: titles, status, summaries and formatted facts."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple

from flask_babel import gettext as _

from micro_projects.community.places import calendar_rules
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.labels import format_cycle
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.boards.rules import compute_keep_until
from micro_projects.disclosure.facts import layout as fact_layout
from micro_projects.disclosure.facts.layout import FactBlock
from micro_projects.disclosure.facts.values import FactContext
from micro_projects.disclosure.log import rules
from micro_projects.disclosure.log.models import LogEntry, Notice, PostingReport
from micro_projects.disclosure.log.notice_kinds import KINDS
from micro_projects.disclosure.log.queries import ListedSubject
from micro_projects.kernel.batch import parse_slug
from micro_projects.kernel.disclosure import disclosure_kinds
from micro_projects.kernel.payee_codes import is_reimbursement
from micro_projects.web.formatting import ZONE, day, moment
from micro_projects.web.i18n.locale import language, translate_signed
from micro_projects.web.i18n.messages import format_message
lazy from micro_projects.cycles.ruleset import display


def sentence(entry: LogEntry) -> str:
    """Return a log entry's summary in the reader's language, or a placeholder if it is redacted."""
    if not entry.shown_facts:
        return str(_("（这句话已依法遮盖）"))
    return format_message(translate_signed(entry.sentence), json.loads(entry.shown_facts), language())


def format_kind(notice: Notice) -> str:
    """Return the name of a notice's kind, with its procedure and sequence number."""
    name = str(_(KINDS[notice.kind].name))
    if notice.simplified:
        name = str(_("%(kind)s（简易程序）", kind=name))
    if (ordinal := notice.ordinal or notice.number) > 1:
        name = str(_("%(kind)s（第%(n)d次）", kind=name, n=ordinal))
    return name


def title(notice: Notice) -> str:
    """Return a notice's short title: its kind, sequence number and year or owner code."""
    name = format_kind(notice)
    place, _dash, year = notice.owner_code.rpartition("-")
    if notice.kind in OF_A_YEAR and place and parse_slug(year):
        return str(_("%(cycle)s%(kind)s", cycle=format_cycle(year), kind=name))
    return f"{name} {notice.owner_code}"


OF_A_YEAR = ("C1", "D1", "D2", "D3")
"""Notice kinds that concern an entire cycle."""


@dataclass(frozen=True, slots=True)
class NoticeStatus:
    """A notice's status for display.

    `word` is `running`, `held` (objection), `waiting`, `open` (released) or `none` (no period).
    """

    word: str
    gate_at: datetime | None
    unposted: bool
    """Whether the first working day has passed without a posting report."""


def state(notice: Notice, subjects: Sequence[ListedSubject], reported: bool, now: datetime) -> NoticeStatus:
    """Return a notice's display status at `now`. `reported` is whether it has a posting report."""
    gate = rules.gate_at(
        notice.gate_confirmed_at, notice.gate_unconfirmed_at, notice.letter_box_at is not None
    )
    first_day = calendar_rules.add_working_days(
        notice.posted_at, 1, place_queries.edition(notice.calendar_version)
    )
    unposted = notice.ends_at is not None and not reported and now >= first_day
    void_codes = notice.void_codes.split()
    waiting = [row for row in subjects if row.released_at is None and row.code not in void_codes]
    if notice.ends_at is None:
        status = "none"
    elif now < notice.ends_at:
        status = "running"
    elif any(subject.open for subject in subjects):
        status = "held"
    else:
        status = "waiting" if waiting else "open"
    return NoticeStatus(status, gate, unposted)


def get_keep_until(notice: Notice, extended_at: datetime | None) -> datetime | None:
    """Return until when a notice stays posted, or None if it needs no posting. An extension issues a new sheet."""
    if notice.ends_at is None:
        return None
    calendar = place_queries.edition(notice.calendar_version)
    return compute_keep_until(extended_at or notice.posted_at, notice.ends_at, calendar)


def describe_posting(report: PostingReport) -> str:
    """Return where and when a sheet was posted, for printed records."""
    at = moment(report.at)
    if report.happened_on in (None, report.at.astimezone(ZONE).date()):
        return str(_("%(at)s登记张贴于%(board)s。", at=at, board=report.board))
    posted = _("%(day)s张贴于%(board)s，%(at)s登记。", day=day(report.happened_on), board=report.board, at=at)
    return str(_("%(posted)s张贴日期已经第二人证明。", posted=posted) if report.proven_at else posted)


def content(kind: str, facts: Mapping[str, Any]) -> FactBlock:
    """Format a log entry's facts for display, without the notice period and the cycle rules (see `format_ruleset`)."""
    without = fact_layout.PERIOD if kind.startswith("notice.") else frozenset[str]()
    if kind.startswith("finding.") and not facts.get("answers"):
        without = without | {"answers"}
    payee = facts.get("contractor")
    if isinstance(payee, dict) and is_reimbursement(payee.get("credit_code")):
        # The log files a reimbursed worker under the contractor's key, with an internal code.
        facts = {**facts, "claimant": payee.get("name")}
        without = without | {"contractor"}
    return fact_layout.block(
        fact_layout.with_titles(facts),
        without=without | {"pack", "correctors"},
        at=FactContext(kind),
        short=True,
    )


class RulesetDisplay(NamedTuple):
    """The cycle rules in a C1 notice, grouped and with sources. Rules introduced after the notice are omitted."""

    parts: Sequence[display.RuleSection]
    before: Cycle | None
    """The community's previous cycle, for comparison."""


def format_ruleset(facts: Mapping[str, Any]) -> RulesetDisplay | None:
    """Return the cycle rules in an entry's facts, formatted for display, or None if there are none."""
    ruleset = facts.get("pack")
    if not ruleset:
        return None
    previous_cycle = cycle_queries.before_code(str(facts.get("cycle", "")))
    return RulesetDisplay(
        display.parts(
            Ruleset.said(ruleset), frozenset(ruleset), previous_cycle.pack if previous_cycle else None
        ),
        previous_cycle,
    )


def kind_name(kind: str) -> str:
    return str(_(disclosure_kinds[kind].name))


def kind_says(kind: str) -> str:
    """Return the translated description of when entries of this kind are published and what they contain."""
    return str(_(disclosure_kinds[kind].says))
