"""Queries that compare a setup plan with the existing areas, roles and seats."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import NamedTuple

from sqlalchemy import select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.people import identity
from micro_projects.community.people import queries as people
from micro_projects.community.people.alike import bare, may_be_one_name
from micro_projects.community.people.models import RoleHolding, RollEntry
from micro_projects.community.people.office_queries import is_dismissed_founder
from micro_projects.community.people.role_conflicts import Assignment, Conflict, find_conflicts
from micro_projects.community.people.rules import ROLES
from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.community.places.naming import Key
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.council.seats import queries as seat_queries
from micro_projects.deliberation.council.seats import rules as seat_rules
from micro_projects.deliberation.council.seats.models import CouncilSeat
from micro_projects.extensions import db
from micro_projects.founding import administrator, reading, rules, sheets
from micro_projects.founding.plan import Human, Member, Office, Plan, Remark
from micro_projects.kernel.refusal import Refusal
from micro_projects.tables import Choices, Workbook
from micro_projects.web.formatting import ZONE

district = places.district


def is_founded() -> bool:
    """Return whether a district has been set up."""
    return db.session.scalar(select(Place.id).limit(1)) is not None


def holidays_missing(now: datetime) -> list[int]:
    """Return those of this year and next whose holidays should have been announced but are not final in the
    calendar.
    """
    today = now.astimezone(ZONE).date()
    firm = {year.year for year in places.calendar_years() if not year.provisional}
    wanted = (year for year in (today.year, today.year + 1) if rules.is_announced(year, today))
    return [year for year in wanted if year not in firm]


def seats(place_ids: Collection[int]) -> dict[tuple[int, int], CouncilSeat]:
    """Return these communities' council seats, keyed by (community id, seat number)."""
    query = select(CouncilSeat).where(CouncilSeat.place_id.in_(place_ids))
    return {(seat.place_id, seat.number): seat for seat in db.session.scalars(query)}


def why_not_seated(seat: CouncilSeat, member: Member) -> Refusal | None:
    """Return why an existing seat cannot be given to the member (by-election needed or running, or seat taken), or
    None.
    """
    vacancy = seat_queries.open_vacancy(seat.id)
    if vacancy is not None and vacancy.early:
        return seat_rules.BY_ELECTION_ONLY
    if vacancy is not None and seat_queries.running(vacancy.id) is not None:
        return seat_rules.BY_ELECTION_RUNS
    return seat_rules.SEAT_TAKEN if seat_queries.sits(seat.id, member.from_on, member.until_on) else None


def _assign_free_seats(plan: Plan, where: Mapping[Key, Place]) -> Plan:
    """Return the plan with each unnumbered member of an existing council on the first seat free for their term."""
    there = seats({where[one.community].id for one in plan.members if one.community in where})
    taken = {(one.community, one.number) for one in plan.members if one.numbered}
    members = []
    for one in plan.members:
        number = one.number
        if not one.numbered and one.community in where:
            number = 1
            while (one.community, number) in taken or (
                (seat := there.get((where[one.community].id, number))) and why_not_seated(seat, one)
            ):
                number += 1
            taken.add((one.community, number))
        members.append(replace(one, number=number))
    return replace(plan, members=members)


def _with_seats(plan: Plan, where: Mapping[Key, Place]) -> Plan:
    """Return the plan with faults for unavailable seats and notes for seats that keep their existing name."""
    members = [one for one in plan.members if one.community in where]
    there = seats({where[one.community].id for one in members})
    faults, kept = [], []
    for one in members:
        seat = there.get((where[one.community].id, one.number))
        if seat is None:
            continue
        facts = {"place": one.community[-1], "number": one.number, "name": one.who.name}
        if refusal := why_not_seated(seat, one):
            faults.append(Remark("", 0, reading.NOT_FREE, facts | {"why": refusal.why, "next": refusal.next}))
        elif one.name not in (seat.name, reading.EVERYBODY):
            kept.append(Remark("", 0, reading.SEAT_STAYS, facts | {"seat": seat.name, "other": one.name}))
    return replace(plan, faults=[*plan.faults, *faults], left_out=[*kept, *plan.left_out])


class Begun(NamedTuple):
    """A community, and whether it has a roll and a cycle."""

    code: str
    name: str
    roll: bool
    cycle: bool


def begun(path: str) -> list[Begun]:
    """Return each community in or below an area, with whether it has a roll and a cycle."""
    listed = select(RollEntry.id).where(RollEntry.place_id == Place.id, RollEntry.removed_at.is_(None))
    planned_ = select(SubjectRow.id).where(SubjectRow.place_id == Place.id, SubjectRow.kind == Cycle.KIND)
    query = select(Place.code, Place.name, listed.exists(), planned_.exists()).where(
        Place.level == "community", Place.path.startswith(path, autoescape=True)
    )
    return [Begun(*row) for row in db.session.execute(query.order_by(Place.code))]


