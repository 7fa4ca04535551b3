"""Queries for actors, accounts, roles and roll entries."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import date, datetime
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import (
    ColumnElement,
    CompoundSelect,
    Date,
    Executable,
    Integer,
    LargeBinary,
    Select,
    SQLColumnExpression,
    and_,
    func,
    literal,
    or_,
    select,
    union_all,
)

from micro_projects.community.audit_trail.time_placeholders import Day
from micro_projects.community.people import hookspecs
from micro_projects.community.people.encrypted_field_queries import (
    has_two_step,
    key_of,
    person_with,
    secret,
    secrets,
    vault,
)
from micro_projects.community.people.models import (
    Account,
    Person,
    PersonSecret,
    RoleHolding,
    RollEntry,
    SignInAttempt,
)
from micro_projects.community.people.rules import NO_ENTRY, NO_HOLDING, NO_PERSON, typed_login
from micro_projects.community.people.sign_in.token_models import SignInToken
from micro_projects.community.people.sign_in.tokens import IS_LIVE, hash_token
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import as_text, built_once, get_alias
from micro_projects.db.transactions import read_alone
from micro_projects.extensions import db
from micro_projects.kernel.actor import UNREAD, Actor, Holding, OnRoll
from micro_projects.kernel.id_numbers import list_id_forms
from micro_projects.kernel.refusal import require_found
from micro_projects.web.formatting import ZONE

__all__ = ["has_two_step", "key_of", "person_with", "secret", "secrets", "vault"]


def actor(person_id: int, now: datetime) -> Actor | None:
    """Load the person with their current roles and roll entries in one query."""
    return _build_actor(person_id, db.session.execute(*_prepare_actor_query(person_id, now)).all())


def signed_in(
    person_id: int, epoch: int, now: datetime, *, token: str | None = None, alone: bool = False
) -> Actor | None:
    """Load the `Actor` for a sign-in; None if the account is closed, `epoch` is outdated or `token` was ended.

    With `alone`, the query runs outside a transaction, for requests that only write afterwards.
    """
    statement = _prepare_actor_query(person_id, now, token)
    rows = read_alone(*statement) if alone else db.session.connection().execute(*statement).all()
    return _build_actor(person_id, rows) if any(row[0] == "-" and row[3] == epoch for row in rows) else None


def _build_actor(person_id: int, rows: Sequence[Any]) -> Actor | None:
    """Build an `Actor` from the rows of the sign-in query.

    The first column marks each row as the person, a role, a roll entry or the unread count.
    """
    name = next((row[2] for row in rows if row[0] == "-"), None)
    if name is None:
        return None
    return Actor(
        person_id,
        name,
        tuple(
            Holding(row[0], row[1], row[2], bool(row[3])) for row in rows if row[0] not in ("-", "", UNREAD)
        ),
        tuple(OnRoll(row[3], row[1], row[2]) for row in rows if row[0] == ""),
        sum(row[1] for row in rows if row[0] == UNREAD),
    )


def _prepare_actor_query(
    person_id: int, now: datetime, token: str | None = None
) -> tuple[Executable, dict[str, Any]]:
    values: dict[str, Any] = {"person_id": person_id, "today": now.astimezone(ZONE).date()}
    if token is not None:
        values["token_hash"] = hash_token(token)
    return _compile_actor_query(db.engine.dialect.name, token is not None), values


@cache
def _compile_actor_query(dialect: str, by_token: bool) -> Executable:
    """Return the query that loads a person with their roles and roll entry, precompiled for the database dialect."""
    token = {"token_hash": LargeBinary()} if by_token else {}
    return as_text(_select_actor, db.engine.dialect, person_id=Integer(), today=Date(), **token)


def _select_actor(person_id: int, today: date, token_hash: bytes | None = None) -> CompoundSelect[Any]:
    """Select a person, their roles and their roll entry as one UNION; the first column marks the row type."""
    roles = (
        select(
            RoleHolding.role,
            RoleHolding.place_id,
            Place.path,
            RoleHolding.acting.cast(Integer).label("entry"),
        )
        .join(Place, Place.id == RoleHolding.place_id)
        .where(RoleHolding.person_id == person_id, in_force(today))
    )
    roll_entries = (
        select(literal("").label("role"), RollEntry.place_id, Place.path, RollEntry.id)
        .join(Place, Place.id == RollEntry.place_id)
        .where(RollEntry.person_id == person_id, RollEntry.removed_at.is_(None))
    )
    epoch = select(Account.epoch).where(Account.person_id == person_id, Account.closed_at.is_(None))
    if token_hash is not None:
        epoch = epoch.join(SignInToken, IS_LIVE).where(SignInToken.token_hash == token_hash)
    person = select(literal("-"), Person.id, Person.public_name, epoch.scalar_subquery()).where(
        Person.id == person_id
    )
    return union_all(person, roles, roll_entries, *hookspecs.extend_sign_in_query.emit(person_id))


def in_force(today: Day):  # type: ignore[no-untyped-def]
    return and_(
        RoleHolding.from_on <= today, or_(RoleHolding.until_on.is_(None), RoleHolding.until_on > today)
    )


def _list_login_spellings(login: str) -> set[str]:
    """Return the forms in which a login may be stored; the first release normalised it less."""
    return {typed_login(login), login.strip().lower()}


def account(login: str) -> Account | None:
    return db.session.scalars(*_select_open_accounts(_list_login_spellings(login))).first()


@built_once
def _select_open_accounts(logins: Collection[str]) -> Select[Account]:
    return select(Account).where(Account.login.in_(logins), Account.closed_at.is_(None))


def login_taken(login: str) -> bool:
    """Return whether any account, open or closed, has this login."""
    return (
        db.session.scalar(select(Account.person_id).where(Account.login.in_(_list_login_spellings(login))))
        is not None
    )


def find_taken_logins(logins: Sequence[str]) -> frozenset[str]:
    return frozenset(db.session.scalars(select(Account.login).where(Account.login.in_(logins))))


def attempts(keys: Sequence[bytes], since: datetime) -> list[datetime]:
    return list(db.session.scalars(*_select_attempts(keys, since)))


@built_once
def _select_attempts(keys: Sequence[bytes], since: datetime) -> Select[datetime]:
    return select(SignInAttempt.at).where(SignInAttempt.key.in_(keys), SignInAttempt.at > since)


class Holder(NamedTuple):
    id: int
    person_id: int
    name: str
    role: str
    place: str
    from_on: date
    until_on: date | None
    path: str = ""
    """The area's path; filled in only by some queries."""
    acting: bool = False


