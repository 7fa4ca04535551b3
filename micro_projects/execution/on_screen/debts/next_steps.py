"""The next steps of a debt: it is repaid, or written off."""

from __future__ import annotations

from collections.abc import Iterator

from micro_projects.community.next_steps.scope import Scope
from micro_projects.execution.money.funds.step_people import Assigner, is_wanted
from micro_projects.execution.on_screen.debts import queries
from micro_projects.execution.on_screen.debts.rules import Debt
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

REPAY = N_("退回未抵扣的预付款%(amount)s")
AWAIT = N_("待承接单位退回预付款%(amount)s")
RECORD = N_("欠款%(amount)s到账后登记收款（可分次登记）")
PURSUE = N_("欠款%(amount)s已逾期：登记到账或提请核销")
DECIDE = N_("决定是否核销欠款%(amount)s")
BLOCKED = N_("资金已被冻结，或该笔预付款正在办理冲回。")

label_task("debt.repay", NC_("task", "退回预付款"), Button.VIEW)
label_task("debt.decide_write_off", NC_("task", "决定是否核销"), Button.DECIDE)
label_task("debt.record_repayment", NC_("task", "登记欠款到账"), Button.RECORD)


def list_debt_steps(scope: Scope) -> list[NextStep]:
    debts = queries.list_area_debts(scope.place_ids) if is_wanted(scope) else []
    debts = [debt for debt in debts if debt.owed]
    scope.filter_available(debt.representative_id for debt in debts)  # one query for all
    assigner = Assigner(scope, [debt.contractor_id for debt in debts])
    return [step for debt in debts for step in _list_steps(assigner, debt)]


def _list_steps(assigner: Assigner, debt: Debt) -> Iterator[NextStep]:
    args = {"code": debt.code}
    facts = {"amount": debt.owed}
    page = Link("projects.payments", args)
    record = OpenRecord(
        kind="debt",
        code=debt.code,
        title=debt.title,
        stage=N_("欠款"),
        place_id=debt.place_id,
        page=page,
        cycle_id=debt.cycle_id,
        concerns=(debt.code,),
    )
    # The contractor repays outside this system, so its absence must not count as stuck.
    debtor = assigner.scope.filter_available([debt.representative_id])
    yield NextStep(
        "debt.repay",
        record,
        REPAY,
        facts=facts,
        roles=frozenset({"contractor"}),
        people=debtor,
        due=debt.due_at,
        optional=True,
    )
    is_overdue = debt.due_at <= assigner.scope.now
    proposer_id = debt.write_off_proposer_id
    if proposer_id:
        step = NextStep(
            "debt.decide_write_off",
            record,
            DECIDE,
            Link("projects.decide_write_off", args),
            facts,
            roles=frozenset({debt.deciding_role}),
        )
        yield assigner.assign(
            step,
            "project.confirm_write_off",
            excluding=debt.barred_ids,
            untied_from=debt.contractor_id,
            second_to=[proposer_id],
        )
    elif not is_overdue:
        yield NextStep("debt.wait", record, AWAIT, facts=facts, not_before=debt.due_at)
    is_needed = is_overdue and not proposer_id
    step = NextStep(
        "debt.record_repayment",
        record,
        PURSUE if is_needed else RECORD,
        Link("projects.record_reclaim", args),
        facts,
        blocked=(BLOCKED,) if debt.is_blocked else (),
        optional=not is_needed,
    )
    yield assigner.assign(step, "project.record_reclaim", untied_from=debt.contractor_id)
