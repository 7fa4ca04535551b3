"""The next steps from a released payment or a refund to its sending, and those of unreconciled bank lines."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace

from flask_babel import gettext as _

from micro_projects.community.next_steps.scope import Scope
from micro_projects.execution.money.bank import step_queries
from micro_projects.execution.money.bank.rules import payment_code
from micro_projects.execution.money.bank.step_rows import (
    PayeeRow,
    PayingAccountRow,
    PaymentRow,
    RefundRow,
    UnsentRow,
)
from micro_projects.execution.money.funds.step_people import Assigner, is_wanted
from micro_projects.execution.next_steps.queries import load_relations
from micro_projects.execution.on_screen.sending.rules import STATES
from micro_projects.execution.project.interest_queries import RECUSED
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord, Remedy
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

CHECK = N_("回拨电话，核实%(firm)s的收款账户")
ENTER = N_("填写本单位收款账户，经核实后方可收款")
ENTER_FOR = N_("登记%(firm)s的收款账户")
ORDER = N_("将%(count)d笔款项提交银行")
OPEN = N_("%(count)d笔款项无法支付，请先登记付款账户")
SEND = N_("将第%(number)d号付款单提交银行")
CANCEL = N_("第%(number)d号付款单的款项或账户已变更，请作废")
DECIDE = N_("核对%(count)d笔银行流水")
REVIEW = N_("复核%(count)d笔银行流水的说明")
RECORD = N_("办理第%(number)d号付款（%(amount)s），并登记方式和日期")
REFUND = N_("按第%(number)d号出资约定向出资人退款%(amount)s，并登记方式和日期")
PAY_OTHERWISE = N_("以其他方式付款，并登记方式和日期")
WITHDRAW = N_("合同已结束：撤回尚未支付的第%(number)d号付款%(amount)s")
LIFT = N_("合同已结束：决定第%(number)d号付款%(amount)s是否继续支付")
CLARIFY = N_("查明第%(number)d号付款（%(amount)s）是否已支付，再登记支付情况或撤回付款")
AWAIT = N_("第%(number)d号付款%(amount)s待支付")
NO_ACCOUNT = N_("收款账户尚未登记或核实。")
FROZEN = N_("项目资金已被依法冻结，解冻后方可支付")

label_task("payment.record_sending", NC_("task", "登记支付情况"), Button.RECORD)
label_task("payment.withdraw", NC_("task", "撤回未付款项"), Button.WITHDRAW)
label_task("payment.lift_hold", NC_("task", "决定是否支付"), Button.DECIDE)
label_task("refund.record_sending", NC_("task", "向出资人退款"), Button.RECORD)
label_task("bank.enter_account", NC_("task", "登记收款账户"), Button.ENTER)
label_task("bank.enter_refund_account", NC_("task", "登记退款账户"), Button.ENTER)
label_task("bank.check_account", NC_("task", "核实收款账户"), Button.CHECK)
label_task("bank.order", NC_("task", "生成付款单"), Button.PREPARE)
label_task("bank.open_account", NC_("task", "登记付款账户"), Button.ENTER)
label_task("bank.send_order", NC_("task", "提交付款单"), Button.SUBMIT)
label_task("bank.call_off_order", NC_("task", "作废付款单"), Button.WITHDRAW)
label_task("bank.settle", NC_("task", "核对银行流水"), Button.CHECK)
label_task("bank.review", NC_("task", "复核流水说明"), Button.CHECK)


def list_bank_steps(scope: Scope) -> list[NextStep]:
    if not is_wanted(scope):
        return []
    payments = step_queries.list_unsent_payments(scope.place_ids)
    sendable = [row for row in payments if not (row.is_held or row.is_frozen or row.is_confirmed)]
    to_order = [row for row in sendable if row.uses_bank and row.order_id is None and _is_orderable(row)]
    unpayable = [row for row in to_order if not row.has_account]
    payees = step_queries.list_payees(scope.place_ids, [row.project_id for row in unpayable])
    refunds = step_queries.list_refunds(scope.place_ids)
    accounts = step_queries.list_paying_accounts()
    bank_refunds = [row for row in refunds if row.uses_bank]
    assigner = Assigner(
        scope, [row.contractor_id for row in payments] + [row.contractor_id for row in payees]
    )
    return [
        *filter(None, (_build_payment_step(assigner, row) for row in payments)),
        *_list_payee_steps(assigner, payees, unpayable),
        *_list_refund_sending_steps(assigner, [row for row in refunds if not row.uses_bank]),
        *_list_refund_account_steps(assigner, bank_refunds),
        *_list_ordering_steps(assigner, [*to_order, *bank_refunds], accounts),
        *_list_paying_account_steps(assigner, accounts, sendable),
    ]


def _link_payment(endpoint: str, row: UnsentRow) -> Link:
    return Link(endpoint, {"code": row.code, "number": row.number})


def _is_orderable(row: PaymentRow) -> bool:
    """Return whether the payee has, or can still get, an account for a payment order."""
    return row.has_account or row.can_enter_account or row.entered_by is not None


def _build_payment_step(assigner: Assigner, row: PaymentRow) -> NextStep | None:
    """Return a payment's own step; None if it goes to the bank with others, or is an old one that needs nothing."""
    code = payment_code(row.code, row.number)
    page = _link_payment("projects.payment", row)
    stage = N_("暂缓支付") if row.is_held else STATES[row.sending]
    record = OpenRecord(
        kind="payment",
        code=code,
        title=row.title,
        stage=stage,
        place_id=row.place_id,
        page=page,
        cycle_id=row.cycle_id,
        concerns=(row.code,),
    )
    wait = NextStep(
        "payment.await_sending", record, AWAIT, facts={"number": row.number, "amount": row.amount}
    )
    sending = replace(wait, name="payment.record_sending", page=_link_payment("projects.record_sending", row))
    if row.order_id or (row.sending == "unrecorded" and not (row.uses_bank or row.is_held)):
        return None
    if row.is_frozen:
        return replace(wait, blocked=(FROZEN,))
    if row.is_confirmed or (row.is_held and row.sending == "unrecorded"):
        return assigner.assign(
            replace(sending, what=CLARIFY), "project.record_sending", untied_from=row.contractor_id
        )
    if row.is_held and row.is_unearned:
        step = replace(
            wait, name="payment.withdraw", what=WITHDRAW, page=_link_payment("projects.reverse", row)
        )
        return assigner.assign(step, "project.propose_reversal")
    if row.is_held:
        step = replace(
            wait, name="payment.lift_hold", what=LIFT, page=_link_payment("projects.lift_payment_hold", row)
        )
        return assigner.assign(
            step, "project.lift_payment_hold", second_to=[row.released_by], untied_from=row.contractor_id
        )
    if not row.uses_bank:
        step = replace(sending, what=RECORD, due=row.due_at)
        return assigner.assign(step, "project.record_sending", untied_from=row.contractor_id)
    if not _is_orderable(row):
        step = replace(sending, what=PAY_OTHERWISE)
        return assigner.assign(step, "project.record_sending", untied_from=row.contractor_id)
    return None if row.has_account else replace(wait, blocked=(NO_ACCOUNT,))


