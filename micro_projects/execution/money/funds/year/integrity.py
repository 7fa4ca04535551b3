"""The `doctor` check that a year's batches stay within one budget (invariant 8)."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from sqlalchemy import select

from micro_projects.cycles.models import Cycle
from micro_projects.execution.money.funds.models import Posting
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding

CHECK = "8 ledger"


def check_shared_budget() -> Iterator[Finding]:
    """Yield findings for a grant booked by a later batch, and for transfers without exactly one counterpart."""
    second_grant = (Posting.act == "open") & (Cycle.batch > 1)
    query = select(Posting, Cycle).join(Cycle, Cycle.id == Posting.cycle_id).order_by(Posting.id)
    rows = db.session.execute(
        query.where(Posting.act.in_(("transfer_in", "transfer_out")) | second_grant)
    ).all()
    sides = Counter((posting.act, _identify_transfer(posting, cycle)) for posting, cycle in rows)
    for posting, cycle in rows:
        where = f"cycle {cycle.code}: posting {posting.number}"
        transfer = _identify_transfer(posting, cycle)
        if posting.act == "open":
            yield Finding(CHECK, f"{where} books the year's grant a second time")
        elif not sides["transfer_in", transfer] == sides["transfer_out", transfer] == 1:
            yield Finding(CHECK, f"{where} is not matched by one transfer in another batch of the year")


def _identify_transfer(posting: Posting, cycle: Cycle) -> tuple[int | None, ...]:
    """Return the values that the two postings of a transfer have in common."""
    outgoing_id = posting.voucher_id if posting.act == "transfer_in" else posting.id
    return outgoing_id, posting.amount.fen, cycle.place_id, cycle.year
