"""A contractor who wrongly confirmed receipt is still paid exactly once, with accurate receipts."""

from __future__ import annotations

from datetime import timedelta

import pytest
from execution.money.bank.test_double_payment_prevention import (
    UNPAID_REASON,
    get_movement_key,
    import_lines_separately,
    mark_unpaid,
    reorder_unpaid_advance,
)
from execution.money.bank.test_repayments import (
    create_and_send_order,
    reconciliation_totals,
    submit_line_decision,
)
from execution.money.bank.test_xml_statement import camt, entry

from builders.bank import Bank, Entry, csv_of
from builders.project_pages import ProjectPages
from builders.visitors import Visits
from micro_projects.disclosure.log.queries import entries_of
from micro_projects.execution.money.bank import queries
from micro_projects.execution.money.bank.rules import SHOWN_WITHIN
from micro_projects.execution.money.bank.statements import match_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.kernel.money import Money
from support.notifications import count_notifications

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]
ORDERS = "/c/FT-LH/bank/orders"


def confirm_receipt(bank: Bank, number: int = 1) -> None:
    at = f"/projects/{bank.code}/payments/{number}"
    Visits(bank.app, bank.clock).presses("contractor1", at, "/received")


def reverse_payment(bank: Bank, number: int, cause: str) -> None:
    pages = ProjectPages(bank)
    pages.press("finance", f"/payments/{number}/reverse", cause=cause, reason="见回单")
    pages.press("officer", f"/payments/{number}/reverse/confirm")


def try_reversal_after_retention_payout(bank: Bank, is_confirmed: bool) -> str:
    """The last payment, ¥6,790 beside ¥210 kept back, returns when all ¥300 are paid out: why it is not reversed."""
    bank.paid_advance().verified(1, 2).paid("milestone", 3_000, 1).accepted()
    bank.paid("milestone", 7_000, 2).settled().pass_days(400)
    bank.paid("retention", 300)
    codes = [f"{bank.code}-P{n}" for n in (1, 2, 3, 4)]
    create_and_send_order(bank, codes)
    import_lines_separately(bank, *zip((-4_000, -2_910, -6_790, -300), codes, strict=True))
    if is_confirmed:
        confirm_receipt(bank, 3)
    import_lines_separately(bank, (6_790, f"退汇 {codes[2]}"))
    return ProjectPages(bank).press("finance", "/payments/3/reverse", 409, cause="bank", reason="见回单")


def test_payment_returned_after_retention_payout_can_be_reordered(bank: Bank) -> None:
    page_text, code = try_reversal_after_retention_payout(bank, is_confirmed=False), f"{bank.code}-P3"
    assert "登记“银行未支付”" in page_text
    submit_line_decision(bank, "3/1/undo")
    mark_unpaid(bank, 1, code)
    submit_line_decision(bank, "3/1", what=get_movement_key(bank, code))
    submit_line_decision(bank, "5/1", what=match_actions.EARLIER_ATTEMPT)
    create_and_send_order(bank, [code])
    import_lines_separately(bank, (-6_790, f"再付 {code}"))
    assert reconciliation_totals(bank) == (14_000, 6_790, 0)


def test_confirmed_payment_is_reversible_once_retention_is_reversed(bank: Bank) -> None:
    page_text = try_reversal_after_retention_payout(bank, is_confirmed=True)
    assert ("转回账户" in page_text, "银行未支付" in page_text) == (True, False)
    import_lines_separately(bank, (300, f"退回 {bank.code}-P4"))
    pages = ProjectPages(bank)
    assert ["错付" in pages.read("finance", f"/payments/{n}/reverse") for n in (3, 4)] == [True, False]
    reverse_payment(bank, 4, "mistake")
    [reversal_entry] = [
        log_entry for log_entry in entries_of(bank.project.ref) if log_entry.kind == "money.reverse"
    ]
    logged = Visits(bank.app, bank.clock).sees("", f"/disclosures/QH/{reversal_entry.index}")
    assert "钱回到质保金" in logged
    assert "付错了" not in logged + pages.read("finance", "/payments/4")
    reverse_payment(bank, 3, "bank")
    bank.paid("milestone", 7_000, 2).paid("retention", 300)
    codes = [f"{bank.code}-P{n}" for n in (5, 6)]
    create_and_send_order(bank, codes)
    import_lines_separately(bank, (-6_790, codes[0]), (-300, codes[1]))
    assert reconciliation_totals(bank) == (14_000 + 7_090, 0, 0)
    assert (list(queries.to_order(bank.place.path)), funds_queries.reconcile()) == ([], [])


@pytest.mark.parametrize("days", [0, 1])
def test_receipt_confirmation_does_not_cover_transfer_on_later_day(bank: Bank, days: int) -> None:
    code, pages = reorder_unpaid_advance(bank), ProjectPages(bank)
    import_lines_separately(bank, (-4_000, code))
    confirm_receipt(bank)
    import_lines_separately(bank, (4_000, f"退汇 {code}"))
    submit_line_decision(bank, "2/1", what=match_actions.EARLIER_ATTEMPT)
    bank.pass_days(days)
    bank.clock.forward(timedelta(seconds=1))
    import_lines_separately(bank, (-4_000, f"再付 {code}"))
    page_text = pages.read("contractor1", "/payments/1")
    receipt = bank.app.test_client().get(f"/projects/{bank.code}/payments/1/receipt.pdf")
    assert ("已到账：" in page_text, receipt.status_code) == ((False, 404) if days else (True, 200))
    assert ("另开收据" in page_text, "确认收到" in page_text) == (bool(days), False)
    assert reconciliation_totals(bank) == (4_000, 4_000, 0)
    submit_line_decision(bank, "3/1/undo")
    submit_line_decision(bank, "3/1", what=get_movement_key(bank, code))
    assert count_notifications("contractor1", "在您确认收款后") == 1


