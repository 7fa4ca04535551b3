"""Commands that set up a district and add to it later."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from datetime import datetime
from functools import partial
from typing import NamedTuple
from urllib.parse import urlsplit

from flask import current_app

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import identity
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.appointments.actions import appoint_holder
from micro_projects.community.people.appointments.queries import find_running_since
from micro_projects.community.people.models import Account, Person
from micro_projects.community.people.rules import MONEY_ROLES
from micro_projects.community.places import actions as place_actions
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_file import Day
from micro_projects.community.places.calendar_source import rows as calendar_rows
from micro_projects.community.places.models import Place
from micro_projects.community.places.name_matching import Key
from micro_projects.deliberation.council.seats import actions as seat_actions
from micro_projects.deliberation.council.seats import member_actions
from micro_projects.disclosure.log import event_listeners
from micro_projects.disclosure.log.writer import batch_log_writes, begin_log
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import Refused, require
from micro_projects.kernel.refusal import require_found as there
from micro_projects.onboarding import queries, rules
from micro_projects.onboarding.plan import ListedPerson, Member, NewPlace, Office, Plan
from micro_projects.onboarding.wizard.rules import NO_WORKBOOK
from micro_projects.web.access import permit
from micro_projects.web.context import now as time_now
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write

YEARS = 3
"""The number of years in the initial calendar, starting with the current one."""


class SetupResult(NamedTuple):
    district: Place
    administrator: int


def set_up_district(plan: Plan, now: datetime) -> SetupResult:
    """Set up a district from the plan: areas, calendar, first administrator, public log, staff roles and council
    seats. Raises `Refused` if a district exists, or the plan has faults or no administrator.
    """
    require(not queries.is_founded(), rules.ALREADY)
    require(not plan.faults, rules.WRONG_WORKBOOK, count=len(plan.faults))
    first = there(next(iter(plan.administrators(now.astimezone(ZONE).date())), None), rules.NO_ADMINISTRATOR)
    places_by_key = add_places(CLOCK_ACTOR, plan.places, {}, now)
    district = places_by_key[plan.district]
    year = now.astimezone(ZONE).year
    begin_calendar(range(year, year + YEARS), now)
    known = _PersonResolver(CLOCK_ACTOR, plan, now)
    administrator = known.id_of(first.who)
    people_actions.add_role_holding(
        CLOCK_ACTOR,
        place_id=district.id,
        person_id=administrator,
        role="admin",
        from_on=first.from_on,
        until_on=first.until_on,
        now=now,
    )
    db.session.flush()
    begin_disclosing(district, now)
    by = there(people_queries.actor(administrator, now), rules.NO_ADMINISTRATOR)
    audit_trail.write_audit_entry(by, "founding.found", None, now, place=district.id)
    with batch_log_writes():
        _appoint_staff(
            by, (office for office in plan.offices if office is not first), places_by_key, known, now
        )
        _seat_members(by, plan.members, places_by_key, known, now)
    return SetupResult(district, administrator)


def set_up_with_account(plan: Plan, login: str, password_hash: str, now: datetime) -> Account:
    """Set up a district from the plan, then create and return its first administrator's account."""
    result = set_up_district(plan, now)
    first = db.session.get_one(Person, result.administrator)
    return people_actions.make_account(CLOCK_ACTOR, result.district.id, first, login, password_hash, now)


def add_rest(rest: Plan, administrator: int) -> None:
    """Apply the rest of a large plan. If it is interrupted, uploading the workbook again resumes it."""
    if rest.changes:
        by = there(people_queries.actor(administrator, time_now()), rules.NO_ADMINISTRATOR)
        add_in_turns(rest, partial(add, by))


def add_in_turns(plan: Plan, write: Callable[[Plan, datetime], None]) -> None:
    """Apply a plan by calling `write` for each part in its own short transaction. Raises `Refused` first if the
    plan has faults or nothing new.

    If interrupted, it can be resumed from the same workbook without creating duplicates.
    """
    there(queries.district(), rules.NOT_FOUNDED)
    require(not plan.faults, rules.WRONG_WORKBOOK, count=len(plan.faults))
    require(plan.changes, rules.NOTHING_NEW)
    for part in plan.in_turns():
        with begin_write() as now:
            write(part, now)


def add(by: Actor, plan: Plan, now: datetime) -> None:
    """Add a plan's new areas, staff roles and seats to the district, after checking that `by` is an administrator."""
    district = there(queries.district(), rules.NOT_FOUNDED)
    permit(by, "founding.add", district.id, district.path)
    add_for(by, plan, now, ask_second=find_running_since() is not None)


