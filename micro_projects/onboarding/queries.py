"""Queries that compare a setup plan with the existing areas, roles and seats."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import NamedTuple

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import identity
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.deaths.queries import load_deceased
from micro_projects.community.people.matching import bare, may_be_one_name
from micro_projects.community.people.models import RoleHolding, RollEntry
from micro_projects.community.people.office_queries import is_dismissed_founder
from micro_projects.community.people.role_conflicts import Assignment, Conflict, find_conflicts
from micro_projects.community.people.rules import ROLES
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.community.places.name_matching import Key
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.council.seats import queries as seat_queries
from micro_projects.deliberation.council.seats import rules as seat_rules
from micro_projects.deliberation.council.seats.models import CouncilSeat
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refusal
from micro_projects.onboarding import plan_builder, rules
from micro_projects.onboarding.plan import ListedPerson, Member, Office, Plan, Remark
from micro_projects.tables import Choices, Workbook
from micro_projects.web.formatting import ZONE
lazy from micro_projects.community.people import staff_import
lazy from micro_projects.onboarding import administrator, sheets

district = place_queries.district


def is_founded() -> bool:
    return db.session.scalar(select(Place.id).limit(1)) is not None


def holidays_missing(now: datetime) -> list[int]:
    """Return which of this year and next should have been announced but are not final in the calendar."""
    today = now.astimezone(ZONE).date()
    final_years = {year.year for year in place_queries.calendar_years() if not year.provisional}
    announced = (year for year in (today.year, today.year + 1) if rules.is_announced(year, today))
    return [year for year in announced if year not in final_years]


def seats(place_ids: Collection[int]) -> dict[tuple[int, int], CouncilSeat]:
    query = select(CouncilSeat).where(CouncilSeat.place_id.in_(place_ids))
    return {(seat.place_id, seat.number): seat for seat in db.session.scalars(query)}


def why_not_seated(seat: CouncilSeat, member: Member) -> Refusal | None:
    """Return the reason (by-election needed or running, or seat taken), or None."""
    vacancy = seat_queries.open_vacancy(seat.id)
    if vacancy is not None and vacancy.early:
        return seat_rules.BY_ELECTION_ONLY
    if vacancy is not None and seat_queries.running(vacancy.id) is not None:
        return seat_rules.BY_ELECTION_RUNS
    return (
        seat_rules.SEAT_TAKEN if seat_queries.is_occupied(seat.id, member.from_on, member.until_on) else None
    )


def _assign_free_seats(plan: Plan, places_by_key: Mapping[Key, Place]) -> Plan:
    """Return the plan with each unnumbered member of an existing council on the first seat free for their term."""
    existing_seats = seats(
        {places_by_key[member.community].id for member in plan.members if member.community in places_by_key}
    )
    taken = {(member.community, member.number) for member in plan.members if member.numbered}
    members = []
    for member in plan.members:
        number = member.number
        if not member.numbered and member.community in places_by_key:
            number = 1
            while (member.community, number) in taken or (
                (seat := existing_seats.get((places_by_key[member.community].id, number)))
                and why_not_seated(seat, member)
            ):
                number += 1
            taken.add((member.community, number))
        members.append(replace(member, number=number))
    return replace(plan, members=members)


def _check_seats(plan: Plan, places_by_key: Mapping[Key, Place]) -> Plan:
    """Return the plan with faults for unavailable seats and notes for seats that keep their existing name."""
    members = [member for member in plan.members if member.community in places_by_key]
    existing_seats = seats({places_by_key[member.community].id for member in members})
    faults = []
    notes = []
    for member in members:
        seat = existing_seats.get((places_by_key[member.community].id, member.number))
        if seat is None:
            continue
        facts = {"place": member.community[-1], "number": member.number, "name": member.who.name}
        if refusal := why_not_seated(seat, member):
            faults.append(
                Remark("", 0, plan_builder.NOT_FREE, facts | {"why": refusal.why, "next": refusal.next})
            )
        elif member.name not in (seat.name, plan_builder.EVERYBODY):
            notes.append(
                Remark("", 0, plan_builder.SEAT_STAYS, facts | {"seat": seat.name, "other": member.name})
            )
    return replace(plan, faults=[*plan.faults, *faults], left_out=[*notes, *plan.left_out])


class CommunitySetupStatus(NamedTuple):
    code: str
    name: str
    roll: bool
    cycle: bool


def list_setup_statuses(path: str) -> list[CommunitySetupStatus]:
    roll_query = select(RollEntry.id).where(RollEntry.place_id == Place.id, RollEntry.removed_at.is_(None))
    cycle_query = select(SubjectRow.id).where(SubjectRow.place_id == Place.id, SubjectRow.kind == Cycle.KIND)
    query = select(Place.code, Place.name, roll_query.exists(), cycle_query.exists()).where(
        Place.level == "community", Place.path.startswith(path, autoescape=True)
    )
    return [CommunitySetupStatus(*row) for row in db.session.execute(query.order_by(Place.code))]


def drop_existing_roles(plan: Plan, today: date) -> tuple[Plan, int]:
    """Return the plan without roles and seats that the same people already hold, and the number of those
    duplicates.

    A row never changes an existing term, nor renews an ended one without a start date. Such rows are dropped with a
    note.
    """
    listed_people = list(plan.humans())
    person_ids = {
        person.same: person_id
        for person, person_id in zip(listed_people, identity.match_people(listed_people), strict=True)
        if person_id
    }
    if not person_ids:
        return plan, 0
    ids = {key: place.id for key, place in place_queries.by_names().items()}
    terms: defaultdict[tuple[int, str, int], list[RoleHolding]] = defaultdict(list)
    for row in db.session.scalars(select(RoleHolding).where(RoleHolding.person_id.in_(person_ids.values()))):
        terms[row.person_id, row.role, row.place_id].append(row)
    notes: list[Remark] = []

    def is_new_term(appointment: Office | Member, role: str, place: Key) -> bool:
        """Add a note if the row's term conflicts with an existing one for this person, role and area."""
        holdings = terms[person_ids.get(appointment.who.same, 0), role, ids.get(place, 0)]
        if not holdings:
            return True
        facts = {"name": appointment.who.name, "place": place[-1], "role": ROLES[role]}
        until = max(term.until_on or date.max for term in holdings)
        ends = appointment.until_on or date.max
        overlapping = [
            term
            for term in holdings
            if term.from_on < ends and appointment.from_on < (term.until_on or date.max)
        ]
        if overlapping:
            last = max(term.until_on or date.max for term in overlapping)
            if last < ends:
                days = {"last_on": (last - timedelta(days=1)).isoformat(), "from_on": last.isoformat()}
                notes.append(Remark("", 0, plan_builder.LONGER, facts | days))
            elif last > ends or min(term.from_on for term in overlapping) > max(appointment.from_on, today):
                notes.append(Remark("", 0, plan_builder.SOONER, facts))
            return False
        # Setup starts an administrator's term early, so a row with a later date may be the term that was
        # ended.
        newest = max(holdings, key=lambda term: term.from_on)
        begun_early = role == "admin" and (
            until <= today < appointment.from_on or is_dismissed_founder(newest)
        )
        if (
            appointment.dated
            and not begun_early
            and all(term.from_on != appointment.from_on for term in holdings)
        ):
            return True
        notes.append(Remark("", 0, plan_builder.ENDED, facts))
        return False

    offices = [office for office in plan.offices if is_new_term(office, office.role, office.place)]
    members = [member for member in plan.members if is_new_term(member, "council_member", member.community)]
    duplicate_count = len(plan.offices) + len(plan.members) - len(offices) - len(members) - len(notes)
    plan = replace(plan, offices=offices, members=members, left_out=[*notes, *plan.left_out])
    deceased = load_deceased(set(person_ids.values()))
    faults = [
        Remark("", 0, staff_import.DECEASED, {"name": person.name})
        for person in plan.humans()
        if person_ids.get(person.same) in deceased
    ]
    plan = replace(plan, faults=[*plan.faults, *faults])
    return _check_name_mismatches(plan, person_ids), duplicate_count


