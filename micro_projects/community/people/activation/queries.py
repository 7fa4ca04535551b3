"""Queries for activation codes, people without accounts, and whom staff may help."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import NamedTuple

from flask import current_app
from sqlalchemy import ColumnElement, Select, and_, case, func, or_, select, union
from sqlalchemy.orm import InstrumentedAttribute

from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import queries
from micro_projects.community.people.activation import rules
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.activation.rules import ADDRESSES, LIFE
from micro_projects.community.people.models import Account, Person, PersonSecret, RoleHolding, RollEntry
from micro_projects.community.people.roll.household_rules import door_order
from micro_projects.community.people.rules import Ties, may_help
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import get_alias
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.web.formatting import ZONE


def mac(code: str) -> bytes:
    return queries.vault().index("activation", code)


def find_by_code(code: str) -> Activation | None:
    return db.session.scalar(select(Activation).where(Activation.mac == mac(code)))


def newest(place_id: int) -> int:
    """Return the id of an area's newest activation (0 if none), used to detect duplicate submissions."""
    return db.session.scalar(select(func.max(Activation.id)).where(Activation.place_id == place_id)) or 0


class PersonWithoutAccount(NamedTuple):
    """A person without an account, with the expiry and channel of their current code, if any."""

    person_id: int
    name: str
    role: str
    place: str
    slip_until: datetime | None
    channel: str = ""
    undelivered: bool = False
    """Whether a recent code message was undeliverable."""


def officials(
    path: str, now: datetime, limit: int | None = None, *, among: Sequence[int] | None = None
) -> list[PersonWithoutAccount]:
    """Return role holders without an account, each once with their first role; `among` limits ids."""
    query = (
        select(
            Person.id,
            Person.public_name,
            RoleHolding.role,
            Place.name,
            Activation.expires_at,
            func.coalesce(Activation.channel, ""),
            _has_recent_delivery_failure(now),
        )
        .join(RoleHolding, RoleHolding.person_id == Person.id)
        .join(Place, Place.id == RoleHolding.place_id)
        .outerjoin(Account, Account.person_id == Person.id)
        .outerjoin(Activation, _has_valid_code(now))
        .where(Place.path.startswith(path, autoescape=True), without_account())
        .where(
            _is_current_or_future_term(now), *([] if among is None else [RoleHolding.person_id.in_(among)])
        )
        .order_by(Place.path, RoleHolding.id)
        .limit(limit)
    )
    by_person: dict[int, PersonWithoutAccount] = {}
    for row in db.session.execute(query):
        by_person.setdefault(row[0], PersonWithoutAccount(*row))
    return list(by_person.values())


def officials_without_code(path: str, now: datetime, *, on_paper: Select[int] | Sequence[int] = ()) -> int:
    """Count the role holders who cannot get in.

    Count those with no account or valid code; `on_paper` gives contractors who need no account.
    """
    query = (
        select(func.count(RoleHolding.person_id.distinct()))
        .join(Place, Place.id == RoleHolding.place_id)
        .outerjoin(Account, Account.person_id == RoleHolding.person_id)
        .outerjoin(Activation, _has_valid_code(now, RoleHolding.person_id))
        .where(Place.path.startswith(path, autoescape=True), without_account())
        .where(_is_current_or_future_term(now), Activation.id.is_(None))
        .where((RoleHolding.role != "contractor") | RoleHolding.person_id.not_in(on_paper))
        .where(RoleHolding.person_id.not_in(people_hookspecs.select_unactivated_successors(now)))
    )
    return db.session.scalar(query) or 0


def residents(
    place_id: int,
    now: datetime,
    limit: int | None,
    *,
    by_message: bool = False,
    among: Sequence[int] | None = None,
) -> list[PersonWithoutAccount]:
    """Return up to `limit` residents of a community without an account, role or valid code, in door-to-door order.

    `by_message` keeps only those reachable by message; `among` only these person ids.
    """
    query = (
        _select_residents_without_account(
            now, Person.id, Person.public_name, RollEntry.household, Place.name, RollEntry.grid_id
        )
        .outerjoin(Place, Place.id == RollEntry.grid_id)
        .where(RollEntry.place_id == place_id, Activation.id.is_(None))
        .where(*([_can_reach(now)] if by_message else []))
        .where(*([] if among is None else [RollEntry.person_id.in_(among)]))
        .order_by(RollEntry.id)
    )
    rows = sorted(db.session.execute(query), key=lambda row: (row.grid_id or 0, door_order(row.household)))
    return [
        PersonWithoutAccount(resident[0], resident[1], resident[2], resident[3] or "", None)
        for resident in rows[:limit]
    ]


class ActivationCounts(NamedTuple):
    """Residents without an account: all, those with a valid code, and of the rest the reachable and the
    undeliverable.
    """

    waiting: int
    printed: int
    reachable: int
    undelivered: int


