"""What a statement's page and its print show. A year's address gives all batches; a later batch's, only its own."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from flask_babel import gettext as _
from sqlalchemy import func, select

from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.notices.display import sentence
from micro_projects.execution.money.funds import rules
from micro_projects.execution.money.funds.models import LedgerAccount
from micro_projects.execution.money.funds.statement import closing_queries
from micro_projects.execution.money.funds.statement.calculation import add_up
from micro_projects.execution.money.funds.statement.summaries import describe_returns
from micro_projects.execution.money.funds.top_ups.queries import list_gifts
from micro_projects.execution.money.funds.year import account_queries, open_items
from micro_projects.execution.money.funds.year.next_steps import is_incomplete
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.text import disambiguate_names


def load_statement(cycle: Cycle, now: datetime) -> dict[str, Any]:
    """Return the statement as published if the year is closed, otherwise as of now."""
    is_year = cycle.batch == 1
    batches = cycle_queries.list_batches(cycle.place_id, cycle.year) if is_year else [cycle]
    cycle_ids = [batch.id for batch in batches]
    closed = [
        row for row in account_queries.list_closed_batches(cycle.id) if row.closing.cycle_id in cycle_ids
    ]
    until = max((row.closing.ends_at for row in closed), default=None)
    before, after = closing_queries.split_flow_totals(cycle_ids, until)
    if until:  # a return follows the closing, even if the clock has not moved
        after += [flow for flow in before if flow.act == "remit"]
        before = [flow for flow in before if flow.act != "remit"]
    statement = add_up(before)
    positions = open_items.list_positions(cycle_ids)
    codes = [position.code for position in positions]
    titles = dict(
        zip(codes, disambiguate_names([position.title for position in positions], codes), strict=True)
    )
    account = account_queries.find_published(cycle.id) if closed and is_year else None

    sending = open_items.sum_sending(positions)
    items = open_items.list_open_items(positions)
    items_at = now
    if account and account.facts:
        sending = {row["figure"]: Money(row["fen"]) for row in account.facts["figures"]}
        items_at = account.issued_at
        items = [
            open_items.OpenItem(row["project"], titles[row["project"]], row["figure"], Money(row["fen"]))
            for row in account.facts["open_items"]
        ]
    elif until:
        paid = {project.code: Money(project.paid) for project in statement.projects}
        sending = open_items.sum_sending_at(cycle_ids, paid, until)

    entry = {"log": closed[0].log, "index": closed[0].closing.index} if closed else None
    comparison = account_queries.find_comparison(cycle.id) if is_year else None
    return {
        "comparison": comparison,
        "compared": _describe_comparison(comparison) if is_year and statement.projects else "",
        "entry": {"log": account.log, "index": account.position} if account else entry,
        "is_incomplete": is_year and bool(closed) and not account and is_incomplete(len(closed), positions),
        "is_restated": account is not None and account.issued_at != until,
        "at": until or now,
        "statement": statement,
        "gifts": list_gifts(cycle_ids) if statement.sum_act("gift") else [],
        "sending": sending,
        "open_items": items,
        "open_at": items_at,
        "later": bool(after),
        "returns": describe_returns(
            Money(statement.sum_act("return")), Money(add_up(after).sum_act("remit"))
        ),
        "balanced": add_up([*before, *after]).balances == _load_balances(cycle_ids),
        "titles": titles,
    }


def _describe_comparison(comparison: account_queries.PaymentComparison | None) -> str:
    if comparison is None:
        return str(_("本年度的付款尚未与财务部门的付款清单核对。"))
    later = _("此后又有付款入账，尚未核对。") if comparison.is_outdated else ""
    return f"{sentence(comparison.entry)} {later}".strip()


def _load_balances(cycle_ids: Sequence[int]) -> dict[str, int]:
    query = select(LedgerAccount.kind, func.sum(LedgerAccount.balance)).where(
        LedgerAccount.cycle_id.in_(cycle_ids)
    )
    balances = {kind: amount.fen for kind, amount in db.session.execute(query.group_by(LedgerAccount.kind))}
    return dict.fromkeys(rules.ACCOUNTS, 0) | balances