def holders(path: str, now: datetime, roles: Sequence[str] = ()) -> Sequence[Holder]:
    """Return the current holders of `roles` (default all) in the area at `path` or above it."""
    statement = _select_holders(
        now.astimezone(ZONE).date(), list_ancestor_paths(path), list(roles), every=not roles
    )
    return [Holder(*row) for row in db.session.execute(*statement)]


@built_once
def _select_holders(
    today: date, paths: Sequence[str], roles: Sequence[str], *, every: bool
) -> Select[*tuple[Any, ...]]:
    """Select the roles in force on `today` at `paths`; `every` disables the filter on `roles`."""
    return (
        select(
            RoleHolding.id,
            Person.id,
            Person.public_name,
            RoleHolding.role,
            Place.name,
            RoleHolding.from_on,
            RoleHolding.until_on,
            Place.path,
            RoleHolding.acting,
        )
        .join(Person, Person.id == RoleHolding.person_id)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(in_force(today), Place.path.in_(paths), *(() if every else [RoleHolding.role.in_(roles)]))
        .order_by(RoleHolding.role, RoleHolding.id)
    )


def list_ancestor_paths(path: str) -> list[str]:
    """Return the paths of an area and all areas above it, top first."""
    parts = path.rstrip("/").split("/")
    return ["/".join(parts[: depth + 1]) + "/" for depth in range(len(parts))]


def roll_size(place_id: int) -> int:
    return db.session.scalar(*_select_roll_size(place_id)) or 0


@built_once
def _select_roll_size(place_id: int) -> Select[int]:
    return select(func.count()).where(RollEntry.place_id == place_id, RollEntry.removed_at.is_(None))


def roll_page(
    place_id: int, after: int, limit: int, household: str = ""
) -> Sequence[tuple[RollEntry, str, str]]:
    """Return a page of (entry, public name, grid name) with ids above `after`, optionally for one household."""
    query = (
        select(RollEntry, Person.public_name, Place.name)
        .join(Person, Person.id == RollEntry.person_id)
        .outerjoin(Place, Place.id == RollEntry.grid_id)
        .where(RollEntry.place_id == place_id, RollEntry.removed_at.is_(None), RollEntry.id > after)
    )
    if household:
        query = query.where(RollEntry.household == household)
    return [tuple(row) for row in db.session.execute(query.order_by(RollEntry.id).limit(limit))]  # type: ignore[misc]


def entry_of(person_id: int) -> RollEntry | None:
    return db.session.scalar(
        select(RollEntry).where(RollEntry.person_id == person_id, RollEntry.removed_at.is_(None))
    )


def by_token(token: str) -> Person:
    return require_found(db.session.scalar(select(Person).where(Person.token == token)), NO_PERSON)


def persons(person_ids: Sequence[int]) -> Sequence[Person]:
    return db.session.scalars(select(Person).where(Person.id.in_(person_ids)).order_by(Person.id)).all()


