"""What stands beside each field of the planning page: what the rule does, what is usual, and what it was last year."""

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
from micro_projects.web.i18n.locale import language

_USUAL = Pack()


@dataclass(frozen=True, slots=True)
class Line:
    """One field with what is said of it."""

    name: str
    says: str
    usual: str
    was: str
    """What it was in the cycle before, where that is not the usual."""
    differs: bool
    """Whether what stands in the field is something else than that."""
    unit: str
    """Written behind the number."""
    when: tuple[str, ...]
    written: str = ""
    """The whole field as the page has it, where nothing was typed and all is as usual."""


@dataclass(frozen=True, slots=True)
class Fold:
    """One group of fields; open when something in it needs looking at."""

    title: str
    says: str
    lines: list[Line]
    open: bool

    @property
    def changed(self) -> int:
        """How many differ from the cycle before."""
        return sum(line.differs for line in self.lines)


def folds(form: PlanCycle, before: Cycle | None) -> list[Fold]:
    """Every rule, group by group; the money is open from the start, since no two years have the same."""
    last = before.pack if before else None
    made = []
    for group in GROUPS:
        lines = [_line(form, one, last) for entry in group.entries for one in inputs(entry)]
        wrong = any(form[line.name].errors for line in lines)
        made.append(Fold(_(group.title), _(group.says), lines, wrong or group is GROUPS[0]))
    return made


def _line(form: PlanCycle, one: Input, last: Pack | None) -> Line:
    line, was = _usual(language())[one.name], _value(last or _USUAL, one)
    differs = last is not None and form.typed(one) not in (None, was)
    if differs or was != _value(_USUAL, one):
        return replace(line, was=_shown(one, was), differs=differs)
    field = form[one.name]
    if field.raw_data is None and not field.errors:
        data, written = _untouched(language())[one.name]
        return written if field.data == data else line
    return line


@cache
def _untouched(spoken: str) -> dict[str, tuple[Any, Line]]:
    """What each field usually holds, and its line written with that: the same in every community and year."""
    form = PlanCycle(formdata=None, data=dict(as_typed(_USUAL)), meta={"csrf": False})
    rule = get_template_attribute("cycles/_rules.html", "rule")
    return {
        name: (form[name].data, replace(line, written=rule(form[name], line, None)))
        for name, line in _usual(spoken).items()
    }


@cache
def _usual(spoken: str) -> dict[str, Line]:
    """Each field's line where all is as usual, in the language that is being `spoken`."""
    return {one.name: _as_usual(one) for entry in ENTRIES.values() for one in inputs(entry)}


def _as_usual(one: Input) -> Line:
    entry, usual = one.entry, _shown(one, _value(_USUAL, one))
    first = not one.part or next(iter(entry.parts)) == one.part
    said = _("默认为%(value)s（%(source)s）", value=usual, source=usual_source(entry.name))
    return Line(one.name, _(entry.says) if first else "", said, "", False, _unit(entry), entry.when)


def _value(pack: Pack, one: Input) -> Any:
    value = getattr(pack, one.entry.name)
    return value[one.part] if one.part else value


def _shown(one: Input, value: Any) -> str:
    return amount(one.entry.unit, value) if one.part else shown(one.entry.name, value)


def _unit(entry: Entry) -> str:
    if entry.unit in (MONEY, ONE, SEVERAL, YES):
        return ""
    return "%" if entry.unit == SHARE else _(entry.unit, n="").strip()
