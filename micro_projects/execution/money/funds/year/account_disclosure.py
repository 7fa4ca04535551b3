"""Publish the year's account, when its last ledger closes or when two people correct an older one."""

from __future__ import annotations

from datetime import datetime

from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.money.funds import figures
from micro_projects.execution.money.funds.year import account_queries, open_items
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import Sentence, build_message

ACCOUNT = N_(
    "%(year)d年全年决算（共%(count)d批）：资金合计%(total)s，已拨付%(paid)s，其中已付出%(sent)s；"
    "结转下年%(carried)s，未使用结余%(unspent)s。%(rest)s"
)
SETTLED = N_("没有未结清的款项。")
UNSETTLED = N_("未结清的款项：%(items)s明细附后。")
ITEM = N_("%(figure)s%(amount)s；")


def summarise_account(year: int, account: account_queries.YearAccount) -> Sentence:
    """Return the account's headline figures and the totals of what is open."""
    items = [
        build_message(ITEM, figure=build_message(figures.LABELS[name]), amount=amount)
        for name, amount in open_items.sum_open_items(account.open_items).items()
    ]
    return build_message(
        ACCOUNT,
        year=year,
        count=len(account.batch_codes),
        rest=build_message(UNSETTLED, items=items) if items else build_message(SETTLED),
        # At a closing, only an older release's automatic posting can have been returned.
        unspent=account.amounts.get("unspent", ZERO) + account.amounts["returned"],
        **{name: account.amounts[name] for name in ("total", "paid", "sent", "carried")},
    )


def disclose_account(cycle: Cycle, now: datetime) -> None:
    """Publish the account of a cycle's closed year, under its first batch."""
    batches = account_queries.list_closed_batches(cycle.id)
    account = account_queries.compute_account(batches)
    facts: dict[str, object] = {
        "as_of": account.until.isoformat(),
        "batches": account.batch_codes,
        "figures": [{"fen": amount.fen, "figure": name} for name, amount in account.amounts.items()],
        "open_items": [
            {"fen": item.amount.fen, "figure": item.figure, "project": item.code}
            for item in account.open_items
        ],
    }
    if missing := open_items.list_missing_papers([batch.closing.cycle_id for batch in batches]):
        facts["missing_papers"] = [
            {
                "fen": outcome.amount.fen,
                "missing_paper": outcome.code,
                "number": number,
                "project": code,
                "since_on": str(outcome.since),
            }
            for _id, code, _paper_id, number, outcome in missing
        ]
    comparison = account_queries.find_comparison(batches[0].closing.cycle_id)
    facts["payments_compared"] = comparison is not None and not comparison.is_outdated
    first = db.session.get_one(Cycle, batches[0].closing.cycle_id)
    disclose_about(first, account_queries.ENTRY_KIND, summarise_account(cycle.year, account), now, facts)
