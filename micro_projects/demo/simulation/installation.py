"""The smallest installations that can run a year: a council of six on its own, or one community of a district."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta

from sqlalchemy import select

from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Account, Person
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_source import YEARS
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.seats import actions as seat_actions
from micro_projects.deliberation.council.seats import member_actions
from micro_projects.demo.executing import FIRMS
from micro_projects.demo.names import names
from micro_projects.demo.simulation.scenario import BUDGET, Scenario
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.onboarding import actions as onboarding_actions
from micro_projects.onboarding.plan import NewPlace
from micro_projects.onboarding.wizard.actions import create_community
from micro_projects.onboarding.wizard.rules import Member, Setup
from micro_projects.web.formatting import ZONE

OFFICE_HOLDERS = ("moderator", "worker", "officer", "district", "finance", "auditor")
"""Logins, named after the role that each holds at the start."""
MEMBERS = tuple(f"member{number}" for number in range(1, 8))
RESIDENTS = tuple(f"resident{number:02d}" for number in range(1, 15))
SUCCESSOR, CANDIDATE = RESIDENTS[-2:]
"""Who fills a vacant office, and a vacant seat."""
NEWCOMER = "newcomer"
"""Who has no account until a re-election gives them a duty."""
_LOGINS = (*OFFICE_HOLDERS, "admin", "affairs", *MEMBERS, *RESIDENTS, *FIRMS, NEWCOMER)
NAMES = dict(zip(_LOGINS, names(len(_LOGINS)), strict=True))
HOUSEHOLDS = {login: f"1栋{number}" for number, login in enumerate(_LOGINS, 101)}
DISTRICT = "QH"
SUBDISTRICT = "FT"
_AREA_NAMES = ("青禾区", "福田坊街道", "莲花社区")


@dataclass(frozen=True, slots=True)
class Installation:
    """The community's code, and who lives and works there."""

    place: str
    admin: str
    members: tuple[str, ...]
    public_names: dict[str, str]
    """The name that pages show, by login."""


def set_up(scenario: Scenario, password_hash: str, now: datetime) -> Installation:
    """Create the areas, people and accounts in the caller's transaction. A council admits its residents later."""
    place = (_create_council if scenario.standalone else _create_district)(password_hash, now)
    place.unused_features = "exchange mediation forums" + ("" if scenario.banking else " bank")
    if scenario.standalone:
        place.unused_features += " online_steps"
    else:
        for login in RESIDENTS:
            _enrol(place, login, password_hash, now)
        for login in FIRMS:
            _appoint(place_queries.place(DISTRICT), login, "contractor", password_hash, now)
    public_names = load_public_names()
    if scenario.standalone:
        return Installation(place.code, "moderator", OFFICE_HOLDERS, public_names)
    return Installation(place.code, "admin", MEMBERS, public_names)


def load_public_names() -> dict[str, str]:
    """Return the name that pages show, by login."""
    query = select(Account.login, Person.public_name).join(Person, Person.id == Account.person_id)
    return {row.login: row.public_name for row in db.session.execute(query.order_by(Person.id))}


def _create_council(password_hash: str, now: datetime) -> Place:
    """Run the set-up wizard for six members, who share the eight duties."""
    holders = {login: NAMES[login] for login in OFFICE_HOLDERS}
    holders |= {"admin": NAMES["moderator"], "affairs": NAMES["district"]}
    members = [Member(NAMES[login], household=HOUSEHOLDS[login]) for login in OFFICE_HOLDERS]
    create_community(
        Setup("莲花小区", BUDGET, "standalone", members, holders), "moderator", password_hash, now
    )
    for login in OFFICE_HOLDERS[1:]:
        person_id = db.session.scalars(select(Person.id).where(Person.public_name == NAMES[login])).one()
        db.session.add(Account(person_id=person_id, login=login, password_hash=password_hash, epoch=0))
    return place_queries.communities()[0]


def _create_district(password_hash: str, now: datetime) -> Place:
    """Create a district with one community, one holder of each office and a council of seven."""
    areas = (
        NewPlace(_AREA_NAMES[:1], DISTRICT, "Qinghe District"),
        NewPlace(_AREA_NAMES[:2], SUBDISTRICT, "Futianfang Sub-district"),
        NewPlace(_AREA_NAMES, "FT-LH", "Lianhua Community", "莲花路 18 号", "0000-1234567"),
    )
    created = onboarding_actions.add_places(CLOCK_ACTOR, areas, {}, now)
    district, subdistrict, community = (created[area.key] for area in areas)
    onboarding_actions.begin_calendar(YEARS, now)
    for place, roles in (
        (community, ("moderator", "worker", "affairs")),
        (subdistrict, ("officer", "finance")),
        (district, ("district", "auditor")),
    ):
        for role in roles:
            _appoint(place, role, role, password_hash, now)
    admin = people_queries.actor(_appoint(district, "admin", "admin", password_hash, now), now)
    assert admin is not None
    today = now.astimezone(ZONE).date()
    for number, login in enumerate(MEMBERS, 1):
        seat = seat_actions.add_seat(admin, community, number, "building", f"{number}号楼", None, today, now)
        person_id = _enrol(community, login, password_hash, now)
        member_actions.add_member(
            admin, community, person_id, seat, "elected", today, today + timedelta(days=5 * 365), now
        )
    onboarding_actions.begin_disclosing(district, now)
    return community


def _add_person(login: str, password_hash: str, now: datetime) -> int:
    person = people_actions.add_person(CLOCK_ACTOR, NAMES[login], now, in_full=login not in RESIDENTS)
    db.session.add(Account(person_id=person.id, login=login, password_hash=password_hash, epoch=0))
    return person.id


def _appoint(place: Place, login: str, role: str, password_hash: str, now: datetime) -> int:
    person_id = _add_person(login, password_hash, now)
    today = now.astimezone(ZONE).date()
    people_actions.add_role_holding(CLOCK_ACTOR, place.id, person_id, role, today, None, now)
    db.session.flush()
    return person_id


def _enrol(place: Place, login: str, password_hash: str, now: datetime) -> int:
    person_id = _add_person(login, password_hash, now)
    people_actions.enrol(place.id, None, person_id, HOUSEHOLDS[login], now)
    return person_id