def add_for(by: Actor, plan: Plan, now: datetime, *, ask_second: bool = False) -> None:
    """Add a plan's new areas, contact details, staff roles and seats without the ``founding.add`` check.

    The CLI calls this directly. With `ask_second`, money roles wait for a second office holder.
    """
    district = there(queries.district(), rules.NOT_FOUNDED)
    require(district.level == "district", NO_WORKBOOK)
    require(not plan.faults, rules.WRONG_WORKBOOK, count=len(plan.faults))
    require(plan.changes, rules.NOTHING_NEW)
    places_by_key = add_places(by, plan.places, place_queries.by_names(), now)
    for contact in plan.contacts:
        place = places_by_key[contact.key]
        place.address = contact.address or place.address
        place.phone = contact.phone or place.phone
    known = _PersonResolver(by, plan, now)
    updated_codes = [contact.code for contact in plan.contacts]
    audit_trail.write_audit_entry(
        by, "founding.add", None, now, place=district.id, places=len(plan.places), contacts=updated_codes
    )
    with batch_log_writes():
        _appoint_staff(by, plan.offices, places_by_key, known, now, ask_second=ask_second)
        _seat_members(by, plan.members, places_by_key, known, now)


def add_places(
    by: Actor, new: Iterable[NewPlace], existing: dict[Key, Place], now: datetime
) -> dict[Key, Place]:
    every = dict(existing)
    for new_place in new:
        every[new_place.key] = place_actions.add_place(
            by,
            every.get(new_place.key[:-1]),
            new_place.level,
            new_place.code,
            new_place.name,
            new_place.name_en,
            now,
            address=new_place.address,
            phone=new_place.phone,
        )
    return every


def begin_calendar(years: Iterable[int], now: datetime) -> None:
    """Import the initial working-day calendar for these years, marking unannounced years as provisional."""
    place_actions.import_calendar(
        CLOCK_ACTOR, (place_actions.DayLine(*row) for row in calendar_rows(years)), now
    )


def import_holidays(by: Actor, days: Iterable[Day], now: datetime) -> None:
    district = there(queries.district(), rules.NOT_FOUNDED)
    permit(by, "places.import_calendar", district.id, district.path)
    lines = [place_actions.DayLine(d.on, d.working, d.name, d.source, d.provisional) for d in days]
    place_actions.import_calendar(by, lines, now)


def begin_disclosing(district: Place, now: datetime) -> None:
    """Start the district's public log and publish its current state. The signing key is created at first signing."""
    begin_log(district.code, urlsplit(current_app.extensions["settings"].base_url).netloc, now)
    event_listeners.publish_opening_entries(district, now)


class _PersonResolver:
    """Resolves a plan's people to person ids, reusing existing records and creating the rest on first use."""

    def __init__(self, by: Actor, plan: Plan, now: datetime) -> None:
        self.by = by
        self.now = now
        every = list(plan.humans())
        self._ids = {
            who.same: person
            for who, person in zip(every, identity.match_people(every), strict=True)
            if person
        }
        self._rows: dict[int, Person] = {}
        """References that keep the rows in the session's identity map, so that they are not reloaded for each log
        entry.
        """

    def id_of(self, who: ListedPerson) -> int:
        """Create the person if needed, and make their full name public as an office holder."""
        if (known := self._ids.get(who.same)) is None:
            person = people_actions.add_person(
                self.by, who.name, self.now, in_full=True, national_id=who.national_id, phone=who.phone
            )
            known = self._ids[who.same] = person.id
            self._rows[known] = person
        elif known not in self._rows:
            self._rows[known] = db.session.get_one(Person, known)
            people_actions.unmask_name(known)
            identity.keep_number(known, who.national_id)
        return known


def _appoint_staff(
    by: Actor,
    offices: Iterable[Office],
    where: dict[Key, Place],
    known: _PersonResolver,
    now: datetime,
    *,
    ask_second: bool = False,
) -> None:
    for office in offices:
        person = known.id_of(office.who)
        if ask_second and office.role in MONEY_ROLES:
            appoint_holder(by, where[office.place], person, office.role, office.from_on, office.until_on, now)
            continue
        people_actions.add_role_holding(
            by,
            place_id=where[office.place].id,
            person_id=person,
            role=office.role,
            from_on=office.from_on,
            until_on=office.until_on,
            now=now,
        )


def _seat_members(
    by: Actor, new: Sequence[Member], where: dict[Key, Place], known: _PersonResolver, now: datetime
) -> None:
    """Seat the plan's council members. Missing seats are created; an existing one must be available."""
    existing_seats = queries.seats({where[member.community].id for member in new})
    for member in new:
        place = where[member.community]
        grid = where[member.grid] if member.grid else None
        seat = existing_seats.get((place.id, member.number))
        if seat is None:
            seat = seat_actions.make_seat(
                by, place, member.number, member.kind, member.name, grid, member.from_on, now
            )
        elif refusal := queries.why_not_seated(seat, member):
            raise Refused(refusal)
        member_actions.seat_member(
            by, place, known.id_of(member.who), seat, "", member.from_on, member.until_on, now
        )
