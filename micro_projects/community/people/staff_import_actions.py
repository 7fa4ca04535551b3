"""Create the people, accounts and roles of an imported staff file."""

from __future__ import annotations

from collections.abc import Container, Mapping, Sequence
from datetime import datetime

from micro_projects.community.people import actions
from micro_projects.community.people.identity import Newcomer, person_for
from micro_projects.community.people.models import Account, Person
from micro_projects.community.people.rules import UNNAMED
from micro_projects.community.people.staff_import import RoleLine
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor


def import_roles(
    by: Actor,
    lines: Sequence[RoleLine],
    hashes: Mapping[str, str],
    now: datetime,
    held: Container[RoleLine] = (),
) -> list[int]:
    """Grant the role of each staff file line, creating people and accounts as needed; return the distinct person
    ids.

    For the CLI; there is no permission check. `hashes` maps logins to password hashes, and existing accounts are
    unchanged. Lines in `held` already have their role.
    """
    persons: dict[tuple[str, ...], int] = {}
    for line in lines:
        if line.same not in persons:
            persons[line.same] = _find_or_create_person(by, line, hashes, now)
        if line not in held:
            if line.role not in UNNAMED:
                actions.unmask_name(persons[line.same])
            actions.add_role_holding(
                by,
                line.place_id,
                person_id=persons[line.same],
                role=line.role,
                from_on=line.from_on,
                until_on=line.until_on,
                now=now,
            )
    return list(dict.fromkeys(persons.values()))


def _find_or_create_person(by: Actor, line: RoleLine, hashes: Mapping[str, str], now: datetime) -> int:
    """Also find or create the account if the line has a login; return the person id."""
    newcomer = Newcomer(line.name, line.national_id, line.phone)
    person_id = person_for(by, newcomer, now)
    if line.login and db.session.get(Account, person_id) is None:
        person = db.session.get_one(Person, person_id)
        actions.make_account(
            by, line.place_id, person, line.login, password_hash=hashes.get(line.login, ""), now=now
        )
        db.session.flush()
    return person_id
