"""Monthly publication of bank and ledger totals, whether or not they agree."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.money.bank.differences import queries
from micro_projects.execution.money.bank.differences.rules import total
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

AGREES = N_("截至%(year)d年%(month)d月底，账上付出%(ledger)s，银行流水付出%(bank)s，逐笔对上。")
DIFFERS = N_(
    "截至%(year)d年%(month)d月底，账上付出%(ledger)s，银行流水付出%(bank)s，有%(count)d笔共%(sum)s对不上。"
)


def reconcile(by: Actor, cycle: Cycle, until: datetime, now: datetime) -> None:
    """Publish a cycle's ledger and bank totals, and their differences, as of the month end `until`."""
    permit(by, "bank.reconcile", cycle.place_id, cycle.path)
    comparison = queries.comparison(cycle, until)
    coverage = queries.coverage(cycle.path)
    last = (until - timedelta(seconds=1)).astimezone(ZONE)
    sums = {"ledger": comparison.ledger.paid, "bank": comparison.bank.paid}
    month = {"year": last.year, "month": last.month}
    sentence = build_message(AGREES, **month, **sums)
    if comparison.count:
        sentence = build_message(DIFFERS, **month, **sums, count=comparison.count, sum=comparison.sum)
    disclose_about(
        cycle,
        "bank.reconciled",
        sentence,
        now,
        facts={
            "bank_paid": comparison.bank.paid.fen,
            "bank_received": comparison.bank.received.fen,
            "cycle": cycle.code,
            "ledger_paid": comparison.ledger.paid.fen,
            "ledger_received": comparison.ledger.received.fen,
            "not_in_bank": {"fen": total(comparison.not_in_bank).fen, "size": len(comparison.not_in_bank)},
            "not_in_ledger": {
                "fen": total(comparison.not_in_ledger).fen,
                "size": len(comparison.not_in_ledger),
            },
            "statements_until": coverage.until.isoformat() if coverage else None,
            "until": until.isoformat(),
        },
    )
    audit_trail.write_audit_entry(by, "bank.reconcile", cycle.ref, now, differences=comparison.count)
