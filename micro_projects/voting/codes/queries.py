"""Queries for voting codes: recipients, print runs, code lookup, voter search and counts."""

from __future__ import annotations

from dataclasses import asdict
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import (
    ColumnElement,
    ColumnExpressionArgument,
    Executable,
    Select,
    and_,
    case,
    exists,
    func,
    or_,
    select,
    true,
)
from sqlalchemy.orm import aliased

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Account, Person, RollEntry
from micro_projects.community.people.roll.household_rules import door_order
from micro_projects.community.people.roll.households import list_spellings
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.tables.cell_types import compact
from micro_projects.voting.codes.models import BoothCheckin, CodeRun, VotingCode
from micro_projects.voting.rounds.households import (
    VOTES,
    channel_of,
    find_remaining_members,
    match_round_community,
    row_of,
)
from micro_projects.voting.rounds.models import Round, RoundVoter
lazy from micro_projects.voting.codes import keys, rules
lazy from micro_projects.voting.codes.rules import CodeAccount

MOST_FOUND = 50
"""Maximum number of voters returned by a search."""
NEWEST_RUNS = 200
_LIVE = and_(VotingCode.round_id == RoundVoter.round_id, VotingCode.entry_id == RoundVoter.entry_id)


def _build_exists_condition(query: Select[int], *tables: Any) -> ColumnElement[bool]:
    """Return a condition like EXISTS.

    Use a scalar subquery: PostgreSQL would turn EXISTS into a join planned from stale statistics.
    """
    return query.correlate_except(*tables).scalar_subquery().is_not(None)


_OPEN_ACCOUNT = select(Account.person_id).where(Account.closed_at.is_(None))
_VOTER = get_alias(RollEntry, "voter by code")
_VOTER_PERSON_IDS = select(_VOTER.person_id).where(_VOTER.id == RoundVoter.entry_id).correlate_except(_VOTER)
HAS_LETTER = _build_exists_condition(
    select(VotingCode.id).where(_LIVE, VotingCode.cancelled_at.is_(None)), VotingCode
)
HAS_ACCOUNT: ColumnElement[bool] = exists(_OPEN_ACCOUNT.where(Account.person_id == RollEntry.person_id))
ON_PAPER = func.coalesce(channel_of(RoundVoter.round_id, RoundVoter.entry_id), "") == "paper"
TO_PRINT = and_(
    ~HAS_LETTER,
    ~ON_PAPER,
    VOTES,
    ~_build_exists_condition(
        _OPEN_ACCOUNT.where(Account.person_id == _VOTER_PERSON_IDS.scalar_subquery()), Account
    ),
)
"""Condition for getting a letter unasked: no account, no active letter and no paper ballot (which is final)."""


def count_codes(round_id: int, now: datetime | None = None) -> CodeAccount:
    """Count the codes by status in one query. Without `now`, all unused booth codes count as lapsed."""
    return CodeAccount(*db.session.execute(*_select_code_counts(round_id, now, closed=now is None)).one())


@built_once
def _select_code_counts(round_id: int, now: datetime | None, *, closed: bool) -> Executable:
    letters = (
        select(
            func.count().label("issued"),
            func.count(VotingCode.cancelled_at).label("cancelled"),
            number_of(VotingCode.used).label("used"),
        )
        .where(VotingCode.round_id == round_id)
        .subquery()
    )
    is_cancelled = BoothCheckin.cancelled_at.is_not(None)
    checkins = (
        select(
            func.count().label("given"),
            number_of(BoothCheckin.used).label("used"),
            number_of(
                and_(
                    ~BoothCheckin.used,
                    true() if closed else or_(is_cancelled, BoothCheckin.expires_at <= now),
                )
            ).label("lapsed"),
        )
        .where(BoothCheckin.round_id == round_id)
        .subquery()
    )
    return select(*letters.c, *checkins.c).select_from(letters.join(checkins, true()))


def build_code_count_facts(round_: Round) -> dict[str, dict[str, int]]:
    """Return the code counts to publish for a closed round; empty if it had neither letters nor booths."""
    if not {"letter_code", "booth"} & set(round_.channels.split()):
        return {}
    return {"voting_codes": asdict(count_codes(round_.id))}


def number_of(condition: ColumnExpressionArgument[bool]) -> ColumnElement[int]:
    return func.coalesce(func.sum(case((condition, 1), else_=0)), 0)