def _build_account_record(row: PayeeRow | RefundRow) -> OpenRecord:
    page = Link("projects.payments", {"code": row.code})
    return OpenRecord(
        kind="payee_account",
        code=row.code,
        title=row.title,
        stage=N_("收款账户"),
        place_id=row.place_id,
        page=page,
        cycle_id=row.cycle_id,
        concerns=(row.code,),
        confidential=True,
    )


def _list_payee_steps(
    assigner: Assigner, payees: Sequence[PayeeRow], unpayable: Sequence[PaymentRow]
) -> Iterator[NextStep]:
    """Yield one step for each contractor and community: to enter its account, or to check it."""
    scope = assigner.scope
    waiting = {(row.contractor_id, row.code): row for row in unpayable}
    recused = _find_recused_by_seller(payees)
    ranked = sorted(
        payees, key=lambda row: ((row.contractor_id, row.code) in waiting, row.is_current, row.code)
    )
    for row in {(row.contractor_id, row.place_id): row for row in ranked}.values():
        payment = waiting.get((row.contractor_id, row.code))
        step = NextStep("bank.enter_account", _build_account_record(row), ENTER_FOR, facts={"firm": row.name})
        if row.entered_by:
            check_page = Link("bank.check_account", {"credit_code": row.credit_code})
            step = replace(step, name="bank.check_account", what=CHECK, page=check_page)
            yield assigner.assign(
                step,
                step.name,
                excluding=recused[row.contractor_id],
                untied_from=row.contractor_id,
                second_to=[row.entered_by],
            )
            continue
        step = _assign_account_entry(assigner, replace(step, optional=payment is None), row)
        if payment:
            finance = frozenset({"finance"})
            page = _link_payment("projects.record_sending", payment)
            yield replace(
                step, remedy=Remedy(PAY_OTHERWISE, page, finance, scope.find_people(finance, row.place_id))
            )
        elif row.is_current:
            yield step


