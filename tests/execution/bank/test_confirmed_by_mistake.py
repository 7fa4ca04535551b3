"""A firm confirmed what did not arrive: it is paid all the same, once, and no receipt says what is not so."""

from __future__ import annotations

from datetime import timedelta

import pytest
from execution.bank.test_paid_once import bring, key, not_paid, ordered_anew
from execution.bank.test_repayments import ordered, says, seen
from execution.bank.test_xml_statement import camt, entry

from makers.bank import Bank, Entry, csv_of
from makers.project_pages import ProjectPages
from makers.visits import Visits
from micro_projects.disclosure.log.queries import entries_of
from micro_projects.execution.bank import queries
from micro_projects.execution.bank.rules import SHOWN_WITHIN
from micro_projects.execution.bank.statements import match_actions
from micro_projects.execution.funds import queries as ledger
from micro_projects.kernel.money import Money
from support.notifications import count_notifications

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]
ORDERS = "/c/FT-LH/bank/orders"


def confirms(bank: Bank, number: int = 1) -> None:
    at = f"/projects/{bank.code}/payments/{number}"
    Visits(bank.app, bank.clock).presses("contractor1", at, "/received")


def reverses(bank: Bank, number: int, cause: str) -> None:
    pages = ProjectPages(bank)
    pages.press("finance", f"/payments/{number}/reverse", cause=cause, reason="见回单")
    pages.press("officer", f"/payments/{number}/reverse/confirm")


def back_after_the_retention(bank: Bank, is_confirmed: bool) -> str:
    """The last payment, ¥6,790 beside ¥210 kept back, returns when all ¥300 are paid out: why it is not reversed."""
    bank.paid_advance().verified(1, 2).paid("milestone", 3_000, 1).accepted()
    bank.paid("milestone", 7_000, 2).settled().pass_days(400)
    bank.paid("retention", 300)
    codes = [f"{bank.code}-P{n}" for n in (1, 2, 3, 4)]
    ordered(bank, codes)
    bring(bank, *zip((-4_000, -2_910, -6_790, -300), codes, strict=True))
    if is_confirmed:
        confirms(bank, 3)
    bring(bank, (6_790, f"退汇 {codes[2]}"))
    return ProjectPages(bank).press("finance", "/payments/3/reverse", 409, cause="bank", reason="见回单")


def test_what_returns_after_its_retention_was_paid_out_is_ordered_again(bank: Bank) -> None:
    page_text, code = back_after_the_retention(bank, is_confirmed=False), f"{bank.code}-P3"
    assert "登记“银行没有付”" in page_text
    says(bank, "3/1/undo")
    not_paid(bank, 1, code)
    says(bank, "3/1", what=key(bank, code))
    says(bank, "5/1", what=match_actions.EARLIER_ATTEMPT)
    ordered(bank, [code])
    bring(bank, (-6_790, f"再付 {code}"))
    assert seen(bank) == (14_000, 6_790, 0)


def test_if_it_was_confirmed_the_retention_comes_back_first_and_both_are_paid_anew(bank: Bank) -> None:
    page_text = back_after_the_retention(bank, is_confirmed=True)
    assert ("转回账户" in page_text, "银行没有付" in page_text) == (True, False)
    bring(bank, (300, f"退回 {bank.code}-P4"))
    pages = ProjectPages(bank)
    assert ["付错了" in pages.read("finance", f"/payments/{n}/reverse") for n in (3, 4)] == [True, False]
    reverses(bank, 4, "mistake")
    [reversal_entry] = [
        log_entry for log_entry in entries_of(bank.project.ref) if log_entry.kind == "money.reverse"
    ]
    logged = Visits(bank.app, bank.clock).sees("", f"/disclosures/QH/{reversal_entry.index}")
    assert "钱回到质保金" in logged
    assert "付错了" not in logged + pages.read("finance", "/payments/4")
    reverses(bank, 3, "bank")
    bank.paid("milestone", 7_000, 2).paid("retention", 300)
    codes = [f"{bank.code}-P{n}" for n in (5, 6)]
    ordered(bank, codes)
    bring(bank, (-6_790, codes[0]), (-300, codes[1]))
    assert seen(bank) == (14_000 + 7_090, 0, 0)
    assert (list(queries.to_order(bank.place.path)), ledger.reconcile()) == ([], [])


@pytest.mark.parametrize("days", [0, 1])
def test_a_confirmation_is_not_of_what_the_bank_paid_on_a_later_day(bank: Bank, days: int) -> None:
    code, pages = ordered_anew(bank), ProjectPages(bank)
    bring(bank, (-4_000, code))
    confirms(bank)
    bring(bank, (4_000, f"退汇 {code}"))
    says(bank, "2/1", what=match_actions.EARLIER_ATTEMPT)
    bank.pass_days(days)
    bank.clock.forward(timedelta(seconds=1))
    bring(bank, (-4_000, f"再付 {code}"))
    page_text = pages.read("contractor1", "/payments/1")
    receipt = bank.app.test_client().get(f"/projects/{bank.code}/payments/1/receipt.pdf")
    assert ("已收到" in page_text, receipt.status_code) == ((False, 404) if days else (True, 200))
    assert ("另开收据" in page_text, "确认收到" in page_text) == (bool(days), False)
    assert seen(bank) == (4_000, 4_000, 0)
    says(bank, "3/1/undo")
    says(bank, "3/1", what=key(bank, code))
    assert count_notifications("contractor1", "在您确认收款以后") == 1


