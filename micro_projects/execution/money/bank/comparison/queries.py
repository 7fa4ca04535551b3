"""Compare a list with the ledger."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import list_batches
from micro_projects.execution.money.bank.accounts.encryption import name_index
from micro_projects.execution.money.bank.comparison import rules
from micro_projects.execution.money.bank.queries import PAID_OUT
from micro_projects.execution.money.bank.rules import Movement, without_undone
from micro_projects.execution.money.bank.statements import ledger_queries


def list_payments(cycle: Cycle) -> list[Movement]:
    """Return the community's payments and their refunds, of every year."""
    cycles = select(SubjectRow.id).filter_by(kind=Cycle.KIND, place_id=cycle.place_id)
    rows = [
        row
        for row in ledger_queries.of_cycles(cycles)
        if row.act in (*PAID_OUT, "paper", "reverse", "reclaim") and not row.refund_id
    ]
    names = ledger_queries.load_contractor_indexes({row.subject_id for row in rows})
    return without_undone(ledger_queries.group_into_movements(rows, names, {}))


def compare_year(
    cycle: Cycle, payments: Sequence[Movement], lines: Sequence[rules.ListLine]
) -> rules.Comparison:
    """Compare those of `list_payments` that are the year's. A line that another year's project explains is left out."""
    found = rules.compare(payments, lines, cache(name_index))
    codes = {batch.code for batch in list_batches(cycle.place_id, cycle.year)}

    def is_of_year(payment: Movement) -> bool:
        return payment.key.partition(":")[0] in codes

    return found._replace(
        agreed=[pair for pair in found.agreed if is_of_year(pair[0])],
        other_payee=[pair for pair in found.other_payee if is_of_year(pair[0])],
        only_ledger=list(filter(is_of_year, found.only_ledger)),
    )
