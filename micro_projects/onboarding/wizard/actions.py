"""Set up one community without a district, and change a community's settings."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.matching import bare
from micro_projects.community.people.models import Account, Person
from micro_projects.community.people.roll import households
from micro_projects.community.places import actions as place_actions
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.features import FEATURES
from micro_projects.community.places.models import Place
from micro_projects.cycles import actions as cycle_actions
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles import schedule
from micro_projects.cycles.presets import build_ruleset
from micro_projects.cycles.rules import LEAST_LEFT
from micro_projects.deliberation.council.seats import actions as seat_actions
from micro_projects.deliberation.council.seats import member_actions
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.onboarding import actions as onboarding_actions
from micro_projects.onboarding import area_names, queries
from micro_projects.onboarding.plan_builder import EVERYBODY
from micro_projects.onboarding.rules import ALREADY, NO_ADMINISTRATOR
from micro_projects.onboarding.wizard.rules import Member, Setup, suggest_term_end
from micro_projects.web import sole_community
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE

CODE_PREFIX = "SQ"
"""Stands for 社区 where other community codes name their sub-district, so that all codes have one form."""


def create_community(setup: Setup, login: str, password_hash: str, now: datetime) -> Account:
    """Create the community as the root area, with its calendar, log, duties, council and first plan.

    Returns the administrator's account. Call `sole_community.forget` if the transaction is rolled back.
    """
    require(not queries.is_founded(), ALREADY)
    today = now.astimezone(ZONE).date()
    place = _create_place(setup, now)
    onboarding_actions.begin_calendar(range(today.year, today.year + onboarding_actions.YEARS), now)
    persons = _create_people(place, setup, now)
    for role, name in setup.holders.items():
        people_actions.add_role_holding(
            CLOCK_ACTOR,
            place.id,
            person_id=persons[bare(name)].id,
            role=role,
            from_on=today,
            until_on=None,
            now=now,
        )
    db.session.flush()
    onboarding_actions.begin_disclosing(place, now)
    administrator = persons[bare(setup.holders["admin"])]
    by = require_found(people_queries.actor(administrator.id, now), NO_ADMINISTRATOR)
    audit_trail.write_audit_entry(by, "founding.found", None, now, place=place.id)
    until = setup.term_until or suggest_term_end(today)
    for number, member in enumerate(setup.members, 1):
        seat = seat_actions.make_seat(
            by, place, number, kind="group", name=EVERYBODY, grid=None, from_on=today, now=now
        )
        member_actions.seat_member(
            by, place, persons[bare(member.name)].id, seat, "", from_on=today, until_on=until, now=now
        )
    _prepare_plan(by, place, setup, now)
    return people_actions.make_account(CLOCK_ACTOR, place.id, administrator, login, password_hash, now)


def _prepare_plan(by: Actor, place: Place, setup: Setup, now: datetime) -> None:
    """Store the first year's plan, ready for the council to adopt."""
    today = now.astimezone(ZONE).date()
    ruleset = build_ruleset(setup.preset, setup.budget)
    if setup.has_objection_box is not None:
        ruleset = replace(ruleset, no_objection_box=not setup.has_objection_box)
    if setup.decided_by:
        ruleset = replace(ruleset, resolve_by=setup.decided_by, simplified_resolve_by=setup.decided_by)
    if setup.carries_over:
        ruleset = replace(ruleset, carry_over=10_000)
    earliest = schedule.find_earliest_start(ruleset, cycle_queries.ruleset_of(place.id), now)
    year = (today + schedule.LEAD).year
    window = LEAST_LEFT if ruleset.procedure == "simplified" else schedule.USUAL_WINDOW
    phases = schedule.build_phases(schedule.suggest_days(year, earliest, ruleset, window))
    cycle_actions.save_plan(
        by, place, year, batch=1, pack_json=ruleset.frozen().decode(), dates=phases, now=now
    )


def _create_place(setup: Setup, now: datetime) -> Place:
    code = area_names.code("community", setup.name, CODE_PREFIX, ())
    english = setup.name if setup.name.isascii() else area_names.english("community", setup.name)
    place = place_actions.add_place(
        CLOCK_ACTOR, parent=None, level="community", code=code, name=setup.name, name_en=english, now=now
    )
    place.preset = setup.preset
    place.first_budget = setup.budget
    place.needs_id_number = False
    place.unused_features = _list_unused(setup.features)
    sole_community.forget()
    sole_community.load()  # the first log entries already use the council's own words
    return place


def _create_people(place: Place, setup: Setup, now: datetime) -> dict[str, Person]:
    """Create everyone named, once, and return them by normalised name."""
    persons: dict[str, Person] = {}
    for member in (*setup.members, *map(Member, setup.holders.values())):
        if bare(member.name) in persons:
            continue
        person = people_actions.add_person(CLOCK_ACTOR, member.name, now, in_full=True, phone=member.phone)
        persons[bare(member.name)] = person
        if member.household:
            people_actions.enrol(
                place.id, None, person.id, households.match_household(place.id, member.household)[0], now
            )
    return persons


def _list_unused(features: Collection[str]) -> str:
    """Return the stored form of the features that are not among `features`."""
    return " ".join(code for code in FEATURES if code not in features)


def save_settings(
    by: Actor,
    place: Place,
    now: datetime,
    *,
    features: Collection[str],
    needs_id_number: bool,
    address: str,
    phone: str,
) -> None:
    """Change a community's features, admission of residents and contact details."""
    permit(by, "founding.edit_settings", place.id, place.path)
    place.unused_features = _list_unused(features)
    place.needs_id_number = needs_id_number
    place.address = address
    place.phone = phone
    audit_trail.write_audit_entry(
        by,
        "founding.edit_settings",
        None,
        now,
        place=place.id,
        features=sorted(features),
        needs_id_number=needs_id_number,
    )


def add_grids(by: Actor, place: Place, grid_names: Sequence[str], now: datetime) -> None:
    permit(by, "places.add", place.id, place.path)
    codes = {grid.name: grid.code for grid in place_queries.grids(place.id)}
    for name in grid_names:
        if name not in codes:
            codes[name] = area_names.code("grid", name, place.code, codes.values())
            place_actions.add_place(
                by,
                place,
                level="grid",
                code=codes[name],
                name=name,
                name_en=area_names.english("grid", name),
                now=now,
            )