class Recipient(NamedTuple):
    entry_id: int
    person_id: int
    household: str
    grid: str | None


def to_print(round_id: int, grid_id: int | None, limit: int) -> list[Recipient]:
    """Return the voters still due a letter in a grid (None for no grid), in door-number order."""
    query = _select_recipients(round_id).where(
        TO_PRINT, RollEntry.grid_id == grid_id, match_round_community(round_id)
    )
    return _readdress_to_residents(round_id, _fetch_in_door_order(query)[:limit])


def list_run_recipients(run: CodeRun) -> list[Recipient]:
    """For a reprint, return the voters whose letter is still valid and who have not voted on paper."""
    has_active_code = exists().where(_LIVE, VotingCode.run_id == run.id, VotingCode.cancelled_at.is_(None))
    return _readdress_to_residents(
        run.round_id, _fetch_in_door_order(_select_recipients(run.round_id).where(has_active_code, ~ON_PAPER))
    )


def _fetch_in_door_order(query: Select[*tuple[Any, ...]]) -> list[Recipient]:
    addressees = (Recipient(*row) for row in db.session.execute(query))
    return sorted(addressees, key=lambda addressee: (door_order(addressee.household), addressee.entry_id))


def _readdress_to_residents(round_id: int, addressees: list[Recipient]) -> list[Recipient]:
    """The member under whom a household votes may have moved, left or died, so address another."""
    if db.session.get_one(Round, round_id).unit != "household":
        return addressees
    remaining_members = find_remaining_members(round_id, [addressee.entry_id for addressee in addressees])
    for index, addressee in enumerate(addressees):
        if (
            member := remaining_members.get(addressee.entry_id)
        ) is not None and member.id != addressee.entry_id:
            grid = db.session.get_one(Place, member.grid_id).name if member.grid_id else None
            addressees[index] = Recipient(addressee.entry_id, member.person_id, member.household, grid)
    return addressees


def recipient(round_id: int, entry_code: str) -> Recipient:
    """Look up by a roll entry's public code; the entry must have a vote in the round."""
    query = _select_recipients(round_id, row_of(round_id, RollEntry.id))
    row = db.session.execute(query.where(RollEntry.code == entry_code)).first()
    return Recipient(*require_found(row, rules.NO_VOTER))


def _select_recipients(round_id: int, voter: ColumnElement[int] | None = None) -> Select[*tuple[Any, ...]]:
    """Select the addressees of a round's voting letters.

    `voter` maps a roll entry to the entry that it votes under, by default itself.
    """
    grid = aliased(Place)
    return (
        select(RoundVoter.entry_id, RollEntry.person_id, RollEntry.household, grid.name)
        .select_from(RollEntry)
        .join(RoundVoter, RoundVoter.entry_id == (RollEntry.id if voter is None else voter))
        .outerjoin(grid, grid.id == RollEntry.grid_id)
        .where(RoundVoter.round_id == round_id, VOTES)
    )


class GridLetterCounts(NamedTuple):
    """A grid's counts of voters, accounts and letters. `waiting`: letters still to be printed."""

    grid_id: int | None
    name: str | None
    voters: int
    accounts: int
    letters: int
    waiting: int


def areas(round_id: int) -> list[GridLetterCounts]:
    """Return voter and letter counts for each grid on the round's roll, in one query."""
    return [GridLetterCounts(*row) for row in db.session.execute(*_select_areas(round_id))]


@built_once
def _select_areas(round_id: int) -> Select[int | None, str, int, int, int, int]:
    grid = get_alias(Place, "grid")
    return (
        select(
            RollEntry.grid_id,
            grid.name,
            func.count(),
            number_of(HAS_ACCOUNT),
            number_of(HAS_LETTER),
            number_of(TO_PRINT),
        )
        .join(RoundVoter, RoundVoter.entry_id == RollEntry.id)
        .outerjoin(grid, grid.id == RollEntry.grid_id)
        .where(RoundVoter.round_id == round_id, match_round_community(round_id))
        .group_by(RollEntry.grid_id, grid.name)
        .order_by(RollEntry.grid_id)
    )


class PrintRunSummary(NamedTuple):
    """A print run with the name of the worker who printed it. `live`: how many of its codes are active."""

    run: CodeRun
    by: str
    live: int


def runs(round_id: int) -> list[PrintRunSummary]:
    """Return the recent runs, plus older multi-letter runs with an active code, newest first."""
    return [PrintRunSummary(*row) for row in db.session.execute(*_select_runs(round_id))]