def test_contractor_sees_failed_payment_message_until_reordered(bank: Bank) -> None:
    code, pages = f"{bank.paid_advance().code}-P1", ProjectPages(bank)
    create_and_send_order(bank, [code])
    mark_unpaid(bank, 1, code)
    page_text = pages.read("contractor1", "/payments/1")
    assert "付款未成功" in page_text
    assert "无需重新申请付款" in page_text
    assert "尚未提交银行" not in page_text
    assert UNPAID_REASON not in page_text
    assert UNPAID_REASON in Visits(bank.app, bank.clock).sees("finance", f"{ORDERS}/1")
    create_and_send_order(bank, [code])
    page_text = pages.read("contractor1", "/payments/1")
    assert ("付款未成功" in page_text, "无需重新申请付款" in page_text) == (False, False)


def test_receipt_confirmation_covers_postdated_bank_line(bank: Bank) -> None:
    """Paid on Friday evening, it is booked on Monday."""
    code = f"{bank.paid_advance().code}-P1"
    create_and_send_order(bank, [code])
    line = entry(more=f"<AddtlNtryInf>{code}</AddtlNtryInf>")
    bank.imported(camt(line.replace("2026-03-05", str(bank.today() + timedelta(days=3)))))
    confirm_receipt(bank)
    assert "已到账：" in ProjectPages(bank).read("contractor1", "/payments/1")
    assert bank.app.test_client().get(f"/projects/{bank.code}/payments/1/receipt.pdf").status_code == 200


@pytest.mark.parametrize("is_sent", [False, True])
def test_existing_order_cannot_resend_payment_confirmed_as_received(bank: Bank, is_sent: bool) -> None:
    code, visits = f"{bank.paid_advance().code}-P1", Visits(bank.app, bank.clock)
    create_and_send_order(bank, [code])
    mark_unpaid(bank, 1, code)
    visits.sends("finance", f"{ORDERS}/new", payments=[code])
    if is_sent:
        visits.sends("finance", f"{ORDERS}/2/sent")
    import_lines_separately(bank, (-4_000, code))
    confirm_receipt(bank)
    submit_line_decision(bank, "1/1/undo")
    submit_line_decision(bank, "1/1", what="other_money")
    page_text = visits.sends("finance", f"{ORDERS}/2/file", 409, form="csv")
    assert ("承接单位已确认收款" in page_text, "均已由银行支付" in page_text) == (True, False)
    visits.sends("finance", f"{ORDERS}/2/sent", 409)
    page = visits.sees("finance", f"{ORDERS}/2")
    assert ("本付款单已失效" in page, "承接单位已确认收款" in page) == (not is_sent, not is_sent)


@pytest.mark.parametrize("is_sent", [False, True])
def test_confirmed_payment_does_not_block_other_payments_in_order(bank: Bank, is_sent: bool) -> None:
    bank.to_execution()
    bank.advanced(1_000, 2_000).with_account().confirmed()
    (code, other), visits = (f"{bank.code}-P{n}" for n in (1, 2)), Visits(bank.app, bank.clock)
    visits.sends("finance", f"{ORDERS}/new", payments=[code, other])
    if is_sent:
        visits.sends("finance", f"{ORDERS}/1/sent")
    import_lines_separately(bank, (-1_000, code))
    confirm_receipt(bank)
    submit_line_decision(bank, "1/1/undo")
    assert "第1行" in visits.sends("finance", f"{ORDERS}/1/file", 409, form="csv")
    if is_sent:
        mark_unpaid(bank, 1, code)
    else:
        visits.sends("finance", f"{ORDERS}/1/call-off", reason="有一笔确认过收款")
        visits.sends("finance", f"{ORDERS}/new", payments=[other])
    file = visits.browser("finance").post(f"{ORDERS}/{1 if is_sent else 2}/file", data={"form": "csv"})
    assert (code.encode() in file.data, other.encode() in file.data) == (False, True)


@pytest.mark.parametrize("is_in_order", [False, True])
def test_page_of_confirmed_then_returned_payment_advises_reversal(bank: Bank, is_in_order: bool) -> None:
    code, pages = reorder_unpaid_advance(bank), ProjectPages(bank)
    import_lines_separately(bank, (-4_000, code))
    confirm_receipt(bank)
    bank.clock.forward(SHOWN_WITHIN)
    bank.imported(csv_of([Entry(bank.today(), Money.yuan(4_000), text="退汇")], Money.yuan(86_000)))
    submit_line_decision(bank, "2/1", what=f"{match_actions.RETURN_OF}{code}")
    if not is_in_order:
        mark_unpaid(bank, 2, code)
    page_text = pages.read("contractor1", "/payments/1")
    assert ("尚未提交银行" in page_text, "不再提交银行" in page_text) == (False, not is_in_order)
    assert "冲回后重新申请付款" in page_text
    reverse_payment(bank, 1, "bank")
    assert "视为未向承接单位支付" in pages.read("contractor1", "/payments/1")
