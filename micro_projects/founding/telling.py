"""Text summaries of a setup plan, shared by the web pages and the CLI."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from flask_babel import gettext as _

from micro_projects.community.people.rules import ROLES
from micro_projects.founding.plan import NewPlace, Plan, Remark
from micro_projects.founding.reading import NO_TERM

MOST = 200
"""The maximum number of invalid rows listed. Any invalid row rejects the whole file."""


def remark(one: Remark) -> str:
    """Return a remark as translated text, prefixed with its sheet and row number."""
    facts: dict[str, Any] = {
        name: _(value) if isinstance(value, str) and value else value for name, value in one.facts.items()
    }
    why = _(one.why)
    why = why % facts if facts else why
    if one.line and one.sheet:
        return str(_("“%(sheet)s”第 %(line)d 行：%(why)s", sheet=one.sheet, line=one.line, why=why))
    if one.sheet:
        return str(_("“%(sheet)s”：%(why)s", sheet=one.sheet, why=why))
    return str(_("第 %(line)d 行：%(why)s", line=one.line, why=why)) if one.line else why


def remarks(many: Iterable[Remark]) -> list[str]:
    """Return the remarks as translated text, without duplicates."""
    return list(dict.fromkeys(remark(one) for one in many))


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
