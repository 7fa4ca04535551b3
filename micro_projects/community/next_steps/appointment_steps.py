"""The next step of a money role that waits for a second office holder."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from flask_babel import gettext as _

from micro_projects.community.next_steps.assignment import assign_step
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.appointments import queries as appointment_queries
from micro_projects.community.people.appointments.queries import PendingAppointment
from micro_projects.community.people.appointments.rules import CONFIRMERS
from micro_projects.community.people.rules import NEW_PASSWORD_WAIT, ROLES, THEIRS_AFTER
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord, Remedy
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

_PAGE = Link("people.review_appointments")
_ADMIN = frozenset({"admin"})

label_task("role.withdraw", NC_("task", "撤回失效任职"), Button.WITHDRAW)
label_task("role.confirm", NC_("task", "确认任职"), Button.CONFIRM)


def list_steps(scope: Scope) -> list[NextStep]:
    if (scope.code and "-RZ" not in scope.code) or not scope.is_for(CONFIRMERS):
        return []
    rows = [row for row in appointment_queries.list_pending() if row.place.id in scope.paths]
    if not rows:
        return []
    requesters = {row.appointment.requested_by for row in rows}
    unproven = appointment_queries.load_unproven({*scope.actors, *requesters}, scope.now)
    outdated = appointment_queries.find_outdated(scope.now)
    return [
        assign_step(scope, _build_record(row), _ADMIN, "role.withdraw", N_("撤回已失效的任职"))
        if row.appointment.id in outdated
        else _build_confirmation(scope, row, unproven)
        for row in rows
    ]


def _build_record(row: PendingAppointment) -> OpenRecord:
    return OpenRecord(
        kind="appointment",
        code=f"{row.place.code}-RZ{row.appointment.id}",
        title=_(ROLES[row.appointment.role]),
        stage=N_("任职等待确认"),
        place_id=row.place.id,
        page=_PAGE,
    )


def _build_confirmation(scope: Scope, row: PendingAppointment, unproven: Mapping[int, datetime]) -> NextStep:
    """Ask the staff who can confirm it, or else the members. A new password is waited out; probation is not."""
    colleagues = [
        scope.actors[key] for key in scope.find_people(CONFIRMERS, row.place.id) - row.load_linked()
    ]
    able: list[Actor] = []
    for at in sorted(
        {scope.now, *(until for until in unproven.values() if until <= scope.now + THEIRS_AFTER)}
    ):
        still_unproven = {key for key, until in unproven.items() if until > at}
        if able := [person for person in colleagues if row.may_be_confirmed_by(person, still_unproven)]:
            break
    asked = [person for person in able if person.roles != {"council_member"}] or able
    has_lower_level = row.place.level not in ("community", "grid")
    remedy = (
        N_("请联系下级任职人员确认，或撤回任职")
        if has_lower_level
        else N_("请联系休假中的同事确认，或撤回任职")
    )
    return NextStep(
        "role.confirm",
        _build_record(row),
        N_("确认任职"),
        roles=CONFIRMERS & {role for person in asked for role in person.roles} or frozenset({"affairs"}),
        people=frozenset(person.id for person in asked),
        not_before=at if able and at > scope.now else None,
        wait_reason=NEW_PASSWORD_WAIT,
        remedy=Remedy(remedy, _PAGE, _ADMIN, scope.find_people(_ADMIN, row.place.id)),
    )
