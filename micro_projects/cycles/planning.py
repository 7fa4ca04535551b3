"""View models for the cycle planning form: each field's explanation, default and previous value."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cache
from typing import Any

from flask import get_template_attribute
from flask_babel import gettext as _

from micro_projects.cycles.forms import Input, PlanCycle, as_typed, inputs
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.pack import Pack
from micro_projects.cycles.pack_entry import MONEY, ONE, SEVERAL, SHARE, YES, Entry
from micro_projects.cycles.pack_groups import ENTRIES, GROUPS
from micro_projects.cycles.pack_table import amount, shown, usual_source
from micro_projects.cycles.presets import build_pack
from micro_projects.web.i18n.locale import get_wording_key

_USUAL = build_pack()


@dataclass(frozen=True, slots=True)
class Line:
    """The help text displayed beside one rule field."""

    name: str
    says: str
    usual: str
    was: str
    """The previous cycle's value, if it differs from the default or from the field."""
    differs: bool
    """Whether the field's value differs from the previous cycle's."""
    unit: str
    """The unit displayed after the number."""
    when: tuple[str, ...]
    written: str = ""
    """Pre-rendered HTML, set when the field is untouched and holds the default."""


@dataclass(frozen=True, slots=True)
class Fold:
    """A collapsible group of rule fields."""

    title: str
    says: str
    lines: list[Line]
    open: bool

    @property
    def changed(self) -> int:
        """The number of fields that differ from the previous cycle."""
        return sum(line.differs for line in self.lines)


def folds(form: PlanCycle, before: Cycle | None) -> list[Fold]:
    """Return the form's rule fields by group. The budget group and groups with errors start expanded."""
    last = before.pack if before else None
    made = []
    for group in GROUPS:
        lines = [_line(form, one, last) for entry in group.entries for one in inputs(entry)]
        wrong = any(form[line.name].errors for line in lines)
        made.append(Fold(_(group.title), _(group.says), lines, wrong or group is GROUPS[0]))
    return made


def _line(form: PlanCycle, one: Input, last: Pack | None) -> Line:
    """Build the help text for one rule field of the cycle planning form, comparing it with the previous cycle's
    rules `last`. An untouched default reuses cached HTML.
    """
    line, was = _usual(get_wording_key())[one.name], _value(last or _USUAL, one)
    differs = last is not None and form.typed(one) not in (None, was)
    if differs or was != _value(_USUAL, one):
        return replace(line, was=_shown(one, was), differs=differs)
    field = form[one.name]
    if field.raw_data is None and not field.errors:
        data, written = _untouched(get_wording_key())[one.name]
        return written if field.data == data else line
    return line


@cache
def _untouched(wording: str) -> dict[str, tuple[Any, Line]]:
    """Return (default value, help text with pre-rendered HTML) for each rule field of the cycle planning form, by
    field name. Cached per `wording`.
    """
    form = PlanCycle(formdata=None, data=dict(as_typed(_USUAL)), meta={"csrf": False})
    rule = get_template_attribute("cycles/_rules.html", "rule")
    return {
        name: (form[name].data, replace(line, written=rule(form[name], line, None)))
        for name, line in _usual(wording).items()
    }


@cache
def _usual(wording: str) -> dict[str, Line]:
    """Return the default help text of each rule field of the cycle planning form, by field name.

    Cached per `wording`.
    """
    return {one.name: _as_usual(one) for entry in ENTRIES.values() for one in inputs(entry)}


def _as_usual(one: Input) -> Line:
    """Build the help text for a rule field of the cycle planning form, with its default value and that default's
    source.
    """
    entry, usual = one.entry, _shown(one, _value(_USUAL, one))
    first = not one.part or next(iter(entry.parts)) == one.part
    said = _("默认为%(value)s（%(source)s）", value=usual, source=usual_source(entry.name))
    return Line(one.name, _(entry.says) if first else "", said, "", False, _unit(entry), entry.when)


def _value(pack: Pack, one: Input) -> Any:
    """Return the value that the cycle rules `pack` give to the planning form's field `one`."""
    value = getattr(pack, one.entry.name)
    return value[one.part] if one.part else value


def _shown(one: Input, value: Any) -> str:
    """Format the value of one cycle-rule field for display, with its unit."""
    return amount(one.entry.unit, value) if one.part else shown(one.entry.name, value)


def _unit(entry: Entry) -> str:
    """Return the unit label to display after a rule's input; empty for money, choices and booleans."""
    if entry.unit in (MONEY, ONE, SEVERAL, YES):
        return ""
    return "%" if entry.unit == SHARE else _(entry.unit, n="").strip()