def test_the_firm_reads_that_the_bank_did_not_pay_until_it_has_the_order_again(bank: Bank) -> None:
    code, pages = f"{bank.paid_advance().code}-P1", ProjectPages(bank)
    ordered(bank, [code])
    not_paid(bank, 1, code)
    page_text = pages.read("contractor1", "/payments/1")
    assert ("没有付成" in page_text, "不用重新请款" in page_text, "还没有交给银行" in page_text) == (
        True,
        True,
        False,
    )
    assert "网银里看到退回" not in page_text
    ordered(bank, [code])
    page_text = pages.read("contractor1", "/payments/1")
    assert ("没有付成" in page_text, "不用重新请款" in page_text) == (False, False)


def test_a_line_that_the_bank_dated_ahead_is_what_the_firm_confirmed(bank: Bank) -> None:
    """Paid on Friday evening, it is booked on Monday."""
    code = f"{bank.paid_advance().code}-P1"
    ordered(bank, [code])
    line = entry(more=f"<AddtlNtryInf>{code}</AddtlNtryInf>")
    bank.imported(camt(line.replace("2026-03-05", str(bank.today() + timedelta(days=3)))))
    confirms(bank)
    assert "已收到" in ProjectPages(bank).read("contractor1", "/payments/1")
    assert bank.app.test_client().get(f"/projects/{bank.code}/payments/1/receipt.pdf").status_code == 200


@pytest.mark.parametrize("is_sent", [False, True])
def test_an_order_that_was_made_before_does_not_take_it_to_the_bank_again(bank: Bank, is_sent: bool) -> None:
    code, visits = f"{bank.paid_advance().code}-P1", Visits(bank.app, bank.clock)
    ordered(bank, [code])
    not_paid(bank, 1, code)
    visits.sends("finance", f"{ORDERS}/new", payments=[code])
    if is_sent:
        visits.sends("finance", f"{ORDERS}/2/sent")
    bring(bank, (-4_000, code))
    confirms(bank)
    says(bank, "1/1/undo")
    says(bank, "1/1", what="other_money")
    page_text = visits.sends("finance", f"{ORDERS}/2/file", 409, form="csv")
    assert ("确认过收款" in page_text, "都已经付出" in page_text) == (True, False)
    visits.sends("finance", f"{ORDERS}/2/sent", 409)
    page = visits.sees("finance", f"{ORDERS}/2")
    assert ("不能再用" in page, "确认过收款" in page) == (not is_sent, not is_sent)


@pytest.mark.parametrize("is_sent", [False, True])
def test_the_others_of_that_order_still_reach_the_bank(bank: Bank, is_sent: bool) -> None:
    bank.to_execution()
    bank.advanced(1_000, 2_000).with_account().confirmed()
    (code, other), visits = (f"{bank.code}-P{n}" for n in (1, 2)), Visits(bank.app, bank.clock)
    visits.sends("finance", f"{ORDERS}/new", payments=[code, other])
    if is_sent:
        visits.sends("finance", f"{ORDERS}/1/sent")
    bring(bank, (-1_000, code))
    confirms(bank)
    says(bank, "1/1/undo")
    assert "第1行" in visits.sends("finance", f"{ORDERS}/1/file", 409, form="csv")
    if is_sent:
        not_paid(bank, 1, code)
    else:
        visits.sends("finance", f"{ORDERS}/1/call-off", reason="有一笔确认过收款")
        visits.sends("finance", f"{ORDERS}/new", payments=[other])
    file = visits.browser("finance").post(f"{ORDERS}/{1 if is_sent else 2}/file", data={"form": "csv"})
    assert (code.encode() in file.data, other.encode() in file.data) == (False, True)


@pytest.mark.parametrize("is_in_order", [False, True])
def test_its_page_promises_no_payment_that_will_not_come_and_denies_none_that_went(
    bank: Bank, is_in_order: bool
) -> None:
    code, pages = ordered_anew(bank), ProjectPages(bank)
    bring(bank, (-4_000, code))
    confirms(bank)
    bank.clock.forward(SHOWN_WITHIN)
    bank.imported(csv_of([Entry(bank.today(), Money.yuan(4_000), text="退汇")], Money.yuan(86_000)))
    says(bank, "2/1", what=f"{match_actions.RETURN_OF}{code}")
    if not is_in_order:
        not_paid(bank, 2, code)
    page_text = pages.read("contractor1", "/payments/1")
    assert ("还没有交给银行" in page_text, "不再交给银行" in page_text) == (False, not is_in_order)
    assert "冲回以后重新请款" in page_text
    reverses(bank, 1, "bank")
    assert "不算付给了承接单位" in pages.read("contractor1", "/payments/1")
