"""Commands to close months and years, carry over or set aside unused money and publish statements."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.cycles.labels import OF_BATCH
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import list_batches
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.money.funds import queries, rules
from micro_projects.execution.money.funds.actions import Move, post
from micro_projects.execution.money.funds.statement import closing_queries
from micro_projects.execution.money.funds.statement.calculation import add_up
from micro_projects.execution.money.funds.statement.closing_models import Closing
from micro_projects.execution.money.funds.statement.totals import compute_totals
from micro_projects.execution.money.funds.year import account_disclosure
from micro_projects.execution.money.funds.year import queries as year_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import Sentence, build_message

_UNSPENT = N_("%(year)d年度结束，剩余%(amount)s记为未使用结余。")
CARRIED = N_("%(year)d年度结束，按实施细则的比例，余款中的%(amount)s结转下一年度资金。")
BROUGHT = N_("%(before)s年度结转的%(amount)s已转入%(year)d年度资金。")
MONTH = N_("%(year)d年%(month)d月资金账目：本月%(count)d笔分录，年度资金余额%(pool)s，已拨付%(paid)s。")
BATCH = N_(
    "%(year)d年第%(batch)d批账簿结账：这一批已拨付%(paid)s，结转下年%(carried)s，未使用结余%(unspent)s。全年的数字见全年决算。"
)
LEFT = rules.SHARED
"""Accounts that are emptied when a year is closed."""


def close_finished_year(cycle: Cycle, by: Actor, now: datetime) -> None:
    """Close the ledger of every batch of the cycle's year, unless another batch may still need the money (C3)."""
    permit(by, "funds.close_year", cycle.place_id, cycle.path)
    for batch in year_queries.list_closable(now, cycle.id):
        end_year(batch, by, now)


def close_year_early(by: Actor, cycle: Cycle, now: datetime) -> None:
    """Close the cycle's year before 31 December. It can then have no further batch."""
    permit(by, "funds.close_year_early", cycle.place_id, cycle.path)
    states = {batch.state for batch in list_batches(cycle.place_id, cycle.year)}
    batches = year_queries.list_closable(None, cycle.id)
    require(batches and states <= {"ended", "dropped"}, rules.NOT_CLOSABLE)
    for batch in batches:
        end_year(batch, by, now)


def end_year(cycle: Cycle, by: Actor, now: datetime) -> None:
    """Close a cycle's year (C3): carry over its rules' share, keep the rest as unspent and publish the statement."""
    balances = {kind: queries.balance(cycle.id, kind) for kind in LEFT}
    total = Money.sum(balances.values())
    # The share applies to the year's remainder: rounding it for each batch could lose a fen.
    so_far = year_queries.load_year_totals(cycle.place_id, cycle.year)
    left = so_far.carried + so_far.set_aside + so_far.returned + total - so_far.overspent
    share = cycle.pack.share(cycle.pack.carry_over, max(left, ZERO))
    carried = max(ZERO, min(total, share - so_far.carried))
    taken = rules.take(carried, balances)
    moves = [Move(kind, "carried", money) for kind, money in taken.items()]
    post(by, "carry", cycle.subject, moves, _describe_remainder(CARRIED, cycle, carried), now)
    moves = [Move(kind, "unspent", money - taken[kind]) for kind, money in balances.items()]
    post(by, "unspent", cycle.subject, moves, _describe_remainder(_UNSPENT, cycle, total - carried), now)
    following = closing_queries.running_after(cycle.place_id, cycle.year)
    if following is not None:
        bring_forward(following, by, now)
    _close_year(by, cycle, now)


def _describe_remainder(text: str, cycle: Cycle, amount: Money) -> Sentence:
    """Name the batch, also the first, unless its amount is the whole year's."""
    message = build_message(text, year=cycle.year, amount=amount)
    if len(list_batches(cycle.place_id, cycle.year)) == 1:
        return message
    return build_message(OF_BATCH, batch=cycle.batch, text=message)


