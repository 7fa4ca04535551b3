"""Appoint the first administrator when a setup workbook lists none. The user names them; it is never guessed."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import date

from micro_projects.community.people.rules import ROLES
from micro_projects.kernel.refusal import N_, Refusal, Refused
from micro_projects.onboarding.plan import ListedPerson, Office, Plan, Remark
from micro_projects.onboarding.rules import NO_ADMINISTRATOR
from micro_projects.tables import cell_types
from micro_projects.tables.columns import CellError, ColumnFormat

KEY = "administrator"
"""The key of the answer in `Choices.meanings`."""
QUESTION = N_("请填写管理员姓名；如其不在表格中，请同时填写手机号")
APPOINTED = N_("按您的选择，即日起由%(name)s担任管理员。")
UNKNOWN = N_("表格中未找到“%(name)s”，或存在同名人员。请同时填写管理员的姓名和手机号。")
ONLY_LOCAL = Refusal(
    "no_administrator",
    N_("表格中管理员%(name)s隶属%(place)s，仅能管理该辖区；还需指定一位管理全区的管理员。"),
    N_("可指定%(name)s担任，也可另选他人，无需修改表格。"),
    422,
)


def list_local(plan: Plan, today: date) -> list[Office]:
    """Return the administrators listed below the district whose terms have not ended, highest area first."""
    offices = (
        office
        for office in plan.offices
        if office.role == "admin" and office.place != plan.district and today < (office.until_on or date.max)
    )
    return sorted(offices, key=lambda office: len(office.place))


def explain_absence(plan: Plan, today: date) -> Refused:
    """Return the error that says why the plan has no administrator for the district."""
    if local := list_local(plan, today):
        return Refused(ONLY_LOCAL, name=local[0].who.name, place=local[0].place[-1])
    return Refused(NO_ADMINISTRATOR)


def suggest_answer(plan: Plan, today: date) -> str:
    """Return the answer that would appoint the first local administrator, or "" if there is none."""
    for office in list_local(plan, today):
        has_namesake = sum(person.name == office.who.name for person in plan.humans()) > 1
        return f"{office.who.name},{office.who.phone}" if has_namesake else office.who.name
    return ""


def appoint(plan: Plan, typed: str, today: date) -> Plan:
    """Return the plan with the person named in `typed` (a name, optionally a phone) as administrator, or a fault."""
    name = re.split(r"[\d+]", typed)[0]
    try:
        phone = cell_types.PHONE.read(typed[len(name) :], ColumnFormat(""))
        name = cell_types.NAME.read(name.strip(" ,，"), ColumnFormat(""))
    except CellError:
        name = phone = ""
    matches = [person for person in plan.humans() if person.name == name and phone in ("", person.phone)]
    if phone and not matches:
        matches = [ListedPerson(name, "", phone)]
    if len(matches) != 1:
        return replace(plan, faults=[*plan.faults, Remark("", 0, UNKNOWN, {"name": typed[:40]})])
    office = Office(matches[0], "admin", ROLES["admin"], plan.district, today, None, dated=False)
    note = Remark("", 0, APPOINTED, {"name": name})
    return replace(plan, offices=[office, *plan.offices], taken_as=[note, *plan.taken_as])
