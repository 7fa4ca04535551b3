"""Queries for ballot sheets (print runs, stubs, accountable workers) and the counter's voter search."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, func, select

from micro_projects.community.people import directory
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.identity import phone_forms
from micro_projects.community.people.models import Person, PersonSecret, RollEntry
from micro_projects.community.people.roll.households import list_spellings
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.extensions import db
from micro_projects.kernel.id_numbers import list_id_forms
from micro_projects.kernel.refusal import N_, Refusal, require_found
from micro_projects.tables.cell_types import compact
from micro_projects.voting.paper import queries
from micro_projects.voting.paper.models import PaperIssue, PaperRun, PaperSerial, PaperStub
from micro_projects.voting.paper.queries import PaperAccount
from micro_projects.voting.rounds import enrolment
from micro_projects.voting.rounds.households import VOTES, channel_of, row_of
from micro_projects.voting.rounds.models import RollMark, Round, RoundVoter

NO_RUN = Refusal("no_paper_run", N_("未找到该批选票。"), N_("请从纸质选票的登记页面查找。"), 404)
MOST_FOUND = 20


def runs(round_id: int) -> Sequence[PaperRun]:
    return db.session.scalars(*_select_runs(round_id)).all()


@built_once
def _select_runs(round_id: int) -> Select[PaperRun]:
    return select(PaperRun).where(PaperRun.round_id == round_id).order_by(PaperRun.number)


def run_or_404(round_id: int, number: int) -> PaperRun:
    query = select(PaperRun).where(PaperRun.round_id == round_id, PaperRun.number == number)
    return require_found(db.session.scalar(query), NO_RUN)


def serials(round_id: int) -> list[str]:
    """Return the sorted serials of all the round's counted sheets."""
    query = select(PaperSerial.serial).where(PaperSerial.round_id == round_id, PaperSerial.run_id.is_(None))
    return list(db.session.scalars(query.order_by(PaperSerial.serial)))


def every_serial(round_id: int) -> list[str]:
    """Return all the round's serials, including those of runs not yet counted."""
    return list(db.session.scalars(select(PaperSerial.serial).where(PaperSerial.round_id == round_id)))


def is_any_taken(round_id: int, drawn: Sequence[str]) -> bool:
    query = select(PaperSerial.serial).where(PaperSerial.round_id == round_id, PaperSerial.serial.in_(drawn))
    return db.session.scalar(query.limit(1)) is not None


def workers(round_: Round, now: datetime) -> dict[int, str]:
    """Return id → name of the community workers who may be handed ballot sheets."""
    return {holder.person_id: holder.name for holder in people_queries.holders(round_.path, now, ("worker",))}


class HolderAccount(NamedTuple):
    """The totals of the sheets for which one worker is accountable."""

    name: str
    purposes: tuple[str, ...]
    account: PaperAccount
    missing: tuple[int, ...]
    """The numbers of the stubs not yet accounted for."""


def by_run(round_id: int) -> dict[int, PaperAccount]:
    return {row[0]: PaperAccount(*map(int, row[1:])) for row in db.session.execute(*_select_by_run(round_id))}


@built_once
def _select_by_run(round_id: int) -> Select[*tuple[Any, ...]]:
    query = select(PaperStub.run_id, *queries.sums()).where(PaperStub.round_id == round_id)
    return query.group_by(PaperStub.run_id)


def by_holder(round_id: int) -> list[HolderAccount]:
    """Return each accountable worker's sheet totals and outstanding stubs, in three queries."""
    rows = db.session.execute(*_select_by_holder(round_id)).all()
    outstanding = still_out(round_id)
    purposes = _load_purposes_by_holder(round_id)
    return [
        HolderAccount(
            row[1], purposes.get(row[0], ()), PaperAccount(*map(int, row[2:])), outstanding.get(row[0], ())
        )
        for row in rows
    ]


@built_once
def _select_by_holder(round_id: int) -> Select[*tuple[Any, ...]]:
    return (
        select(PaperIssue.to_id, Person.public_name, *queries.sums())
        .select_from(PaperStub)
        .join(PaperIssue, PaperIssue.id == PaperStub.issue_id)
        .join(Person, Person.id == PaperIssue.to_id)
        .where(PaperStub.round_id == round_id)
        .group_by(PaperIssue.to_id, Person.public_name)
        .order_by(PaperIssue.to_id)
    )


