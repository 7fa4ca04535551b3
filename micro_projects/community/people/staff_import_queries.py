"""Queries that match a staff file against existing people and roles."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence

from sqlalchemy import select

from micro_projects.community.people import queries
from micro_projects.community.people.deaths.queries import load_deceased
from micro_projects.community.people.identity import AT_ONCE, match_people
from micro_projects.community.people.matching import may_be_one_name
from micro_projects.community.people.models import Account, Person, RoleHolding
from micro_projects.community.people.staff_import import RoleLine
from micro_projects.extensions import db
from micro_projects.kernel.text import is_masked


def find_existing_holders(lines: Sequence[RoleLine]) -> dict[RoleLine, int]:
    """Return, for each line, who already holds its role.

    Match the exact role, area and term, and people by ID number or phone, else name and any login.
    """
    term = (RoleHolding.role, RoleHolding.place_id, RoleHolding.from_on, RoleHolding.until_on)
    query = (
        select(Person.id, Person.public_name, Account.login, *term)
        .join(RoleHolding, RoleHolding.person_id == Person.id)
        .outerjoin(Account, Account.person_id == Person.id)
        .where(RoleHolding.place_id.in_({line.place_id for line in lines}))
    )
    holders: defaultdict[tuple[object, ...], dict[object, int]] = defaultdict(dict)
    rows = db.session.execute(query).all()
    real_names = queries.secrets(list({row[0] for row in rows if is_masked(row[1])}), "name")
    for person_id, display_name, login, *role_term in rows:
        name = real_names.get(person_id, display_name)
        holders[tuple(role_term)].update(dict.fromkeys((person_id, (name, ""), (name, login)), person_id))
    holder_by_line = {}
    for line, matched_id in zip(lines, match_people(lines), strict=True):
        person_key = matched_id if line.national_id or line.phone else (line.name, line.login)
        if holder := holders[line.role, line.place_id, line.from_on, line.until_on].get(person_key):
            holder_by_line[line] = holder
    return holder_by_line


def find_mismatched_id_numbers(lines: Sequence[RoleLine]) -> set[str]:
    """Return the lines' ID numbers that are registered under a clearly different name."""
    numbers: set[str] = set()
    for start in range(0, len(lines), AT_ONCE):
        name_by_number = {
            line.national_id: line.name for line in lines[start : start + AT_ONCE] if line.national_id
        }
        person_by_number = queries.find_by_national_ids(list(name_by_number))
        names = queries.secrets(list(person_by_number.values()), "name")
        numbers |= {
            number
            for number in person_by_number
            if not may_be_one_name(name_by_number[number], names.get(person_by_number[number], ""))
        }
    return numbers


def find_deceased(lines: Sequence[RoleLine]) -> set[tuple[str, str, str]]:
    """Return the (name, ID number, phone) of the lines that would give a role to somebody who has died."""
    person_ids = match_people(lines)
    deceased = load_deceased({person_id for person_id in person_ids if person_id})
    return {
        (line.name, line.national_id, line.phone)
        for line, person_id in zip(lines, person_ids, strict=True)
        if person_id in deceased
    }


def own_logins(there: Mapping[RoleLine, int]) -> set[str]:
    """Return the logins whose account belongs to the line's own person (`there`: line to person id)."""
    query = select(Account.login, Account.person_id).where(Account.login.in_({line.login for line in there}))
    owner_by_login = {row.login: row.person_id for row in db.session.execute(query)}
    others = {line.login for line, person_id in there.items() if owner_by_login.get(line.login) != person_id}
    return owner_by_login.keys() - others
