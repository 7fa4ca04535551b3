"""Queries for a year's money across its batches."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import ColumnElement, Select, exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import select_year_ids
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.freezes.queries import in_force
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.money.funds.statement.calculation import FlowTotal, add_up
from micro_projects.execution.money.funds.statement.closing_models import Closing
from micro_projects.execution.money.funds.statement.totals import Totals, compute_totals
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.formatting import ZONE


def load_year_totals(place_id: int, year: int) -> Totals:
    """Return the totals of a community's year, all batches together, in one query."""
    totals = _load_totals((SubjectRow.place_id == place_id) & (Cycle.year == year))
    return totals.get((place_id, year)) or compute_totals(add_up(()))


def load_totals_by_year(place_ids: Sequence[int]) -> dict[tuple[int, int], Totals]:
    """Return the totals of every opened year of these communities, by (community id, year), in one query."""
    return _load_totals(SubjectRow.place_id.in_(place_ids))


def _load_totals(condition: ColumnElement[bool]) -> dict[tuple[int, int], Totals]:
    """Sum the postings of the matching cycles by year. Transfers between batches cancel out."""
    debit = get_alias(LedgerAccount, "debit")
    credit = get_alias(LedgerAccount, "credit")
    keys = (SubjectRow.place_id, Cycle.year, Posting.act, credit.kind, debit.kind)
    query = (
        select(*keys, func.sum(Posting.amount))
        .select_from(SubjectRow)
        .join(Cycle, Cycle.id == SubjectRow.id)
        .join(Posting, Posting.cycle_id == Cycle.id)
        .join(debit, debit.id == Posting.debit_id)
        .join(credit, credit.id == Posting.credit_id)
        .where(SubjectRow.kind == Cycle.KIND, condition)
        .group_by(*keys)
    )
    flows: defaultdict[tuple[int, int], list[FlowTotal]] = defaultdict(list)
    for place_id, year, act, source, destination, amount in db.session.execute(query):
        flows[place_id, year].append(FlowTotal("", act, source, destination, amount.fen))
    return {key: compute_totals(add_up(rows)) for key, rows in flows.items()}


def list_other_batches(cycle_id: int) -> Sequence[Cycle]:
    """Return the year's other batches, oldest first, except those whose money a court or auditor has frozen."""
    query = select(Cycle).where(Cycle.id.in_(select_year_ids(cycle_id)), Cycle.id != cycle_id)
    return db.session.scalars(query.where(~in_force(Cycle.id)).order_by(Cycle.batch)).all()


def find_spare(cycle_id: int, kind: str) -> Money:
    """Return how much a batch can pass on from a shared account. It keeps all that its own ballot could cost."""
    balances = funds_queries.balances(cycle_id)
    spare = balances.get(kind, ZERO)
    if kind != "pool":
        return spare
    if reserved := balances.get("reserved", ZERO):
        # Proposals that lost count too: they return to the ballot if the round is voided.
        return spare + max(
            ZERO, reserved - funds_queries.sum_ballot_costs(cycle_id, *funds_queries.WAITING, "not_funded")
        )
    return (
        max(ZERO, spare - funds_queries.sum_ballot_costs(cycle_id, *funds_queries.WAITING)) if spare else ZERO
    )


def find_spare_elsewhere(cycle_id: int, kind: str) -> Money:
    """Return how much a batch can draw from the other batches' accounts of this kind."""
    return Money.sum(find_spare(other.id, kind) for other in list_other_batches(cycle_id))


def find_available(cycle_id: int, kind: str) -> Money:
    """Return how much a batch can spend from a shared account: its balance and what it can draw."""
    return funds_queries.balance(cycle_id, kind) + find_spare_elsewhere(cycle_id, kind)


def is_held_elsewhere(cycle_id: int) -> bool:
    """Return whether money may still come free in another batch: it is set aside for a vote, or frozen."""
    return bool(find_held_elsewhere([cycle_id]))


def find_held_elsewhere(cycle_ids: Sequence[int]) -> set[int]:
    """Return those of the batches for which `is_held_elsewhere` holds."""
    own = get_alias(Cycle, "waiting")
    other = get_alias(Cycle, "holding")
    own_subject = get_alias(SubjectRow, "waiting")
    other_subject = get_alias(SubjectRow, "holding")
    reserved = (LedgerAccount.kind == "reserved") & (LedgerAccount.balance > ZERO)
    query = (
        select(own.id)
        .join(own_subject, own_subject.id == own.id)
        .join(
            other_subject,
            (other_subject.place_id == own_subject.place_id) & (other_subject.kind == Cycle.KIND),
        )
        .join(other, (other.id == other_subject.id) & (other.year == own.year) & (other.id != own.id))
        .join(LedgerAccount, LedgerAccount.owner_id == other.id)
        .where(own.id.in_(cycle_ids), reserved | in_force(LedgerAccount.owner_id))
    )
    return set(db.session.scalars(query)) if cycle_ids else set()