def resident_count(place_id: int, now: datetime) -> ActivationCounts:
    has_no_code = Activation.id.is_(None)
    query = _select_residents_without_account(
        now,
        func.count(),
        func.count(Activation.id),
        func.count(case((and_(has_no_code, _can_reach(now)), 1))),
        func.count(case((and_(has_no_code, _has_recent_delivery_failure(now)), 1))),
    )
    return ActivationCounts(*db.session.execute(query.where(RollEntry.place_id == place_id)).one())


def open_channels() -> list[str]:
    """Return the configured channels that reach individuals, in order of preference."""
    return [channel for channel in ADDRESSES if channel in current_app.extensions["settings"].channels]


def reached_by(person_ids: Sequence[int], among: Collection[str] | None = None) -> dict[int, str]:
    """Return each reachable person's channel of those `among`, by default those private enough."""
    channels = [channel for channel in open_channels() if channel in (among or rules.CODES_GO_BY)]
    kinds = [ADDRESSES[channel] for channel in channels]
    kinds_by_person: dict[int, set[str]] = {}
    for start in range(0, len(person_ids) if kinds else 0, 500):
        query = select(PersonSecret.person_id, PersonSecret.kind).where(
            PersonSecret.person_id.in_(person_ids[start : start + 500]), an_address(kinds)
        )
        for person_id, kind in db.session.execute(query):
            kinds_by_person.setdefault(person_id, set()).add(kind)
    return {
        recipient_id: next(
            channel for channel in channels if ADDRESSES[channel] in kinds_by_person[recipient_id]
        )
        for recipient_id in person_ids
        if recipient_id in kinds_by_person
    }


def last_code(person_id: int) -> Activation | None:
    query = select(Activation).where(Activation.person_id == person_id).order_by(Activation.id.desc())
    return db.session.scalar(query.limit(1))


def an_address(kinds: Sequence[str]) -> ColumnElement[bool]:
    return and_(PersonSecret.kind.in_(kinds), PersonSecret.ciphertext.is_not(None))


def _can_reach(now: datetime) -> ColumnElement[bool]:
    """Return the SQL condition that a person has an address for activation codes and no recent delivery failure."""
    kinds = [ADDRESSES[channel] for channel in open_channels() if channel in rules.CODES_GO_BY]
    address = select(PersonSecret.id).where(PersonSecret.person_id == Person.id, an_address(kinds))
    return and_(address.exists(), ~_has_recent_delivery_failure(now))


def _has_recent_delivery_failure(now: datetime) -> ColumnElement[bool]:
    other = get_alias(Activation, "undelivered")
    query = select(other.id).where(other.person_id == Person.id, other.undelivered_at > now - LIFE)
    return query.exists()


def _select_residents_without_account(now: datetime, *columns):  # type: ignore[no-untyped-def]
    """Select `columns` for residents without an account or a role; role holders get their slips separately."""
    offices = select(RoleHolding.id).where(
        RoleHolding.person_id == RollEntry.person_id, _is_current_or_future_term(now)
    )
    # Correlate on the roll entry; otherwise PostgreSQL underestimates the result and scans all people.
    account = select(Account.person_id).where(Account.person_id == RollEntry.person_id, ~without_account())
    return (
        select(*columns)
        .select_from(RollEntry)
        .join(Person, Person.id == RollEntry.person_id)
        .outerjoin(Activation, _has_valid_code(now, RollEntry.person_id))
        .where(RollEntry.removed_at.is_(None), ~account.exists(), ~offices.exists())
    )


def ties(person_ids: Sequence[int], now: datetime) -> dict[int, Ties]:
    """Return the area paths of each person's current or future roles and of their roll, by id; two queries per 500."""
    roles: dict[int, list[str]] = {person_id: [] for person_id in person_ids}
    rolls: dict[int, str] = {}
    for start in range(0, len(person_ids), 500):
        batch = person_ids[start : start + 500]
        role_query = select(RoleHolding.person_id, Place.path).join(Place, Place.id == RoleHolding.place_id)
        for person_id, path in db.session.execute(
            role_query.where(RoleHolding.person_id.in_(batch), _is_current_or_future_term(now))
        ):
            roles[person_id].append(path)
        roll_query = select(RollEntry.person_id, Place.path).join(Place, Place.id == RollEntry.place_id)
        for person_id, path in db.session.execute(
            roll_query.where(RollEntry.person_id.in_(batch), RollEntry.removed_at.is_(None))
        ):
            rolls[person_id] = path
    return {id_: Ties(tuple(roles[id_]), rolls.get(id_)) for id_ in person_ids}


def helped_by(by: Actor, path: str, person_ids: Sequence[int], now: datetime) -> set[int]:
    """Return those whose access `by` may restore, as a worker or administrator at `path`."""
    barred_ids = _find_barred(by, path, now) if person_ids else set()
    person_ids = [person_id for person_id in person_ids if person_id not in barred_ids]
    if by.holds(frozenset({"admin"}), queries.list_ancestor_paths(path)[0]):
        return set(person_ids)
    return {
        person_id
        for person_id, person_ties in ties(person_ids, now).items()
        if may_help(by, path, person_ties)
        and (person_ties.roles or person_ties.roll or administered(by, person_id))
    }


