"""Part of the `ledger` check: a year's account covers every batch, and adds up to their postings."""

from __future__ import annotations

import re
from collections.abc import Iterator

from micro_projects.execution.money.funds.figures import IF_ANY, LEDGER, SENDING
from micro_projects.execution.money.funds.rules import ACCOUNTS
from micro_projects.execution.money.funds.statement.calculation import FlowTotal, add_up
from micro_projects.execution.money.funds.statement.totals import compute_totals
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.postings import POSTING, YEAR, Ledger
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked


def check_year_accounts(case: VerificationRun, ledgers: dict[str, Ledger]) -> Iterator[ReportLine]:
    """Recompute each account from its batches' postings up to their closing. Open items are not recomputed."""

    def check_account(entry: Entry) -> Iterator[ReportLine]:
        stated = {
            strict_json.text(row, "figure"): strict_json.number(row, "fen")
            for row in strict_json.get_list(entry.facts, "figures")
        }
        listed = {str(code) for code in strict_json.get_list(entry.facts, "batches")}
        present = {code for code in ledgers if re.fullmatch(f"{re.escape(entry.code)}(B[0-9]+)?", code)}
        if present - listed:
            yield fault(entry.where, "year_other", part="batches")
        if sum(stated.get(name, 0) for name in SENDING) != stated.get("paid"):
            yield fault(entry.where, "year_other", part="sent")
        flows = _list_flows([ledgers[code] for code in present])
        is_redacted = any(other.code.startswith(entry.code) for other in case.untold(*POSTING, YEAR))
        if flows is None or listed - present or is_redacted:
            yield report_unchecked(entry.where, "rests_withheld")
            return
        totals = compute_totals(add_up(flows))
        stated = dict.fromkeys(IF_ANY, 0) | stated
        right = {name: getattr(totals, name).fen for name in (*LEDGER, *IF_ANY)}
        if stated.get("total") == (inflated := totals.total + totals.overspent).fen:
            right |= {
                "total": inflated.fen,
                "unspent": totals.set_aside.fen,
            }  # release 2.0.0 called it income
        for name, fen in right.items():
            if stated.get(name) != fen:
                yield fault(entry.where, "sum_other", what=name, said=str(stated.get(name)), right=fen)
        yield Checked(1)

    yield from check_each_entry(case, check_account, "money.year_account")


def _list_flows(ledgers: list[Ledger]) -> list[FlowTotal] | None:
    """Return the postings up to each ledger's closing, or None if some are missing."""
    flows = []
    for ledger in ledgers:
        last = ledger.years[-1][1] if ledger.years else ledger.last
        postings = [
            posting for posting in (ledger.monthly | ledger.postings).values() if posting.number <= last
        ]
        if len(postings) < last:
            return None
        flows += [
            FlowTotal(posting.subject, posting.act, posting.gives, posting.receives, posting.fen)
            for posting in postings
            if {posting.gives, posting.receives} <= ACCOUNTS.keys()
        ]
    return flows
