"""Text summaries of a setup plan, shared by the web pages and the CLI."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from flask_babel import gettext as _

from micro_projects.community.people.rules import ROLES
from micro_projects.kernel.refusal import Refused
from micro_projects.onboarding import administrator
from micro_projects.onboarding.columns import COLUMNS
from micro_projects.onboarding.plan import NewPlace, Plan, Remark
from micro_projects.onboarding.plan_builder import NO_TERM
from micro_projects.tables.rows import Fault
from micro_projects.web.context import now
from micro_projects.web.formatting import ZONE
from micro_projects.web.import_feedback import locate_message
from micro_projects.web.import_questions import ColumnQuestions, ValueQuestion, build_column_questions

MOST = 200
"""The maximum number of invalid rows listed. Any invalid row rejects the whole file."""


def remark(one: Remark) -> str:
    facts: dict[str, Any] = {
        name: _(value) if isinstance(value, str) and value else value for name, value in one.facts.items()
    }
    message = _(one.why)
    message = message % facts if facts else message
    return locate_message(message, [one.line], one.sheet)


def remarks(many: Iterable[Remark]) -> list[str]:
    """Return the remarks as translated text, one line for all the rows of a sheet that have the same remark."""
    rows: dict[tuple[str, str], list[int]] = {}
    for item in many:
        rows.setdefault((item.sheet, remark(replace(item, sheet="", line=0))), []).append(item.line)
    return [locate_message(message, lines, sheet) for (sheet, message), lines in rows.items()]


def build_questions(
    found: Plan | Refused, told: Mapping[str, str], *, needs_administrator: bool = False
) -> ColumnQuestions | None:
    """Return what the user can change about a workbook, including who is administrator if it names nobody."""
    plan = found if isinstance(found, Plan) else Plan(())
    cell_faults = [
        Fault(fault.line, fault.why, fault.facts, fault.key, fault.value, fault.options)
        for fault in plan.faults
    ]
    questions = build_column_questions(COLUMNS, found, told, cell_faults)
    if questions is None:
        return None
    values = list(questions.values)
    answer = questions.choices.meanings.get(administrator.KEY, {}).get("", "")
    if needs_administrator or answer:
        names = list(dict.fromkeys(office.who.name for office in plan.offices))[:MOST]
        answer = answer or administrator.suggest_answer(plan, now().astimezone(ZONE).date())
        values.insert(0, ValueQuestion(administrator.KEY, "", "", names, answer, _(administrator.QUESTION)))
    kinds = [("places", _("辖区")), ("staff", _("工作人员")), ("members", _("议事会成员"))]
    return replace(questions, values=values, kinds=kinds, blocked=questions.blocked or needs_administrator)


def faults(many: Sequence[Remark]) -> list[str]:
    """Return a setup workbook's errors as translated text, merging those for a missing term of office into one."""
    missing_terms = [fault for fault in many if fault.why == NO_TERM]
    if len(missing_terms) < 2:
        return remarks(many)
    return [
        str(
            _(
                "有%(count)d行未填写任期。如任期相同，单独填写默认任期即可，无需修改表格。",
                count=len(missing_terms),
            )
        ),
        *remarks(fault for fault in many if fault.why != NO_TERM),
    ]


def summarize_plan(plan: Plan) -> list[tuple[str, str]]:
    """Return (label, summary) pairs describing what the plan would create."""
    rows = [
        (_("街道"), plan.of_level("subdistrict")),
        (_("社区"), plan.of_level("community")),
        (_("网格"), plan.of_level("grid")),
    ]
    summary = [(_("区"), _join_place_names(plan.of_level("district")))]
    summary += [
        (name, f"{len(places)}{_('：')}{_join_place_names(places)}") for name, places in rows[:2] if places
    ]
    summary += [(name, str(len(places))) for name, places in rows[2:] if places]
    if plan.contacts:
        contact_lines = (
            f"{contact.name}{_('：')}{f'{contact.address} {contact.phone}'.strip()}"
            for contact in plan.contacts
        )
        summary.append((_("变更后的地址和电话"), "、".join(contact_lines)))
    if plan.offices:
        summary.append((_("任职"), f"{len(plan.offices)}{_('：')}{_format_role_counts(plan)}"))
    if plan.members:
        summary.append((_("议事会席位"), str(len(plan.members))))
    if people := len(plan.humans()):
        summary.append((_("人员"), str(people)))
    return [(name, value) for name, value in summary if value]


def _join_place_names(places: list[NewPlace]) -> str:
    return "、".join(f"{place.name}（{place.code}）" for place in places)


def _format_role_counts(plan: Plan) -> str:
    counts = {role: sum(office.role == role for office in plan.offices) for role in ROLES}
    return "、".join(f"{_(ROLES[role])} {count}" for role, count in counts.items() if count)
