"""Text summaries of a setup plan, shared by the web pages and the CLI."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from flask_babel import gettext as _

from micro_projects.community.people.rules import ROLES
from micro_projects.founding import administrator
from micro_projects.founding.columns import COLUMNS
from micro_projects.founding.plan import NewPlace, Plan, Remark
from micro_projects.founding.reading import NO_TERM
from micro_projects.kernel.refusal import Refused
from micro_projects.tables.rows import Fault
from micro_projects.web.import_feedback import locate_message
from micro_projects.web.import_questions import ColumnQuestions, ValueQuestion, build_column_questions

MOST = 200
"""The maximum number of invalid rows listed. Any invalid row rejects the whole file."""


def remark(one: Remark) -> str:
    """Return a remark as translated text, prefixed with its sheet and row number."""
    facts: dict[str, Any] = {
        name: _(value) if isinstance(value, str) and value else value for name, value in one.facts.items()
    }
    why = _(one.why)
    why = why % facts if facts else why
    return locate_message(why, [one.line], one.sheet)


def remarks(many: Iterable[Remark]) -> list[str]:
    """Return the remarks as translated text, one line for all the rows of a sheet that have the same remark."""
    rows: dict[tuple[str, str], list[int]] = {}
    for one in many:
        rows.setdefault((one.sheet, remark(replace(one, sheet="", line=0))), []).append(one.line)
    return [locate_message(why, lines, sheet) for (sheet, why), lines in rows.items()]


def build_questions(
    found: Plan | Refused, told: Mapping[str, str], *, needs_administrator: bool = False
) -> ColumnQuestions | None:
    """Return what the user can change about a workbook, including who is administrator if it names nobody."""
    plan = found if isinstance(found, Plan) else Plan(())
    wrong = [Fault(one.line, one.why, one.facts, one.key, one.value, one.options) for one in plan.faults]
    asked = build_column_questions(COLUMNS, found, told, wrong)
    if asked is None:
        return None
    values = list(asked.values)
    answer = asked.choices.meanings.get(administrator.KEY, {}).get("", "")
    if needs_administrator or answer:
        names = list(dict.fromkeys(one.who.name for one in plan.offices))[:MOST]
        values.insert(0, ValueQuestion(administrator.KEY, "", "", names, answer, _(administrator.QUESTION)))
    kinds = [("places", _("辖区")), ("staff", _("工作人员")), ("members", _("议事会成员"))]
    return replace(asked, values=values, kinds=kinds, blocked=asked.blocked or needs_administrator)


def faults(many: Sequence[Remark]) -> list[str]:
    """Return a setup workbook's errors as translated text, merging those for a missing term of office into one."""
    without = [one for one in many if one.why == NO_TERM]
    if len(without) < 2:
        return remarks(many)
    return [
        str(_("有%(count)d行没有写任期。都一样的话不用改表格，另外填写一次就行。", count=len(without))),
        *remarks(one for one in many if one.why != NO_TERM),
    ]


def made(plan: Plan) -> list[tuple[str, str]]:
    """Return (label, summary) pairs describing what the plan would create."""
    rows = [
        (_("街道"), plan.of_level("subdistrict")),
        (_("社区"), plan.of_level("community")),
        (_("网格"), plan.of_level("grid")),
    ]
    said = [(_("区"), _named(plan.of_level("district")))]
    said += [(name, f"{len(places)}{_('：')}{_named(places)}") for name, places in rows[:2] if places]
    said += [(name, str(len(places))) for name, places in rows[2:] if places]
    if plan.contacts:
        told = (f"{one.name}{_('：')}{f'{one.address} {one.phone}'.strip()}" for one in plan.contacts)
        said.append((_("地址、电话改为"), "、".join(told)))
    if plan.offices:
        said.append((_("任职"), f"{len(plan.offices)}{_('：')}{_offices(plan)}"))
    if plan.members:
        said.append((_("议事会席位"), str(len(plan.members))))
    if people := len(plan.humans()):
        said.append((_("人员"), str(people)))
    return [(name, value) for name, value in said if value]


def _named(places: list[NewPlace]) -> str:
    """Join the areas' names and codes into one string."""
    return "、".join(f"{place.name}（{place.code}）" for place in places)


def _offices(plan: Plan) -> str:
    """Return the number of planned holders of each role as one string."""
    counted = {role: sum(one.role == role for one in plan.offices) for role in ROLES}
    return "、".join(f"{_(ROLES[role])} {count}" for role, count in counted.items() if count)
