"""Publish the result of a comparison. The list itself is not kept, because it may name anybody."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.community.people.queries import names
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.money.bank.comparison import queries
from micro_projects.execution.money.bank.comparison.rules import ListLine
from micro_projects.execution.money.funds.year.account_queries import COMPARED
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_RESULT = N_(
    "审计员已将%(year)d年度的付款与财务部门的付款清单核对：一致%(agreed)d笔，收款人不同%(other_payee)d笔，"
    "仅账簿有%(only_ledger)d笔，仅清单有%(only_list)d笔。"
)
_RESULT_WITH_LEFT_OUT = N_(
    "审计员已将%(year)d年度的付款与财务部门的付款清单核对：一致%(agreed)d笔，收款人不同%(other_payee)d笔，"
    "仅账簿有%(only_ledger)d笔，仅清单有%(only_list)d笔。清单中另有%(left_out)d笔、%(amount)s，审计员选择不计入。"
)


def record_comparison(
    by: Actor,
    cycle: Cycle,
    lines: Sequence[ListLine],
    dropped: Sequence[Money],
    file_hash: str,
    now: datetime,
) -> None:
    """Compare the list with the year of `cycle`, its first batch, and publish the counts and sums.

    `dropped` are the amounts of the lines that the auditor chose to leave out.
    """
    permit(by, "bank.compare", cycle.place_id, cycle.path)
    found = queries.compare_year(cycle, queries.list_payments(cycle), lines)
    counts = {name: len(rows) for name, rows in found._asdict().items()} | {"left_out": len(dropped)}
    left_out = Money(sum(abs(amount.fen) for amount in dropped))
    facts = {
        **{f"{name}_count": count for name, count in counts.items()},
        "compared_by": mark_person_name(names([by.id])[by.id]),
        "documents": [file_hash],
        "left_out_fen": left_out.fen,
        "only_ledger_fen": sum(abs(payment.amount.fen) for payment in found.only_ledger),
        "only_list_fen": sum(abs(line.amount.fen) for line in found.only_list),
    }
    write_audit_entry(by, "bank.compare", cycle.ref, now, **counts)
    wording = _RESULT_WITH_LEFT_OUT if dropped else _RESULT
    disclose_about(
        cycle, COMPARED, build_message(wording, year=cycle.year, amount=left_out, **counts), now, facts
    )