def without_what_is_there(plan: Plan, today: date) -> tuple[Plan, int]:
    """Return the plan without roles and seats that the same people already hold, and the number of those
    duplicates.

    A row never changes an existing term, nor renews an ended one without a start date. Such rows are dropped with a
    note.
    """
    every = list(plan.humans())
    known = {who.same: one for who, one in zip(every, identity.match_people(every), strict=True) if one}
    if not known:
        return plan, 0
    ids = {key: place.id for key, place in places.by_names().items()}
    terms: defaultdict[tuple[int, str, int], list[RoleHolding]] = defaultdict(list)
    for row in db.session.scalars(select(RoleHolding).where(RoleHolding.person_id.in_(known.values()))):
        terms[row.person_id, row.role, row.place_id].append(row)
    named: list[Remark] = []

    def is_new(one: Office | Member, role: str, place: Key) -> bool:
        """Return whether a setup workbook's row is a new term for this person, role and area, adding a note if it
        conflicts with an existing one.
        """
        held = terms[known.get(one.who.same, 0), role, ids.get(place, 0)]
        if not held:
            return True
        facts = {"name": one.who.name, "place": place[-1], "role": ROLES[role]}
        until = max(term.until_on or date.max for term in held)
        ends = one.until_on or date.max
        during = [term for term in held if term.from_on < ends and one.from_on < (term.until_on or date.max)]
        if during:
            last = max(term.until_on or date.max for term in during)
            if last < ends:
                days = {"last_on": (last - timedelta(days=1)).isoformat(), "from_on": last.isoformat()}
                named.append(Remark("", 0, reading.LONGER, facts | days))
            elif last > ends or min(term.from_on for term in during) > max(one.from_on, today):
                named.append(Remark("", 0, reading.SOONER, facts))
            return False
        # Setup starts an administrator's term early, so a row with a later date may be the term that was
        # ended.
        newest = max(held, key=lambda term: term.from_on)
        begun_early = role == "admin" and (until <= today < one.from_on or is_dismissed_founder(newest))
        if one.dated and not begun_early and all(term.from_on != one.from_on for term in held):
            return True
        named.append(Remark("", 0, reading.ENDED, facts))
        return False

    offices = [o for o in plan.offices if is_new(o, o.role, o.place)]
    members = [m for m in plan.members if is_new(m, "council_member", m.community)]
    left = len(plan.offices) + len(plan.members) - len(offices) - len(members) - len(named)
    plan = replace(plan, offices=offices, members=members, left_out=[*named, *plan.left_out])
    return _with_other_names(plan, known), left


def _with_other_names(plan: Plan, known: Mapping[tuple[str, ...], int]) -> Plan:
    """Return the plan with a fault for each national id registered under a different name, or a warning if the
    names are similar. A misplaced id would give a role to a stranger.
    """
    numbered = {who: known[who.same] for who in plan.humans() if who.national_id and who.same in known}
    names = people.secrets(list(numbered.values()), "name")
    faults, doubts = [], []
    for who, person_id in numbered.items():
        name = names.get(person_id, who.name)
        if not may_be_one_name(who.name, name):
            faults.append(Remark("", 0, reading.STRANGER, {"name": who.name}))
        elif bare(name) != bare(who.name):
            doubts.append(Remark("", 0, reading.OTHER_NAME, {"name": who.name}))
    return replace(plan, faults=[*plan.faults, *faults], taken_as=[*doubts, *plan.taken_as])


def _find_role_conflicts(plan: Plan, there: Mapping[Key, Place]) -> list[Conflict]:
    """Return the conflicts of the plan's roles with each other and with roles that its people already hold."""

    def assign(who: Human, role: str, place: Key, from_on: date, until_on: date | None) -> Assignment:
        """Build the `Assignment` used to check one role for conflicts."""
        path = "".join(f"{name}/" for name in place)  # by name: new places have no stored path yet
        return Assignment(who.same, who.name, role, path, place[-1], from_on, until_on)

    new = {assign(one.who, one.role, one.place, one.from_on, one.until_on): None for one in plan.offices}
    every = list(plan.humans())
    known = {one: who for who, one in zip(every, identity.match_people(every), strict=True) if one}
    keys = {place.id: key for key, place in there.items()}
    held = [
        assign(known[row.person_id], row.role, keys[row.place_id], row.from_on, row.until_on)
        for row in db.session.scalars(select(RoleHolding).where(RoleHolding.person_id.in_(known)))
        if row.place_id in keys
    ]
    return [one for one in find_conflicts([*held, *new]) if one.second in new]


def planned(
    book: Workbook,
    now: datetime,
    *,
    district: str = "",
    term: str = "",
    told: Mapping[str, str] | None = None,
) -> tuple[Plan, int]:
    """Return the plan of what a workbook would add to the database, and how many of its roles and seats already
    exist.
    """
    there = places.by_names()
    known = {key: place.code for key, place in there.items()}
    today = now.astimezone(ZONE).date()
    plan = reading.read(sheets.rows(book, told), known, today, district=district, term=term)
    appointed = Choices.of(told).meanings.get(administrator.KEY, {}).get("")
    if appointed and not there and not plan.faults:
        plan = administrator.appoint(plan, appointed, today)
    other = [
        one
        for one in plan.contacts
        if one.address not in ("", there[one.key].address) or one.phone not in ("", there[one.key].phone)
    ]
    plan, held = without_what_is_there(replace(plan, contacts=other), today)
    plan = replace(plan, conflicts=_find_role_conflicts(plan, there))
    return _with_seats(_assign_free_seats(plan, there), there), held
