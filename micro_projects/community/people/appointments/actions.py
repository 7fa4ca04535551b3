"""Grant a role, asking a second office holder if it handles money."""

from __future__ import annotations

from collections.abc import Collection
from datetime import date, datetime

from sqlalchemy import (
    select,
)

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people.appointments import queries, rules
from micro_projects.community.people.appointments.models import Appointment
from micro_projects.community.people.appointments.queries import PendingAppointment
from micro_projects.community.people.rules import MONEY_ROLES, ROLES
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import NOT_ALLOWED, may, permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

CONFIRMED = N_("%(name)s的%(role)s任职已确认。如其尚无账号，请发放激活码。")
DECLINED = N_("%(name)s的%(role)s任职未获确认，已退回。")


def needs_second_person(role: str) -> bool:
    """Return whether granting a role must wait for a second office holder."""
    return role in MONEY_ROLES and queries.find_running_since() is not None


def appoint_holder(
    by: Actor, place: Place, person_id: int, role: str, from_on: date, until_on: date | None, now: datetime
) -> None:
    """Grant a role, or put it to a second office holder in place of an earlier request for it."""
    permit(by, "people.give_role", place.id, place.path)
    if not needs_second_person(role):
        people_actions.give_role(by, place, person_id, role, from_on, until_on, now)
        return
    people_actions.require_grantable(by, place, person_id, role, from_on, until_on)
    office = {"person_id": person_id, "role": role, "place_id": place.id}
    for earlier in db.session.scalars(select(Appointment).filter_by(decided_at=None, **office)).all():
        earlier.decided_by = by.id
        earlier.decided_at = now
    people_actions.unmask_name(person_id)
    db.session.add(
        Appointment(**office, from_on=from_on, until_on=until_on, requested_by=by.id, requested_at=now)
    )
    audit_trail.write_audit_entry(
        by, "people.request_role", None, now, person=person_id, role=role, place=place.id
    )


def decide_appointments(by: Actor, ids: Collection[int], now: datetime, *, confirm: bool) -> None:
    """Confirm or decline appointments as the second person. An administrator of the area can withdraw them."""
    require(ids, rules.NONE_CHOSEN)
    chosen = [pending for pending in queries.list_pending() if pending.appointment.id in ids]
    require(len(chosen) == len(set(ids)), rules.DECIDED)
    office = require_found(
        next((held for held in by.holdings if held.role in rules.CONFIRMERS), None), NOT_ALLOWED
    )
    permit(by, "people.confirm_role", office.place_id, office.path)
    unproven = queries.load_unproven({by.id, *(pending.appointment.requested_by for pending in chosen)}, now)
    outdated = queries.find_outdated(now)
    for pending in chosen:
        withdraws = not confirm and may(by, "people.give_role", pending.place.id, pending.place.path)
        require(withdraws or pending.may_be_confirmed_by(by, unproven), rules.NOT_SECOND)
        require(withdraws or by.id not in pending.load_linked(), rules.SAME_HANDS)
        if confirm:
            require(pending.appointment.id not in outdated, rules.OUTDATED)
            _grant_role(by, pending, now)
        _record_decision(by, pending, confirm, now)


def _grant_role(by: Actor, pending: PendingAppointment, now: datetime) -> None:
    """Grant the role in its requester's name, even if they have left since. The term never begins before today."""
    row = pending.appointment
    people_actions.add_role_holding(
        Actor(row.requested_by, pending.requester),
        row.place_id,
        row.person_id,
        row.role,
        from_on=max(row.from_on, now.astimezone(ZONE).date()),
        until_on=row.until_on,
        now=now,
        confirmed_by=by.id,
    )


def _record_decision(by: Actor, pending: PendingAppointment, confirmed: bool, now: datetime) -> None:
    row = pending.appointment
    row.confirmed = confirmed
    row.decided_by = by.id
    row.decided_at = now
    act = "people.confirm_role" if confirmed else "people.decline_role"
    audit_trail.write_audit_entry(by, act, None, now, person=row.person_id, role=row.role, place=row.place_id)
    message = build_message(
        CONFIRMED if confirmed else DECLINED, name=pending.name, role=build_message(ROLES[row.role])
    )
    people_hookspecs.notify_people.emit(
        {row.requested_by} - {by.id}, message, f"/people/{pending.place.code}", now
    )