def _find_recused_by_seller(payees: Sequence[PayeeRow]) -> dict[int, set[int]]:
    """Return who is recused from the projects that pay each seller or other payer."""
    sellers = [row for row in payees if row.kind == "seller" or (row.kind == "staff" and not row.is_current)]
    relations = load_relations([row.project_id for row in sellers])
    recused: dict[int, set[int]] = defaultdict(set)
    for row in sellers:
        recused[row.contractor_id].update(*(relations[row.project_id][reason] for reason in RECUSED))
    return recused


def _assign_account_entry(assigner: Assigner, step: NextStep, row: PayeeRow) -> NextStep:
    step = assigner.assign(replace(step, what=ENTER, page=Link("bank.firm_account")), "bank.enter_account")
    return replace(step, people=step.people & {row.person_id})


def _list_refund_sending_steps(assigner: Assigner, refunds: Sequence[RefundRow]) -> Iterator[NextStep]:
    """Yield a step for each contributor's oldest refund."""
    for row in {(row.code, row.number): row for row in reversed(refunds)}.values():
        page = Link("funds.sources", {"code": row.code})
        form = _link_payment("projects.record_refund_sending", row)
        record = OpenRecord(
            kind="refund",
            code=row.code,
            title=row.title,
            stage=STATES["unsent"],
            place_id=row.place_id,
            page=page,
            cycle_id=row.cycle_id,
            concerns=(row.code,),
        )
        step = NextStep(
            "refund.record_sending", record, REFUND, form, {"amount": row.amount, "number": row.number}
        )
        yield assigner.assign(step, "project.record_sending")


def _list_refund_account_steps(assigner: Assigner, refunds: Sequence[RefundRow]) -> Iterator[NextStep]:
    for row in {(row.code, row.number): row for row in refunds}.values():
        record = _build_account_record(row)
        facts = {"firm": row.name}
        if row.entered_by:
            step = NextStep(
                "bank.check_account", record, CHECK, _link_payment("bank.check_refund_account", row), facts
            )
            yield assigner.assign(step, step.name, second_to=[row.entered_by])
        elif not row.has_account:
            page = _link_payment("bank.refund_account", row)
            step = NextStep("bank.enter_refund_account", record, ENTER_FOR, page, facts)
            yield assigner.assign(step, step.name)


def _link_area(endpoint: str, path: str, **args: object) -> Link:
    return Link(endpoint, {"place": path.split("/")[-2], **args})


