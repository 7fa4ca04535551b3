"""A district founded in one act, and what is added to it later in the same way."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from datetime import datetime
from functools import partial
from typing import NamedTuple
from urllib.parse import urlsplit

from flask import current_app

from micro_projects.community.journal import actions as journal
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import identity
from micro_projects.community.people import queries as people
from micro_projects.community.people.models import Account, Person
from micro_projects.community.places import actions as place_actions
from micro_projects.community.places import queries as places
from micro_projects.community.places.calendar_file import Day
from micro_projects.community.places.calendar_source import rows as calendar_rows
from micro_projects.community.places.models import Place
from micro_projects.community.places.naming import Key
from micro_projects.deliberation.council.seats import actions as seat_actions
from micro_projects.deliberation.council.seats import member_actions
from micro_projects.disclosure.log import standing
from micro_projects.disclosure.log.disclosing import begin_log, many
from micro_projects.extensions import db
from micro_projects.founding import queries, rules
from micro_projects.founding.plan import Human, Member, NewPlace, Office, Plan
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import Refused, require
from micro_projects.kernel.refusal import require_found as there
from micro_projects.web.access import permit
from micro_projects.web.context import now as time_now
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write

YEARS = 3
"""How many years the first edition of the calendar covers, from this one on."""


class Founded(NamedTuple):
    """What was founded, and who administers it."""

    district: Place
    administrator: int


def found(plan: Plan, now: datetime) -> Founded:
    """Found a district: places, calendar, the first administrator, the public log, offices, seats."""
    require(not queries.is_founded(), rules.ALREADY)
    require(not plan.faults, rules.WRONG_WORKBOOK, count=len(plan.faults))
    first = there(next(iter(plan.administrators(now.astimezone(ZONE).date())), None), rules.NO_ADMINISTRATOR)
    made = add_places(CLOCK_ACTOR, plan.places, {}, now)
    district = made[plan.district]
    year = now.astimezone(ZONE).year
    begin_calendar(range(year, year + YEARS), now)
    known = _People(CLOCK_ACTOR, plan, now)
    administrator = known.id_of(first.who)
    people_actions.add_role_holding(
        CLOCK_ACTOR, district.id, administrator, "admin", first.from_on, first.until_on, now
    )
    db.session.flush()
    begin_disclosing(district, now)
    by = there(people.actor(administrator, now), rules.NO_ADMINISTRATOR)
    journal.write_audit_entry(by, "founding.found", None, now, place=district.id)
    with many():
        _appoint(by, (one for one in plan.offices if one is not first), made, known, now)
        _seat(by, plan.members, made, known, now)
    return Founded(district, administrator)


def found_with_account(plan: Plan, login: str, password_hash: str, now: datetime) -> Account:
    """Found a district whose administrator is here and chose a password."""
    made = found(plan, now)
    first = db.session.get_one(Person, made.administrator)
    return people_actions.make_account(CLOCK_ACTOR, made.district.id, first, login, password_hash, now)


def add_rest(rest: Plan, administrator: int) -> None:
    """What follows the first act of a large founding; broken off, the administrator brings the workbook once more."""
    if rest.changes:
        by = there(people.actor(administrator, time_now()), rules.NO_ADMINISTRATOR)
        add_in_turns(rest, partial(add, by))


def add_in_turns(plan: Plan, write: Callable[[Plan, datetime], None]) -> None:
    """Add what is new in a workbook by one short act after the other; nothing when any of it would be refused.

    Broken off, it goes on with the same workbook: what is there already is not made twice.
    """
    there(queries.district(), rules.NOT_FOUNDED)
    require(not plan.faults, rules.WRONG_WORKBOOK, count=len(plan.faults))
    require(plan.changes, rules.NOTHING_NEW)
    for part in plan.in_turns():
        with begin_write() as now:
            write(part, now)


def add(by: Actor, plan: Plan, now: datetime) -> None:
    """An administrator adds what is new in a workbook: places, offices, seats. All or nothing."""
    district = there(queries.district(), rules.NOT_FOUNDED)
    permit(by, "founding.add", district.id, district.path)
    add_for(by, plan, now)


def add_for(by: Actor, plan: Plan, now: datetime) -> None:
    """What `add` does; the operator's command line does it too."""
    district = there(queries.district(), rules.NOT_FOUNDED)
    require(not plan.faults, rules.WRONG_WORKBOOK, count=len(plan.faults))
    require(plan.changes, rules.NOTHING_NEW)
    made = add_places(by, plan.places, places.by_names(), now)
    for one in plan.contacts:
        place = made[one.key]
        place.address, place.phone = one.address or place.address, one.phone or place.phone
    known = _People(by, plan, now)
    mended = [one.code for one in plan.contacts]
    journal.write_audit_entry(
        by, "founding.add", None, now, place=district.id, places=len(plan.places), contacts=mended
    )
    with many():
        _appoint(by, plan.offices, made, known, now)
        _seat(by, plan.members, made, known, now)