def _find_barred(by: Actor, path: str, now: datetime) -> set[int]:
    """Return the people whose accounts `by` must not open, whatever their authority."""
    roles = []
    if by.is_bound_by(frozenset({"officer"})):  # who invites and awards must not be able to quote
        roles.append("contractor")
    if by.holds(frozenset({"admin"}), path) and not by.holds_own(frozenset({"admin"}), path):
        roles.append("admin")  # a substitute must not take over the account that they stand in for
    successors = people_hookspecs.select_unactivated_successors(now)
    holders = select(RoleHolding.person_id).where(
        RoleHolding.role.in_(roles), _is_current_or_future_term(now)
    )
    return set(db.session.scalars(union(successors, holders) if roles else successors))


def in_office_beyond(by: Actor, path: str, person_ids: Sequence[int], now: datetime) -> set[int]:
    """Return those who hold a role that puts their account beyond the authority of `by`."""
    all_ties = ties(person_ids, now).items()
    return {
        person_id
        for person_id, person_ties in all_ties
        if not may_help(by, path, Ties(person_ties.roles, path))
    }


def administered(by: Actor, person_id: int) -> bool:
    """Return whether `by` administers the person.

    `by` must administer every area where they ever had an entry or role (if none, the district).
    """
    places = list_past_and_present_places(person_id) or db.session.scalars(
        select(Place).where(Place.parent_id.is_(None))
    )
    return all(by.holds(frozenset({"admin"}), place.path) for place in places)


def list_past_and_present_places(person_id: int) -> Sequence[Place]:
    """Return the areas where a person was ever on the roll or held a role."""
    places = union(
        *(select(model.place_id).where(model.person_id == person_id) for model in (RollEntry, RoleHolding))
    )
    return db.session.scalars(select(Place).where(Place.id.in_(places)).order_by(Place.path)).all()


def of_tokens(tokens: Sequence[str]) -> dict[int, str]:
    return {
        row[0]: row[1]
        for row in db.session.execute(select(Person.id, Person.token).where(Person.token.in_(tokens)))
    }


def own_officials(by: Actor, path: str, now: datetime) -> list[PersonWithoutAccount]:
    """Return the role holders without an account in or below the area to whom `by` may issue activation codes."""
    all_officials = officials(path, now)
    permitted_ids = helped_by(by, path, [official.person_id for official in all_officials], now)
    return [official for official in all_officials if official.person_id in permitted_ids]


def without_account() -> ColumnElement[bool]:
    """Return the condition that a person has no account, or an open one without a password."""
    return or_(Account.person_id.is_(None), and_(Account.password_hash == "", Account.closed_at.is_(None)))


def _has_valid_code(now: datetime, person_id: InstrumentedAttribute[int] = Person.id) -> ColumnElement[bool]:
    return and_(
        Activation.person_id == person_id,
        Activation.used_at.is_(None),
        Activation.ended_at.is_(None),
        Activation.expires_at > now,
    )


class SlipAddress(NamedTuple):
    """Where to deliver a slip: a role and its area's name, or no role and a household."""

    role: str
    where: str


def whereabouts(person_ids: Sequence[int], now: datetime) -> dict[int, SlipAddress]:
    """Return where to hand each person their slip: role and area, else household."""
    addresses: dict[int, SlipAddress] = {}
    for start in range(0, len(person_ids), 500):
        batch = person_ids[start : start + 500]
        homes = select(RollEntry.person_id, RollEntry.household).where(
            RollEntry.person_id.in_(batch), RollEntry.removed_at.is_(None)
        )
        addresses |= {row[0]: SlipAddress("", row[1]) for row in db.session.execute(homes)}
        offices = (
            select(RoleHolding.person_id, RoleHolding.role, Place.name)
            .join(Place, Place.id == RoleHolding.place_id)
            .where(RoleHolding.person_id.in_(batch), _is_current_or_future_term(now))
            .order_by(RoleHolding.id.desc())
        )
        addresses |= {row[0]: SlipAddress(row[1], row[2]) for row in db.session.execute(offices)}
    return addresses


def _is_current_or_future_term(now: datetime) -> ColumnElement[bool]:
    return or_(RoleHolding.until_on.is_(None), RoleHolding.until_on > now.astimezone(ZONE).date())


def logins(person_ids: Sequence[int]) -> dict[int, str]:
    """Return logins by person id for those who have a password; one query per 500."""
    login_by_person: dict[int, str] = {}
    for start in range(0, len(person_ids), 500):
        query = select(Account.person_id, Account.login).where(
            Account.person_id.in_(person_ids[start : start + 500]), Account.password_hash != ""
        )
        login_by_person |= {row[0]: row[1] for row in db.session.execute(query)}
    return login_by_person


def without_password(person_ids: Sequence[int]) -> list[int]:
    """Return those of the people who cannot sign in yet, in the given order."""
    login_by_person = logins(person_ids)
    return [person_id for person_id in person_ids if person_id not in login_by_person]