def _build_area_record(scope: Scope, place_id: int, rows: Sequence[UnsentRow] = ()) -> OpenRecord:
    page = _link_area("bank.overview", scope.paths[place_id])
    concerns = tuple(sorted({row.code for row in rows}))
    return OpenRecord(
        kind="bank",
        code=page.args["place"],
        title=_("付款和对账"),
        stage=N_("待财务办理"),
        place_id=place_id,
        page=page,
        concerns=concerns,
        confidential=not rows,
    )


def _list_ordering_steps(
    assigner: Assigner, rows: Sequence[UnsentRow], accounts: Sequence[PayingAccountRow]
) -> Iterator[NextStep]:
    """Yield one step per community: to order its payable money, or first to register the account that pays it."""
    scope = assigner.scope
    by_place = defaultdict(list)
    for row in rows:
        by_place[row.place_id].append(row)
    paying_paths = [account.Place.path for account in accounts if account.closed_at is None]
    for place_id, waiting in by_place.items():
        if path := next(filter(scope.paths[place_id].startswith, paying_paths), ""):
            name = "bank.order"
            what = ORDER
            endpoint = "bank.new_order"
            included = [row for row in waiting if row.has_account]
        else:
            name = "bank.open_account"
            what = OPEN
            endpoint = "bank.paying_account"
            included = waiting
            path = _suggest_paying_area(scope, place_id, paying_paths)
        if included:
            due = min(filter(None, (getattr(row, "due_at", None) for row in included)), default=None)
            record = _build_area_record(scope, place_id, included)
            step = NextStep(name, record, what, _link_area(endpoint, path), {"count": len(included)}, due=due)
            yield assigner.assign(step, name, path=path)


def _suggest_paying_area(scope: Scope, place_id: int, paying_paths: Sequence[str]) -> str:
    """Return the path of the nearest finance office, or of the community if its neighbours pay separately."""
    path = scope.paths[place_id]
    offices = (
        office
        for person_id in scope.find_people(["finance"], place_id)
        for office in scope.actors[person_id].paths("finance")
        if path.startswith(office) and not any(other.startswith(office) for other in paying_paths)
    )
    return max(offices, key=len, default=path)


def _list_paying_account_steps(
    assigner: Assigner, accounts: Sequence[PayingAccountRow], sendable: Sequence[PaymentRow]
) -> Iterator[NextStep]:
    """Yield the steps of the open orders and bank lines of the scope's own accounts."""
    scope = assigner.scope
    own = {row.id: row for row in accounts if row.Place.id in scope.paths}
    if not own:
        return
    for order in step_queries.list_open_orders(list(own)):
        included = [row for row in sendable if row.order_id == order.id and row.has_account]
        is_valid = len(included) == order.payments and not (
            order.replaced_accounts or own[order.account_id].closed_at
        )
        name, what, endpoint = (
            ("bank.send_order", SEND, "bank.order")
            if is_valid
            else ("bank.call_off_order", CANCEL, "bank.call_off")
        )
        page = _link_area(endpoint, scope.paths[order.place_id], number=order.number)
        record = _build_area_record(scope, order.place_id, included)
        yield assigner.assign(NextStep(name, record, what, page, {"number": order.number}), name)
    in_use = [key for key, row in own.items() if row.Place.uses("bank")]
    for place_id, author_id, count in step_queries.count_open_lines(in_use):
        record = _build_area_record(scope, place_id)
        path = scope.paths[place_id]
        step = NextStep("bank.settle", record, DECIDE, _link_area("bank.undecided", path), {"count": count})
        if author_id is None:
            yield assigner.assign(step, step.name)
            continue
        step = replace(
            step, name="bank.review", what=REVIEW, page=_link_area("bank.review_explanations", path)
        )
        nearest, anybody = (
            assigner.assign(replace(step, roles=frozenset(roles)), step.name, second_to=[author_id])
            for roles in (("finance", "officer"), ())
        )
        yield nearest if nearest.people else anybody