def bring_forward(cycle: Cycle, by: Actor, now: datetime) -> None:
    """Post into an open cycle all money carried over from its community's earlier years and not yet received."""
    for carry_over in closing_queries.pending_carry_overs(cycle.place_id, cycle.year):
        message = build_message(BROUGHT, before=carry_over.code, amount=carry_over.amount, year=cycle.year)
        moves = [Move("brought", "pool", carry_over.amount)]
        facts = {"carried_from": carry_over.code}
        post(by, "bring", cycle.subject, moves, message, now, facts=facts, voucher_id=carry_over.cycle_id)


def disclose_month(by: Actor, cycle: Cycle, since: datetime, until: datetime, now: datetime) -> None:
    """Publish a month's postings and the balances at its end, and close the month. `since` is in local time."""
    permit(by, "funds.disclose_month", cycle.place_id, cycle.path)
    lines = queries.between(cycle.id, since, until)
    flows, _later = closing_queries.flow_totals_split_at(cycle.id, until - datetime.resolution)
    balances = {kind: Money(fen) for kind, fen in add_up(flows).balances.items() if fen}
    sums = {"pool": balances.get("pool", ZERO), "paid": balances.get("paid", ZERO)}
    facts = {
        "balances_at": (until - timedelta(seconds=1)).isoformat(),
        "cycle": cycle.code,
        "balances": {kind: money.fen for kind, money in balances.items()},
        "postings": [
            {
                "act": line.act,
                "fen": line.amount.fen,
                "from": line.credit,
                "number": line.number,
                "subject": f"{line.subject_kind}:{line.subject_code}",
                "to": line.debit,
            }
            for line in lines
        ],
        "since": since.isoformat(),
        "until": until.isoformat(),
    }
    message = build_message(MONTH, year=since.year, month=since.month, count=len(lines), **sums)
    entry = disclose_about(cycle, "money.month", message, at=now, facts=facts)
    _record_closing(cycle, "month", since, until, entry)
    audit_trail.write_audit_entry(
        by, "funds.disclose_month", cycle.ref, now, year=since.year, month=since.month
    )


def close_past_years(by: Actor, now: datetime) -> None:
    """Publish annual statements for cycles that ended before year-end closing was introduced."""
    for cycle in closing_queries.ended_open():
        if queries.balance(cycle.id, "returned"):  # otherwise its money waits for the year's end
            _close_year(by, cycle, now)


def _close_year(by: Actor, cycle: Cycle, now: datetime) -> None:
    """Close a batch's ledger, if it has one, and publish its statement. The year's account follows the last."""
    since = closing_queries.first_posting(cycle.id)
    if since is None:
        return  # The cycle has no postings.
    statement = add_up(closing_queries.flow_totals(cycle.id))
    totals = compute_totals(statement)
    message = build_message(
        BATCH,
        year=cycle.year,
        batch=cycle.batch,
        paid=totals.paid,
        carried=totals.carried,
        unspent=totals.unspent + totals.assumed_returned,
    )
    facts = {"cycle": cycle.code, "since": since.isoformat(), "until": now.isoformat(), **statement.told()}
    entry = disclose_about(cycle, "money.year", message, at=now, facts=facts)
    _record_closing(cycle, "year", since, now, entry)
    audit_trail.write_audit_entry(by, "funds.close_year", cycle.ref, now, year=cycle.year)
    if not year_queries.has_open_ledger(cycle.id):
        account_disclosure.disclose_account(cycle, now)


def _record_closing(cycle: Cycle, kind: str, since: datetime, until: datetime, entry: LogEntry) -> None:
    row = Closing(
        cycle_id=cycle.id,
        kind=kind,
        starts_at=since,
        ends_at=until,
        log_id=entry.log_id,
        index=entry.index,
    )
    db.session.add(row)
    db.session.flush()