def add_places(
    by: Actor, new: Iterable[NewPlace], existing: dict[Key, Place], now: datetime
) -> dict[Key, Place]:
    """The new places, top first, below those that exist; all of them by their key."""
    every = dict(existing)
    for one in new:
        every[one.key] = place_actions.add_place(
            by,
            every.get(one.key[:-1]),
            one.level,
            one.code,
            one.name,
            one.name_en,
            now,
            address=one.address,
            phone=one.phone,
        )
    return every


def begin_calendar(years: Iterable[int], now: datetime) -> None:
    """The first edition of the calendar: what is announced, and a marked stand-in for the rest."""
    place_actions.import_calendar(
        CLOCK_ACTOR, (place_actions.DayLine(*row) for row in calendar_rows(years)), now
    )


def bring_holidays(by: Actor, days: Iterable[Day], now: datetime) -> None:
    """A year's holidays as they were announced: a new edition of the calendar."""
    district = there(queries.district(), rules.NOT_FOUNDED)
    permit(by, "places.import_calendar", district.id, district.path)
    lines = [place_actions.DayLine(d.on, d.working, d.name, d.source, d.provisional) for d in days]
    place_actions.import_calendar(by, lines, now)


def begin_disclosing(district: Place, now: datetime) -> None:
    """The district's public log begins, with how things stand; its first key is made when it is signed."""
    begin_log(district.code, urlsplit(current_app.extensions["settings"].base_url).netloc, now)
    standing.begin(district, now)


class _People:
    """Everybody of a plan: who is known stays one person, the others are made when first met."""

    def __init__(self, by: Actor, plan: Plan, now: datetime) -> None:
        self.by, self.now = by, now
        every = list(plan.humans())
        self._ids = {
            who.same: person
            for who, person in zip(every, identity.match_people(every), strict=True)
            if person
        }
        self._rows: dict[int, Person] = {}
        """Held here, so that the session need not read them again for each disclosure."""

    def id_of(self, who: Human) -> int:
        """The person's id; whoever takes an office is named in full."""
        if (known := self._ids.get(who.same)) is None:
            person = people_actions.add_person(
                self.by, who.name, self.now, in_full=True, national_id=who.national_id, phone=who.phone
            )
            known = self._ids[who.same] = person.id
            self._rows[known] = person
        elif known not in self._rows:
            self._rows[known] = db.session.get_one(Person, known)
            people_actions.name_in_full(known)
            identity.keep_number(known, who.national_id)
        return known


def _appoint(
    by: Actor, offices: Iterable[Office], where: dict[Key, Place], known: _People, now: datetime
) -> None:
    for one in offices:
        person = known.id_of(one.who)
        people_actions.add_role_holding(
            by, where[one.place].id, person, one.role, one.from_on, one.until_on, now
        )


def _seat(by: Actor, new: Sequence[Member], where: dict[Key, Place], known: _People, now: datetime) -> None:
    there = queries.seats({where[one.community].id for one in new})
    for one in new:
        place = where[one.community]
        grid = where[one.grid] if one.grid else None
        seat = there.get((place.id, one.number))
        if seat is None:
            seat = seat_actions.make_seat(by, place, one.number, one.kind, one.name, grid, one.from_on, now)
        elif refusal := queries.why_not_seated(seat, one):
            raise Refused(refusal)
        member_actions.seat_member(
            by, place, known.id_of(one.who), seat, one.chosen, one.from_on, one.until_on, now
        )