@built_once
def _select_runs(round_id: int) -> Select[*tuple[Any, ...]]:
    active_count = (
        select(func.count())
        .where(VotingCode.run_id == CodeRun.id, VotingCode.cancelled_at.is_(None))
        .correlate(CodeRun)
        .scalar_subquery()
    )
    query = select(CodeRun, Person.public_name, active_count).join(Person, Person.id == CodeRun.by_id)
    last = select(func.max(CodeRun.number)).where(CodeRun.round_id == round_id).correlate(None)
    is_listed = or_(
        CodeRun.number > last.scalar_subquery() - NEWEST_RUNS, and_(CodeRun.letters > 1, active_count > 0)
    )
    return query.where(CodeRun.round_id == round_id, is_listed).order_by(CodeRun.number.desc())


def run_or_404(round_id: int, number: int) -> CodeRun:
    query = select(CodeRun).where(CodeRun.round_id == round_id, CodeRun.number == number)
    return require_found(db.session.scalar(query), rules.NO_RUN)


def next_number(table: Any, round_id: int) -> int:
    return (db.session.scalar(select(func.max(table.number)).where(table.round_id == round_id)) or 0) + 1


# Code lookup


def find_letter_code(code: str) -> VotingCode | None:
    """Return the stored code matching a plaintext letter code, even if cancelled, or None."""
    mac = keys.letter(code)
    return None if mac is None else db.session.scalar(select(VotingCode).where(VotingCode.mac == mac))


def find_named_checkin(checkin_id: int) -> tuple[BoothCheckin | None, str]:
    row = db.session.execute(
        select(BoothCheckin, Person.public_name)
        .join(RollEntry, RollEntry.id == BoothCheckin.entry_id)
        .join(Person, Person.id == RollEntry.person_id)
        .where(BoothCheckin.id == checkin_id)
    ).first()
    return (row[0], row[1]) if row else (None, "")


def public_name_of(entry_id: int) -> str:
    query = select(Person.public_name).join(RollEntry, RollEntry.person_id == Person.id)
    return db.session.scalar(query.where(RollEntry.id == entry_id)) or ""


# Voter search at the counter or a booth


class Voter(NamedTuple):
    entry_id: int
    code: str
    name: str
    household: str
    grid: str | None
    account: bool
    letter: bool
    channel: str | None
    """The channel through which a ballot is recorded, or None. Never the ballot's content."""


def _find_person_by_id_number(number: str) -> int | None:
    """Return the id of the person with this ID number, tried as typed and then normalised, or None."""
    return people_queries.person_with("national_id", number) or people_queries.person_with(
        "national_id", compact(number)
    )


def voters(round_id: int, *, household: str = "", national_id: str = "", code: str = "") -> list[Voter]:
    """Find the round's voters by ID number, roll entry code or household; at most `MOST_FOUND`."""
    person = _find_person_by_id_number(national_id) if national_id else None
    if not (household or code or person):
        return []
    grid = get_alias(Place, "grid")
    query = (
        select(
            RoundVoter.entry_id,
            RollEntry.code,
            Person.public_name,
            RollEntry.household,
            grid.name,
            HAS_ACCOUNT,
            HAS_LETTER,
            channel_of(round_id, RoundVoter.entry_id),
            RollEntry.person_id,
        )
        .select_from(RollEntry)
        .join(RoundVoter, RoundVoter.entry_id == row_of(round_id, RollEntry.id))
        .join(Person, Person.id == RollEntry.person_id)
        .outerjoin(grid, grid.id == RollEntry.grid_id)
        .where(RoundVoter.round_id == round_id, VOTES)
    )
    if person is not None:
        query = query.where(RollEntry.person_id == person)
    elif code:
        query = query.where(RollEntry.code == code)
    else:
        round_ = db.session.get(Round, round_id)
        spellings = list_spellings(round_.place_id if round_ else 0, household)
        query = query.where(match_round_community(round_id), RollEntry.household.in_(spellings))
    rows = db.session.execute(query.order_by(RollEntry.id).limit(MOST_FOUND)).all()
    # Flatmates share surnames, so masked names do not tell them apart.
    names = people_queries.secrets([row.person_id for row in rows], "name") if len(rows) > 1 else {}
    return [Voter(*row[:-1])._replace(name=names.get(row.person_id, row.public_name)) for row in rows]
