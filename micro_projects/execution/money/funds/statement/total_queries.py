"""Queries for cycles' headline totals and for grants the bank has not confirmed."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import Select, func, select

from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.money.bank.queries import SHOWN
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.money.funds.statement.calculation import FlowTotal, add_up
from micro_projects.execution.money.funds.statement.totals import Totals, compute_totals
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money


def load_totals(cycle_ids: Sequence[int]) -> dict[int, Totals]:
    """Return each cycle's money totals by source and use, keyed by cycle id, in one query."""
    flows: dict[int, list[FlowTotal]] = {cycle_id: [] for cycle_id in cycle_ids}
    for cycle_id, act, source, destination, amount in db.session.execute(*_select_sums(cycle_ids)):
        flows[cycle_id].append(FlowTotal("", act, source, destination, amount.fen))
    return {cycle_id: compute_totals(add_up(rows)) for cycle_id, rows in flows.items()}


@built_once
def _select_sums(cycle_ids: Sequence[int]) -> Select[int, str, str, str, Money]:
    debit = get_alias(LedgerAccount, "debit")
    credit = get_alias(LedgerAccount, "credit")
    return (
        select(Posting.cycle_id, Posting.act, credit.kind, debit.kind, func.sum(Posting.amount))
        .join(debit, debit.id == Posting.debit_id)
        .join(credit, credit.id == Posting.credit_id)
        .where(Posting.cycle_id.in_(cycle_ids))
        .group_by(Posting.cycle_id, Posting.act, credit.kind, debit.kind)
    )


def find_unconfirmed_grant(cycle_id: int) -> Money:
    """Return the opening grant if no bank line matches it; unlike other income, it has no document."""
    query = (
        select(Posting.amount)
        .join(LedgerAccount, LedgerAccount.id == Posting.credit_id)
        .where(Posting.cycle_id == cycle_id, Posting.act == "open", LedgerAccount.kind == "grant", ~SHOWN)
    )
    return db.session.scalar(query) or ZERO