def still_out(round_id: int) -> dict[int, tuple[int, ...]]:
    """Return the numbers of handed-out stubs not yet accounted for, by the accountable worker's id."""
    stubs_by_holder: dict[int, tuple[int, ...]] = {}
    for holder, number in db.session.execute(*_select_still_out(round_id)):
        stubs_by_holder[holder] = (*stubs_by_holder.get(holder, ()), number)
    return stubs_by_holder


@built_once
def _select_still_out(round_id: int) -> Select[int, int]:
    return (
        select(PaperIssue.to_id, PaperStub.number)
        .join(PaperIssue, PaperIssue.id == PaperStub.issue_id)
        .where(PaperStub.round_id == round_id, PaperStub.ended == "")
        .order_by(PaperStub.number)
    )


def _load_purposes_by_holder(round_id: int) -> dict[int, tuple[str, ...]]:
    purposes: dict[int, tuple[str, ...]] = {}
    for holder, purpose in db.session.execute(*_select_purposes(round_id)):
        purposes[holder] = (*purposes.get(holder, ()), purpose)
    return purposes


@built_once
def _select_purposes(round_id: int) -> Select[int, str]:
    query = select(PaperIssue.to_id, PaperIssue.purpose).where(PaperIssue.round_id == round_id).distinct()
    return query.order_by(PaperIssue.purpose)


class VoterMatch(NamedTuple):
    """A person on the community's roll, in the counter's search results."""

    entry: RollEntry
    name: str
    grid: str | None
    voter: bool
    paper: bool
    """Whether a paper ballot was handed in by them or their household. Other channels are hidden from the counter."""


def find_voters(round_: Round, typed: str) -> list[VoterMatch]:
    """Search by name, ID number, mobile, household or entry code, for at most `MOST_FOUND` results."""
    enrolment.require_whole(round_)
    grid = get_alias(Place, "grid")
    person = get_alias(Person, "person")
    voter_entry_id = row_of(round_.id, RollEntry.id)
    query = (
        select(
            RollEntry,
            person.public_name,
            grid.name,
            RoundVoter.entry_id,
            channel_of(round_.id, RoundVoter.entry_id),
        )
        .join(person, person.id == RollEntry.person_id)
        .outerjoin(grid, grid.id == RollEntry.grid_id)
        .outerjoin(
            RoundVoter, (RoundVoter.entry_id == voter_entry_id) & (RoundVoter.round_id == round_.id) & VOTES
        )
        .where(RollEntry.place_id == round_.place_id)
    )
    vault = people_queries.vault()
    hashes = [vault.index("national_id", variant) for variant in (typed, *list_id_forms(compact(typed)))]
    hashes += [vault.index("phone", variant) for variant in phone_forms(typed)]
    by_secret = select(PersonSecret.person_id).where(
        PersonSecret.kind.in_(("national_id", "phone")), PersonSecret.blind_index.in_(hashes)
    )
    in_household = RollEntry.household.in_(list_spellings(round_.place_id, typed))
    namesakes = directory.list_namesakes(db.session.get_one(Place, round_.place_id), typed)
    has_name = RollEntry.person_id.in_([namesake.id for namesake in namesakes])
    matching = query.where(
        has_name | in_household | (RollEntry.code == typed) | RollEntry.person_id.in_(by_secret)
    )
    rows = db.session.execute(matching.order_by(RollEntry.id).limit(MOST_FOUND)).all()
    names = people_queries.secrets([row[0].person_id for row in rows], "name")  # flatmates share surnames
    return [
        VoterMatch(row[0], names.get(row[0].person_id, row[1]), row[2], row[3] is not None, row[4] == "paper")
        for row in rows
    ]


def voter(round_: Round, code: str) -> RollEntry | None:
    query = select(RollEntry).where(RollEntry.code == code, RollEntry.place_id == round_.place_id)
    return db.session.scalar(query)


def handed_in(round_id: int) -> int:
    query = select(func.count()).where(RollMark.round_id == round_id, RollMark.channel == "paper")
    return db.session.scalar(query) or 0
