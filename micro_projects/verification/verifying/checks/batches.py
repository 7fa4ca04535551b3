"""Part of the `ledger` check: the batches of a year share one budget."""

from __future__ import annotations

import re
from collections.abc import Iterator

from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.postings import Ledger, RedactedPostings, cycle_of, posting_of
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked


def check_batches(
    case: VerificationRun, ledgers: dict[str, Ledger], unseen: RedactedPostings
) -> Iterator[ReportLine]:
    """Check that only a first batch books the grant, and that a batch receives, once, what another gave up."""
    received: set[tuple[str, int]] = set()

    def check_grant(entry: Entry) -> Iterator[ReportLine]:
        """Report an opening grant in a later batch."""
        if _strip_batch(cycle_of(entry)) != cycle_of(entry):
            yield fault(entry.where, "grant_twice")

    def check_transfer(entry: Entry) -> Iterator[ReportLine]:
        """Compare an incoming transfer with the outgoing posting that it cites."""
        receiving_batch = cycle_of(entry)
        giving_batch = strict_json.text(entry.facts, "other_batch")
        number = strict_json.number(entry.facts, "other_posting", 1)
        ledger = ledgers.get(giving_batch, Ledger(giving_batch))
        outgoing = ledger.postings.get(number) or ledger.monthly.get(number)
        redacted = "transfer_out" in unseen.before(f"cycle:{giving_batch}", case.place(entry))
        for line in strict_json.get_list(entry.facts, "postings"):
            incoming = posting_of(line, entry.subject)
            allowed = (
                giving_batch != receiving_batch
                and _strip_batch(giving_batch) == _strip_batch(receiving_batch)
                and (giving_batch, number) not in received
            )
            received.add((giving_batch, number))
            if allowed and outgoing is None and (redacted or not case.logs[entry.log].whole):
                yield report_unchecked(
                    entry.where, "transfer_unknown", cycle=giving_batch[:64], number=number
                )
            elif (
                allowed
                and outgoing
                and (outgoing.act, outgoing.gives, outgoing.fen)
                == ("transfer_out", incoming.receives, incoming.fen)
            ):
                yield Checked(1)
            else:
                yield fault(entry.where, "transfer_other", cycle=giving_batch[:64], number=number)

    yield from check_each_entry(case, check_grant, "money.open")
    yield from check_each_entry(case, check_transfer, "money.transfer_in")


def _strip_batch(code: str) -> str:
    return re.sub(r"(?<=-[0-9]{4})B[0-9]+$", "", code)
