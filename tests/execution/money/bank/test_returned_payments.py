"""A returned payment (退汇) is never matched by guessing, since reversing the wrong one pays twice."""

from __future__ import annotations

import re

import pytest
from sqlalchemy import event

from builders.bank import NUMBERS, Bank, Entry, csv_of, name
from builders.project_pages import ProjectPages
from builders.projects import credit
from builders.visitors import Visits
from builders.warranty import start_third_party_repair
from micro_projects.execution.on_screen.payments import reversal_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support.notifications import count_notifications

pytestmark = [pytest.mark.founded, pytest.mark.integration]
OPENING, ADVANCE = Money.yuan(90_000), Money.yuan(4_000)


@pytest.mark.parametrize("words", ["退汇 户名不符", "退汇 {code}-P1"])
def test_earlier_return_is_not_attributed_to_replacement_payment(bank: Bank, words: str) -> None:
    """Finance saw it in online banking; the month's statement comes when all is done."""
    bank.paid_advance().taken_back().paid("advance", 4_000)
    first, second = (Entry(bank.today(), -ADVANCE, text=f"{bank.code}-P{n}") for n in (1, 2))
    back = Entry(bank.today(), ADVANCE, name(1), NUMBERS[1], words.format(code=bank.code))
    bank.imported(csv_of([first, back, second], OPENING))
    pages = ProjectPages(bank)
    assert "确认收到¥4,000.00" in pages.read("contractor1", "/payments/2")
    assert "第2号付款申请的¥4,000.00已退回" not in pages.letters("contractor1")
    assert "流水均已核对" in Visits(bank.app, bank.clock).sees("finance", "/c/FT-LH/bank")


@pytest.mark.parametrize(("cause", "who"), [("bank", "银行"), ("mistake", "收款单位")])
def test_page_names_who_returned_payment_only_after_reversal(bank: Bank, cause, who) -> None:
    out = Entry(bank.paid_advance().today(), -ADVANCE, text=f"{bank.code}-P1")
    bank.imported(csv_of([out, Entry(bank.today(), ADVANCE, name(1), NUMBERS[1], "退款")], OPENING))
    pages = ProjectPages(bank)

    def read_returner() -> list[str]:
        return re.findall(
            r"(银行或收款单位|银行|收款单位)已于2026年[^退]*退回该款项", pages.read("", "/payments/1")
        )

    assert read_returner() == ["银行或收款单位"]
    assert "已退回付款账户" in pages.letters("contractor1")
    statement = Visits(bank.app, bank.clock).sees("finance", "/c/FT-LH/bank/statements/1")
    assert not re.search("银行退[回汇]", statement + pages.letters("contractor1"))
    with begin_write() as now:
        payment = project_queries.payment(bank.project.id, 1)
        reversal_actions.propose_reversal(bank.as_("finance"), bank.project, payment, cause, "已查明。", now)
    with begin_write() as now:
        reversal_actions.confirm_reversal(bank.as_("officer"), bank.project, payment, now)
    assert read_returner() == [who]


def test_advance_repaid_by_replaced_contractor_is_not_a_bank_return(bank: Bank) -> None:
    bank.paid_advance().replaced()
    out = Entry(bank.today(), -ADVANCE, text=f"{bank.code}-P1")
    bank.imported(csv_of([out, Entry(bank.today(), ADVANCE, name(1), NUMBERS[1], "退回预付款")], OPENING))
    pages = ProjectPages(bank)
    assert "退回该款项" not in pages.read("", "/payments/1")
    assert "已退回付款账户" not in pages.letters("contractor1")


@pytest.mark.each_database
def test_line_explained_as_other_money_is_not_a_return(bank: Bank) -> None:
    out = Entry(bank.paid_advance().today(), -ADVANCE, text=f"{bank.code}-P1")
    back = Entry(bank.today(), ADVANCE, name(1), NUMBERS[1], "退回押金")
    bank.imported(csv_of([out, back, Entry(bank.today(), Money(-500), text="手续费")], OPENING))
    pages = ProjectPages(bank)
    assert "退回该款项" in pages.read("", "/payments/1")
    fields = {"what": "other_money", "reason": "是办公室装修的押金"}
    Visits(bank.app, bank.clock).sends("finance", "/c/FT-LH/bank/statements/1/2", **fields)
    bank.confirm_explanations()
    assert "确认收到¥4,000.00" in pages.read("contractor1", "/payments/1")


