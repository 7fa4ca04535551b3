"""Appoint the first administrator when a setup workbook lists none. The user names them; it is never guessed."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import date

from micro_projects.community.people.rules import ROLES
from micro_projects.kernel.refusal import N_
from micro_projects.onboarding.plan import ListedPerson, Office, Plan, Remark
from micro_projects.tables import cell_types
from micro_projects.tables.columns import CellError, ColumnFormat

KEY = "administrator"
"""The key of the answer in `Choices.meanings`."""
QUESTION = N_("谁当管理员？写表格里一个人的姓名；不在表格里的，写姓名和手机号")
APPOINTED = N_("按您的选择，由%(name)s担任管理员，从今天开始。")
UNKNOWN = N_("表格里没有“%(name)s”，或者不止一人同名。请把管理员的姓名和手机号一起写上。")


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
