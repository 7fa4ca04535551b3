"""Pending appointments, and the accounts that may not be a second person yet."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import (
    ColumnElement,
    Executable,
    exists,
    func,
    select,
    union_all,
)

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.people import office_queries
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.appointments import rules
from micro_projects.community.people.appointments.models import Appointment
from micro_projects.community.people.deaths.queries import is_deceased
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.people.queries import in_force
from micro_projects.community.people.role_conflicts import Assignment, Conflict, find_conflicts
from micro_projects.community.people.rules import SET_BY_OTHERS, THEIRS_AFTER
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.web.formatting import ZONE


class PendingAppointment(NamedTuple):
    appointment: Appointment
    place: Place
    name: str
    requester: str

    def may_be_confirmed_by(self, person: Actor, unproven: Collection[int]) -> bool:
        """Return whether an office holder counts as its second person."""
        return (
            person.id != self.appointment.person_id
            and rules.holds_office_near(person, self.place.path)
            and rules.are_two_people(self.appointment.requested_by, person, unproven)
        )

    def load_linked(self) -> set[int]:
        """Return the accounts that could be in its requester's hands."""
        return load_linked(self.appointment.requested_by, self.appointment.requested_at)


def list_pending() -> list[PendingAppointment]:
    return [PendingAppointment(*row) for row in db.session.execute(*_select_pending())]


@built_once
def _select_pending() -> Executable:
    requester = get_alias(Person, "requester")
    return (
        select(Appointment, Place, Person.public_name, requester.public_name)
        .join(Place, Place.id == Appointment.place_id)
        .join(Person, Person.id == Appointment.person_id)
        .join(requester, requester.id == Appointment.requested_by)
        .where(Appointment.decided_at.is_(None))
        .order_by(Appointment.place_id, Appointment.id)
    )


def find_outdated(now: datetime) -> set[int]:
    """Return the ids of the undecided appointments whose term is over, whose role is held or whose person has died."""
    today = now.astimezone(ZONE).date()
    is_held = exists().where(
        RoleHolding.person_id == Appointment.person_id,
        RoleHolding.role == Appointment.role,
        RoleHolding.place_id == Appointment.place_id,
        ~RoleHolding.acting,
        RoleHolding.until_on.is_(None)
        | ((RoleHolding.until_on > today) & (RoleHolding.until_on > Appointment.from_on)),
    )
    is_over = (Appointment.until_on <= today) | (Appointment.until_on <= Appointment.from_on)
    is_outdated = is_held | is_over | is_deceased(Appointment.person_id)
    return set(
        db.session.scalars(select(Appointment.id).where(Appointment.decided_at.is_(None), is_outdated))
    )


def load_conflicts(rows: Collection[PendingAppointment]) -> dict[int, list[Conflict]]:
    """Return, by appointment id, the conflicts with its person's roles and their other appointments among `rows`."""
    proposed = {
        row.id: Assignment(row.person_id, name, row.role, place.path, place.name, row.from_on, row.until_on)
        for row, place, name, _requester in rows
    }
    query = (
        select(RoleHolding, Person.public_name, Place)
        .join(Person, Person.id == RoleHolding.person_id)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(RoleHolding.person_id.in_([row.appointment.person_id for row in rows]))
    )
    held = [
        Assignment(term.person_id, name, term.role, place.path, place.name, term.from_on, term.until_on)
        for term, name, place in (db.session.execute(query) if rows else ())
    ]
    conflicts = find_conflicts([*held, *proposed.values()])
    return {key: [pair for pair in conflicts if new in pair] for key, new in proposed.items()}


def find_running_since() -> datetime | None:
    """Return when the installation's first batch opened; None while it is being set up."""
    batches = select(SubjectRow.id).where(SubjectRow.kind == "cycle")
    return db.session.scalar(
        select(func.min(AuditEntry.at)).where(
            AuditEntry.subject_id.in_(batches), AuditEntry.act == "cycle.open"
        )
    )


def load_unproven(
    person_ids: Collection[int], now: datetime, *, with_new_accounts: bool = True
) -> dict[int, datetime]:
    """Return the office holders whom an administrator could have invented or taken over, and until when.

    Offices and first activations from before the first batch raise no doubt, so a new council never waits.
    """
    waits = list(office_queries.load_reset_waits(person_ids, now).items())
    if running_since := find_running_since():
        waits += _list_probations(person_ids, running_since)
        if with_new_accounts:
            query = select(AuditEntry.on_behalf_of, AuditEntry.at).where(
                AuditEntry.on_behalf_of.in_(person_ids),
                AuditEntry.act.in_(SET_BY_OTHERS),
                AuditEntry.at > max(running_since, now - THEIRS_AFTER),
            )
            waits += [
                (person_id, at + THEIRS_AFTER) for person_id, at in db.session.execute(query) if person_id
            ]
    return {person_id: until for person_id, until in sorted(waits) if until > now}


def find_doubted(person_ids: Collection[int], now: datetime) -> set[int]:
    """Return those who cannot examine colleagues' records now: the unproven, and substitutes with no office."""
    in_office = select(RoleHolding.person_id).where(
        RoleHolding.person_id.in_(person_ids), RoleHolding.role.in_(rules.CONFIRMERS), ~RoleHolding.acting
    )
    return set(person_ids).difference(db.session.scalars(in_office)) | set(load_unproven(person_ids, now))


def load_linked(first_id: int, asked_at: datetime) -> set[int]:
    """Return the office holders who never count as the second person for one request, however long it waits.

    They and its author got a password from each other, or from the same person. First slips from before the
    first batch or from an outgoing office holder are left out, since one person prints a new council's.
    """
    since = asked_at - rules.ISSUER_MEMORY
    in_office = select(RoleHolding.person_id)
    is_reset = (AuditEntry.act == "people.reset_password") & (AuditEntry.at > since)
    typed = select(AuditEntry.person_id, AuditEntry.on_behalf_of).where(
        is_reset, AuditEntry.person_id.is_not(None), AuditEntry.on_behalf_of.in_(in_office)
    )
    is_later_slip = exists().where(
        is_reset, AuditEntry.on_behalf_of == Activation.person_id, AuditEntry.at == Activation.used_at
    )
    counts: ColumnElement[bool] = is_later_slip
    if running_since := find_running_since():
        still_in_office = in_office.where(in_force(asked_at.astimezone(ZONE).date()))
        counts |= (Activation.issued_at > running_since) & Activation.issued_by.in_(still_in_office)
    printed = select(Activation.issued_by, Activation.person_id).where(
        Activation.person_id.in_(in_office),
        Activation.issued_by.is_not(None),
        Activation.used_at > since,
        counts,
    )
    rows: Iterable[Sequence[int]] = db.session.execute(union_all(typed, printed))
    issues = [(row[0], row[1]) for row in rows]
    return rules.find_linked(first_id, issues)


def _list_probations(person_ids: Collection[int], running_since: datetime) -> list[tuple[int, datetime]]:
    """Return when the probation ends for those who owe every office that they ever held to one person."""
    granted_at = RoleHolding.granted_alone_at
    query = (
        select(RoleHolding.person_id, func.min(granted_at))
        .where(
            RoleHolding.person_id.in_(person_ids), RoleHolding.role.in_(rules.CONFIRMERS), ~RoleHolding.acting
        )
        .group_by(RoleHolding.person_id)
        .having(func.count() == func.count(granted_at))
    )
    return [
        (person_id, at + rules.PROBATION)
        for person_id, at in db.session.execute(query)
        if at and at >= running_since
    ]
