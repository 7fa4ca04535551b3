"""The next step of a money role that waits for a second office holder."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from flask_babel import gettext as _

from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.appointments import queries as appointment_queries
from micro_projects.community.people.appointments.queries import PendingAppointment
from micro_projects.community.people.appointments.rules import CONFIRMERS
from micro_projects.community.people.rules import ROLES
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord, Remedy
from micro_projects.kernel.refusal import N_

_PAGE = Link("people.review_appointments")
_ADMIN = frozenset({"admin"})


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the confirmation of each pending appointment."""
    if scope.code or (scope.viewer and scope.viewer.roles.isdisjoint(CONFIRMERS)):
        return []
    rows = [row for row in appointment_queries.list_pending() if row.place.id in scope.paths]
    unproven = appointment_queries.load_unproven(list(scope.actors), scope.now) if rows else {}
    return [_build_step(scope, row, unproven) for row in rows]


def _build_step(scope: Scope, row: PendingAppointment, unproven: Mapping[int, datetime]) -> NextStep:
    """Ask the staff who can confirm it, or else the council's members."""
    place = row.place
    appointment = row.appointment
    able = [
        scope.actors[key]
        for key in scope.find_people(CONFIRMERS, place.id)
        if row.may_be_confirmed_by(scope.actors[key], unproven)
    ]
    asked = [person for person in able if person.roles != {"council_member"}] or able
    record = OpenRecord(
        kind="appointment",
        code=f"{place.code}-RZ{appointment.id}",
        title=_(ROLES[appointment.role]),
        stage=N_("任职等待确认"),
        place_id=place.id,
        page=_PAGE,
    )
    return NextStep(
        "role.confirm",
        record,
        N_("确认任职"),
        roles=CONFIRMERS & {role for person in asked for role in person.roles} or frozenset({"affairs"}),
        people=frozenset(person.id for person in asked),
        remedy=Remedy(
            N_("请下级的任职人员确认，或者撤回"), _PAGE, _ADMIN, scope.find_people(_ADMIN, place.id)
        ),
    )