def names(person_ids: Sequence[int]) -> dict[int, str]:
    if not person_ids:
        return {}
    return {row[0]: row[1] for row in db.session.execute(*_select_names(list(set(person_ids))))}


@built_once
def _select_names(person_ids: Sequence[int]) -> Select[int, str]:
    return select(Person.id, Person.public_name).where(Person.id.in_(person_ids))


def holdings(person_id: int, now: datetime) -> Sequence[Holder]:
    today = now.astimezone(ZONE).date()
    query = (
        select(
            RoleHolding.id,
            Person.id,
            Person.public_name,
            RoleHolding.role,
            Place.name,
            RoleHolding.from_on,
            RoleHolding.until_on,
            Place.path,
            RoleHolding.acting,
        )
        .join(Person, Person.id == RoleHolding.person_id)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(in_force(today), RoleHolding.person_id == person_id)
        .order_by(RoleHolding.role)
    )
    return [Holder(*row) for row in db.session.execute(query)]


def holding(holding_id: int) -> RoleHolding:
    return require_found(db.session.get(RoleHolding, holding_id), NO_HOLDING)


class RollListing(NamedTuple):
    entry: RollEntry
    name: str
    grid: str | None
    login: str | None
    token: str = ""
    """The person's URL token."""


def get_roll_listing(code: str, place_id: int) -> RollListing:
    row = db.session.execute(*_select_listed(code, place_id)).first()
    return RollListing(*require_found(row, NO_ENTRY))


@built_once
def _select_listed(code: str, place_id: int) -> Select[RollEntry, str, str, str, str]:
    return (
        select(RollEntry, Person.public_name, Place.name, Account.login, Person.token)
        .join(Person, Person.id == RollEntry.person_id)
        .outerjoin(Place, Place.id == RollEntry.grid_id)
        .outerjoin(Account, Account.person_id == RollEntry.person_id)
        .where(RollEntry.code == code, RollEntry.place_id == place_id, RollEntry.removed_at.is_(None))
    )


class MyEntry(NamedTuple):
    community: str
    community_code: str
    grid: str | None
    household: str
    added_at: datetime


def my_entry(person_id: int) -> MyEntry | None:
    return MyEntry(*row) if (row := db.session.execute(*_select_my_entry(person_id)).first()) else None


@built_once
def _select_my_entry(person_id: int) -> Select[str, str, str, str, datetime]:
    community = get_alias(Place, "community")
    grid = get_alias(Place, "grid")
    return (
        select(community.name, community.code, grid.name, RollEntry.household, RollEntry.added_at)
        .join(community, community.id == RollEntry.place_id)
        .outerjoin(grid, grid.id == RollEntry.grid_id)
        .where(RollEntry.person_id == person_id, RollEntry.removed_at.is_(None))
    )


def find_by_national_ids(national_ids: Sequence[str]) -> dict[str, int]:
    """Return person ids by national ID number in either form, omitting unknown numbers; one query per 500."""
    found_ids: dict[str, int] = {}
    for start in range(0, len(national_ids), 500):
        forms = [
            (number, vault().index("national_id", form))
            for number in national_ids[start : start + 500]
            for form in reversed(list_id_forms(number))  # the current form wins
        ]
        query = select(PersonSecret.blind_index, PersonSecret.person_id).where(
            PersonSecret.kind == "national_id", PersonSecret.blind_index.in_([index for _, index in forms])
        )
        owners = {row[0]: row[1] for row in db.session.execute(query)}
        found_ids |= {number: owners[index] for number, index in forms if index in owners}
    return found_ids


def rolls_of(person_ids: Sequence[int]) -> dict[int, tuple[int, str]]:
    """Return the (id, name) of the community whose roll each person is on, by person id; one query per 500."""
    community_by_person: dict[int, tuple[int, str]] = {}
    for start in range(0, len(person_ids), 500):
        query = (
            select(RollEntry.person_id, Place.id, Place.name)
            .join(Place, Place.id == RollEntry.place_id)
            .where(RollEntry.person_id.in_(person_ids[start : start + 500]), RollEntry.removed_at.is_(None))
        )
        community_by_person |= {row[0]: (row[1], row[2]) for row in db.session.execute(query)}
    return community_by_person


def has_left_roll(
    person_id: SQLColumnExpression[int], since: SQLColumnExpression[datetime]
) -> ColumnElement[bool]:
    """Return the SQL condition that a person who was on a roll at `since` is no longer on it."""
    former, again = get_alias(RollEntry, "former"), get_alias(RollEntry, "again")
    is_back = select(again.id).where(
        again.person_id == former.person_id, again.place_id == former.place_id, again.removed_at.is_(None)
    )
    left = select(former.id).where(
        former.person_id == person_id, former.added_at <= since, former.removed_at >= since, ~is_back.exists()
    )
    return left.correlate_except(former).exists()