def get_last_posting(cycle_id: int) -> Posting:
    query = select(Posting).where(Posting.cycle_id == cycle_id).order_by(Posting.number.desc())
    return db.session.scalars(query.limit(1)).one()


def is_closed(cycle_id: int) -> bool:
    """Return whether the accounts of the cycle's year are closed, so that its leftover money cannot be used."""
    query = select(Closing.id).where(Closing.kind == "year", Closing.cycle_id.in_(select_year_ids(cycle_id)))
    return db.session.scalar(query.limit(1)) is not None


def list_unspent(place_ids: Sequence[int]) -> Sequence[tuple[Cycle, Money]]:
    """Return the communities' closed batches that hold unspent money, with its amount, oldest first.

    What their year overspent is gone, although the ledger leaves it there.
    """
    unspent = db.session.execute(*_select_unspent(place_ids)).all()
    batches, overspent = [], _sum_overspent_by_year(place_ids) if unspent else {}
    for cycle, balance in unspent:
        year = (cycle.place_id, cycle.year)
        gone = min(overspent[year], balance)
        overspent[year] -= gone
        batches += [(cycle, balance - gone)] if balance > gone else []
    return batches


def _sum_overspent_by_year(place_ids: Sequence[int]) -> dict[tuple[int, int], Money]:
    """Return the overspending by (community id, year). A year without any gives zero."""
    subjects = select(SubjectRow.id).where(SubjectRow.place_id.in_(place_ids))
    by_year: dict[tuple[int, int], Money] = defaultdict(lambda: ZERO)
    if by_project := funds_queries.sum_overspent(subjects):
        years = select(SubjectRow.id, SubjectRow.place_id, Cycle.year).join(
            Cycle, Cycle.id == SubjectRow.cycle_id
        )
        for project_id, place_id, year in db.session.execute(years.where(SubjectRow.id.in_(by_project))):
            by_year[place_id, year] += by_project[project_id]
    return by_year


@built_once
def _select_unspent(place_ids: Sequence[int]) -> Select[Cycle, Money]:
    return (
        select(Cycle, LedgerAccount.balance)
        .join_from(Cycle, SubjectRow, SubjectRow.id == Cycle.id)
        .join(LedgerAccount, LedgerAccount.owner_id == Cycle.id)
        .where(SubjectRow.kind == Cycle.KIND, SubjectRow.place_id.in_(place_ids))
        .where(LedgerAccount.kind == "unspent", LedgerAccount.balance > inline_literal(0))
        .order_by(SubjectRow.place_id, Cycle.ordinal)
    )


def has_open_ledger(cycle_id: int) -> bool:
    """Return whether a batch of the cycle's year has postings and is not closed."""
    closed = exists().where(Closing.cycle_id == Posting.cycle_id, Closing.kind == inline_literal("year"))
    query = select(Posting.id).where(
        Posting.cycle_id.in_(select_year_ids(cycle_id)), Posting.number == 1, ~closed
    )
    return db.session.scalar(query.limit(1)) is not None


def awaits_closing() -> ColumnElement[bool]:
    """Return the SQL condition that a `Cycle` has ended and its ledger is still open."""
    closed = exists().where(Closing.cycle_id == Cycle.id, Closing.kind == inline_literal("year"))
    return (Cycle.state == "ended") & ~closed & exists().where(Posting.cycle_id == Cycle.id)


def list_closable(now: datetime | None, cycle_id: int | None = None) -> Sequence[Cycle]:
    """Return the batches whose ledgers can be closed, optionally only in the year of `cycle_id`.

    No batch of the year may be open or frozen. If `now` is given, the calendar year must be over as well.
    """
    other = get_alias(Cycle, "unfinished batch")
    busy = exists().where(
        other.id.in_(select_year_ids(Cycle.id)), (other.state == "open") | in_force(other.id)
    )
    query = select(Cycle).where(awaits_closing(), ~busy)
    if now is not None:
        query = query.where(Cycle.year < now.astimezone(ZONE).year)
    if cycle_id is not None:
        query = query.where(Cycle.id.in_(select_year_ids(cycle_id)))
    return db.session.scalars(query.order_by(Cycle.ordinal, Cycle.id)).all()