@pytest.mark.each_database
def test_repair_contractor_lines_are_matched_by_name(bank: Bank) -> None:
    pages, repair_cost = ProjectPages(bank), Money.yuan(100)
    start_third_party_repair(pages)
    what = re.findall(r'value="(mending:[0-9]+)"', pages.opens("contractor2", "/payments/new").html)[0]
    pages.press("contractor2", "/payments/new", what=what, amount="100", issuer=credit(2), number="X2")
    people = Visits(bank.app, bank.clock)
    for who, step in (("worker1", "verify"), ("finance", "release")):
        people.sends(who, f"/projects/{bank.code}/payments/4/{step}")
    out, back = (
        Entry(bank.today(), -repair_cost, name(2)),
        Entry(bank.today(), repair_cost, name(2), text="退汇"),
    )
    bank.with_account().imported(csv_of([out, back], OPENING))
    assert "已匹配" in people.sees("finance", "/c/FT-LH/bank/statements/1")
    assert "退回该款项" in pages.read("", "/payments/4")


def test_return_does_not_reload_open_movements(bank: Bank) -> None:
    back = Entry(bank.paid_advance().today(), ADVANCE, name(1), NUMBERS[1], "退汇")
    statements: list[str] = []

    def note(_connection: object, _cursor: object, statement: str, *_rest: object) -> None:
        statements.append(statement)

    event.listen(db.engine, "before_cursor_execute", note)
    try:
        bank.imported(csv_of([back], OPENING))
    finally:
        event.remove(db.engine, "before_cursor_execute", note)
    assert len([sql for sql in statements if "pledge_move" in sql and "posting.amount IN" not in sql]) == 2


def test_return_notification_states_net_amount(bank: Bank) -> None:
    bank.paid_advance().verified(1).paid("milestone", 3_000, 1).taken_back(2)
    assert "第2号付款¥2,910.00被银行退回" in ProjectPages(bank).letters("contractor1")


@pytest.mark.each_database
def test_no_receipt_request_for_payment_returned_in_same_statement(bank: Bank) -> None:
    out = Entry(bank.paid_advance().today(), -ADVANCE, text=f"{bank.code}-P1")
    bank.imported(csv_of([out, Entry(bank.today(), ADVANCE, text=f"退汇 {bank.code}-P1")], OPENING))
    notifications = ProjectPages(bank).letters("contractor1")
    assert "已退回付款账户" in notifications
    assert "确认收款" not in notifications


def test_no_receipt_request_for_reversed_payment(bank: Bank) -> None:
    out = Entry(bank.paid_advance().taken_back().today(), -ADVANCE, text=f"{bank.code}-P1")
    bank.imported(csv_of([out], OPENING))
    assert "确认收款" not in ProjectPages(bank).letters("contractor1")


@pytest.mark.parametrize("is_confirmed", [False, True])
def test_rematching_does_not_repeat_receipt_request(bank: Bank, is_confirmed: bool) -> None:
    out = Entry(bank.paid_advance().today(), -ADVANCE, text=f"{bank.code}-P1")
    bank.imported(csv_of([out], OPENING))
    people, line = Visits(bank.app, bank.clock), "/c/FT-LH/bank/statements/1/1"
    if is_confirmed:
        people.sends("contractor1", f"/projects/{bank.code}/payments/1/received")
    people.sends("finance", f"{line}/undo", reason="对错了")
    (key,) = re.findall(r'value="([^"]+:[0-9]+)"', people.opens("finance", line).html)
    people.sends("finance", line, what=key, reason="没有对错")
    assert count_notifications("contractor1", "确认收款") == 1


def test_receipt_above_reclaimed_amount_is_treated_as_return(bank: Bank) -> None:
    bank.paid_advance().verified(1).replaced()
    out = Entry(bank.today(), -ADVANCE, text=f"{bank.code}-P1")
    bank.imported(csv_of([out, Entry(bank.today(), ADVANCE, name(1), NUMBERS[1], "退汇")], OPENING))
    assert "退回该款项" in ProjectPages(bank).read("", "/payments/1")