def _check_name_mismatches(plan: Plan, person_ids: Mapping[tuple[str, ...], int]) -> Plan:
    """Compare each ID number's name with the one already registered.

    A misplaced id would give a role to a stranger: another name is a fault, a similar one a warning.
    """
    numbered = {
        person: person_ids[person.same]
        for person in plan.humans()
        if person.national_id and person.same in person_ids
    }
    names = people_queries.secrets(list(numbered.values()), "name")
    faults = []
    warnings = []
    for person, person_id in numbered.items():
        name = names.get(person_id, person.name)
        if not may_be_one_name(person.name, name):
            faults.append(Remark("", 0, plan_builder.STRANGER, {"name": person.name}))
        elif bare(name) != bare(person.name):
            warnings.append(Remark("", 0, plan_builder.OTHER_NAME, {"name": person.name}))
    return replace(plan, faults=[*plan.faults, *faults], taken_as=[*warnings, *plan.taken_as])


def _find_role_conflicts(plan: Plan, places_by_key: Mapping[Key, Place]) -> list[Conflict]:
    """Return the conflicts of the plan's roles with each other and with roles that its people already hold."""

    def build_assignment(
        person: ListedPerson, role: str, place: Key, from_on: date, until_on: date | None
    ) -> Assignment:
        path = "".join(f"{name}/" for name in place)  # by name: new places have no stored path yet
        return Assignment(person.same, person.name, role, path, place[-1], from_on, until_on)

    new = {
        build_assignment(office.who, office.role, office.place, office.from_on, office.until_on): None
        for office in plan.offices
    }
    listed_people = list(plan.humans())
    people_by_id = {
        person_id: person
        for person, person_id in zip(listed_people, identity.match_people(listed_people), strict=True)
        if person_id
    }
    keys = {place.id: key for key, place in places_by_key.items()}
    existing = [
        build_assignment(people_by_id[row.person_id], row.role, keys[row.place_id], row.from_on, row.until_on)
        for row in db.session.scalars(select(RoleHolding).where(RoleHolding.person_id.in_(people_by_id)))
        if row.place_id in keys
    ]
    return [conflict for conflict in find_conflicts([*existing, *new]) if conflict.second in new]


def build_plan(
    book: Workbook,
    now: datetime,
    *,
    district: str = "",
    term: str = "",
    told: Mapping[str, str] | None = None,
) -> tuple[Plan, int]:
    """Return what a workbook would add, and how many of its roles and seats already exist."""
    places_by_key = place_queries.by_names()
    codes_by_key = {key: place.code for key, place in places_by_key.items()}
    today = now.astimezone(ZONE).date()
    plan = plan_builder.read(sheets.rows(book, told), codes_by_key, today, district=district, term=term)
    appointed = Choices.of(told).meanings.get(administrator.KEY, {}).get("")
    if appointed and not places_by_key and not plan.faults:
        plan = administrator.appoint(plan, appointed, today)
    changed_contacts = [
        contact
        for contact in plan.contacts
        if contact.address not in ("", places_by_key[contact.key].address)
        or contact.phone not in ("", places_by_key[contact.key].phone)
    ]
    plan, existing_count = drop_existing_roles(replace(plan, contacts=changed_contacts), today)
    plan = replace(plan, conflicts=_find_role_conflicts(plan, places_by_key))
    return _check_seats(_assign_free_seats(plan, places_by_key), places_by_key), existing_count
