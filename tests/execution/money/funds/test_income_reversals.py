"""Wrongly recorded income is never edited: two people reverse it with a public counter-entry."""

from __future__ import annotations

import json
from datetime import timedelta
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from execution.money.bank import test_refunds
from execution.money.funds.test_pledges import record_contribution, record_pledge
from execution.money.funds.test_top_up import DOCUMENT, confirm, pool, record_top_up
from execution.on_screen.payments.test_returned_advance import (
    assert_bundle_verifies,
    end_contract_after_advance,
    findings,
    get_library_cost,
    reverse_payment,
    settle_next_contract,
)

from builders.bank import Bank, Entry, csv_of
from builders.project_pages import ProjectPages
from builders.visitors import Visits
from micro_projects.disclosure.log.models import Log, LogEntry
from micro_projects.disclosure.open_data import export
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.execution.money.bank import queries as bank_queries
from micro_projects.execution.money.bank.differences.queries import comparison
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.bank.statements import explain_queries, match_actions
from micro_projects.execution.money.bank.statements import queries as statement_queries
from micro_projects.execution.money.bank.vouchers import queries as voucher_queries
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.income_reversals import queries
from micro_projects.execution.money.funds.statement import closing_queries
from micro_projects.execution.money.funds.statement.calculation import Statement, add_up
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.audits.flags import money_queries
from micro_projects.web.transactions import begin_write
from support import published_schemas as schemas
from support.one_migration import downgrade_alone

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock

pytestmark = [pytest.mark.founded, pytest.mark.integration]
MONEY, WHY = "/c/FT-LH/2026/money", "多打了一个零"


@pytest.fixture
def bank(inside: Flask, clock: ManualClock, founded: Founded) -> Bank:
    builder = Bank(inside, clock, founded)
    builder.begin()
    builder.oversee()
    return builder


def get_latest_income_number(bank: Bank) -> int:
    db.session.rollback()
    return queries.of_cycle(bank.cycle_id)[-1].first.posting.number


def submit_reversal_step(bank: Bank, who: str, step: str, status: int = 200) -> str:
    """On the newest entry."""
    typed = {} if step == "confirm" else {"reason": WHY}
    return (
        Visits(bank.app, bank.clock)
        .presses(who, f"{MONEY}/strikes/{get_latest_income_number(bank)}/{step}", step, status, **typed)
        .text
    )


def read(bank: Bank, who: str, path: str) -> str:
    return Visits(bank.app, bank.clock).opens(who, path).text


def reverse_latest_income(bank: Bank, second: str = "officer") -> None:
    submit_reversal_step(bank, "finance", "new")
    assert "已冲销" in submit_reversal_step(bank, second, "confirm")
    db.session.rollback()


def statement(bank: Bank) -> Statement:
    return add_up(closing_queries.flow_totals(bank.cycle_id))


def list_movements_not_in_bank(bank: Bank) -> list[tuple[str, Money]]:
    return [(movement.act, movement.amount) for movement in comparison(bank.cycle).not_in_bank]


def open_data(bank: Bank) -> dict[str, Any]:
    files = export.files_of_project(bank.code)
    assert schemas.faults("release-package-schema.json", json.loads(files["ocds-releases.json"])) == []
    (record,) = json.loads(files["ocds-records.json"])["records"]
    return {**json.loads(files["projects.json"])["rows"][0], **record["compiledRelease"]}


@pytest.mark.each_database
def test_mistyped_contribution_can_be_reversed_and_reentered(bank: Bank, tmp_path: Path) -> None:
    bank.born().registered().procuring().quoted(contractor1=16_000)
    record_contribution(bank, record_pledge(bank, 20_000), 20_000)
    bank.pass_days(35)
    submit_reversal_step(bank, "finance", "new")
    assert "提出冲销" in read(bank, "officer", "/letters")
    assert "须由另一人确认" in submit_reversal_step(bank, "finance", "confirm", 409)
    assert WHY in submit_reversal_step(bank, "officer", "confirm")
    assert "已经冲销" in submit_reversal_step(bank, "finance", "new", 409)
    assert "已冲销" in read(bank, "", f"{MONEY}/strikes?project={bank.code}")
    assert bank_queries.to_order(bank.place.path) == []
    assert [act for act, _ in list_movements_not_in_bank(bank)] == ["open"]

    record_contribution(bank, 1, 2_000)
    bank.awarded().contracted()
    assert [refund.amount for refund in bank_queries.to_order(bank.place.path)] == [Money.yuan(400)]
    totals = statement(bank)
    assert (totals.came_in()[1:], totals.given_back()) == ([("contribute", "contributed", 200_000)], 40_000)
    assert [(project.others, project.back) for project in totals.projects] == [(200_000, 400_000)]
    assert "¥20,000.00" not in read(bank, "", f"/projects/{bank.code}/account")
    exported = open_data(bank)
    assert (exported["contributed_cny"], exported["planning"]["budget"]["amount"]["amount"]) == (
        "2000.00",
        20_000,
    )
    assert findings() == []
    assert_bundle_verifies(bank, tmp_path)


def test_downgrade_is_refused_once_income_was_reversed(bank: Bank) -> None:
    record_contribution(bank.born(), record_pledge(bank, 500), 500)
    reverse_latest_income(bank)
    with pytest.raises(ValueError, match="was struck"):
        downgrade_alone("0042")
    assert "已冲销" in read(bank, "", f"{MONEY}/strikes")


def test_pledge_with_reversed_contribution_can_be_cancelled_or_paid_again(bank: Bank) -> None:
    bank.born()
    first, second = record_pledge(bank, 500), record_pledge(bank, 500, "莲花商会")
    for number in (first, second):
        record_contribution(bank, number, 500)
        reverse_latest_income(bank)
    record_contribution(bank, second, 500)
    assert "已撤销" in ProjectPages(bank).press("worker1", f"/sources/{first}/end", reason="记到别人名下了")
    assert funds_queries.balance(bank.project.id, "contributed") == Money.yuan(-500)


def test_pending_income_reversal_blocks_signing_and_signing_blocks_reversal(bank: Bank) -> None:
    bank.born().registered().procuring().quoted().awarded()
    record_contribution(bank, record_pledge(bank, 500), 500)
    submit_reversal_step(bank, "finance", "new")
    with pytest.raises(Refused, match="strike_open"):
        bank.contracted()
    assert "不予冲销的理由" in submit_reversal_step(bank, "officer", "decline")
    bank.contracted()
    page = read(bank, "finance", f"{MONEY}/strikes/{get_latest_income_number(bank)}")
    assert ("已用于签订合同" in page, "登记有误，提出冲销" in page) == (True, False)
    submit_reversal_step(bank, "finance", "new", 409)


@pytest.mark.parametrize("how", ["paid_in", "cheaper", "ended"])
def test_awarded_project_can_continue_or_end_after_contribution_reversal(
    bank: Bank, how: str, tmp_path: Path
) -> None:
    """¥18,000 are public money."""
    pages = ProjectPages(bank)
    bank.born().registered()
    record_contribution(bank, record_pledge(bank, 2_000), 2_000)
    bank.procuring().quoted(contractor1=20_000).awarded()
    reverse_latest_income(bank)
    assert "签订合同" in pages.read("officer", "/contract")
    with pytest.raises(Refused, match="over_approved"):
        bank.contracted(amount=20_000)
    if how == "paid_in":
        record_contribution(bank, record_pledge(bank, 2_000, "莲花商会"), 2_000)
        bank.contracted(amount=20_000)
    elif how == "cheaper":
        bank.contracted(amount=18_000)
    else:
        bank.terminating()
        assert "¥18,000已全部退回" in pages.press("officer", "/terminate")
    db.session.rollback()
    assert bank.project.state == ("terminated" if how == "ended" else "contracted")
    assert (bank_queries.to_order(bank.place.path), findings()) == ([], [])
    assert_bundle_verifies(bank, tmp_path)


def test_income_matched_to_bank_line_cannot_be_reversed(bank: Bank) -> None:
    bank.born().with_account()
    record_contribution(bank, record_pledge(bank, 500), 500)
    submit_reversal_step(bank, "finance", "new")
    bank.imported(csv_of([Entry(bank.today(), Money.yuan(500), "莲花药店")], Money.yuan(9_000)))
    with begin_write() as now:
        (row,) = statement_queries.undecided_of([bank.account.id])
        key = f"{bank.cycle.code}:{queries.of_cycle(bank.cycle_id)[0].first.posting.number}"
        match_actions.settle(bank.as_("finance"), bank.place, bank.account, row.line, key, "出资", now)
    assert "该款项有对应的银行流水" in submit_reversal_step(bank, "officer", "confirm", 409)


@pytest.mark.each_database
@pytest.mark.parametrize("how", ["replaced", "terminated"])
def test_reversing_repayment_makes_advance_owed_again(bank: Bank, how: str, tmp_path: Path) -> None:
    """The firm owes ¥2,800, of which a tenth is a pharmacy's."""
    pages = ProjectPages(bank)
    bank.born().registered()
    record_contribution(bank, record_pledge(bank, 2_000), 2_000)
    bank.procuring().quoted(contractor1=16_000).awarded().contracted().executing()
    bank.paid("advance", 4_000).sent_by_hand().verified(1).paid("milestone", 3_000, 1)
    if how == "replaced":
        bank.replaced()
    else:
        bank.terminating()
        pages.press("officer", "/terminate")

    def snapshot_books() -> list[Any]:
        db.session.rollback()
        totals, waits = (
            statement(bank),
            [(wait.what, wait.due_at) for wait in project_queries.list_open_tasks(bank.project.id)],
        )
        ordered = [line.amount for line in bank_queries.to_order(bank.place.path)]
        sums = [
            totals.balances,
            totals.projects,
            totals.came_in(),
            totals.given_back(),
            open_data(bank)["paid_cny"],
        ]
        return [*sums, waits, ordered, list_movements_not_in_bank(bank)]

    before, since = snapshot_books(), bank.now
    pages.press("finance", "/reclaim")
    bank.clock.forward(timedelta(hours=1))
    reverse_latest_income(bank)
    assert snapshot_books() == before
    assert "仍须退回" in pages.letters("contractor1")
    bank.pass_days(1)
    pages.press("finance", "/reclaim")
    bank.pass_days(1)
    booked = [
        voucher.paid
        for voucher in voucher_queries.paid(bank.place.path, since, bank.now)
        if "收回" in voucher.text
    ]
    assert booked == [Money.yuan(yuan) for yuan in (-2_800, 2_800, -2_800)]
    assert open_data(bank)["paid_cny"] == "4110.00"
    assert findings() == []
    assert_bundle_verifies(bank, tmp_path)


def test_repayment_cannot_be_reversed_while_contributor_share_is_ordered(bank: Bank) -> None:
    bank.born().registered()
    record_contribution(bank, record_pledge(bank, 2_000), 2_000)
    bank.procuring().quoted(contractor1=16_000).awarded().contracted().executing()
    bank.paid("advance", 4_000).replaced().with_account().terminating()
    ProjectPages(bank).press("officer", "/terminate")
    bank.sent_by_hand()
    ProjectPages(bank).press("finance", "/reclaim")
    test_refunds.enter_refund_account(bank)
    test_refunds.confirm_refund_account(bank)
    with begin_write() as now:
        share = bank_queries.to_order(bank.place.path)[-1]
        order_actions.make_order(bank.as_("finance"), bank.place, [share.code], now)
    assert "已列入付款单" in submit_reversal_step(bank, "finance", "new", 409)


def test_reversing_repayment_after_settlement_keeps_project_cost(bank: Bank, tmp_path: Path) -> None:
    pages = ProjectPages(bank)
    end_contract_after_advance(bank, pages, "replaced", 4_000)
    bank.sent_by_hand()
    pages.press("finance", "/reclaim")
    pages.next_firm("contractor1", 9_000)
    settle_next_contract(bank)
    before = get_library_cost(bank)
    reverse_latest_income(bank)
    assert (get_library_cost(bank), "reclaim" in pages.waits(), findings()) == (before, True, [])
    assert_bundle_verifies(bank, tmp_path)


def test_final_account_verifies_after_income_reversals(bank: Bank, tmp_path: Path) -> None:
    pages = ProjectPages(bank)
    bank.born().registered()
    record_contribution(bank, record_pledge(bank, 5_000), 5_000)
    reverse_latest_income(bank)
    record_contribution(bank, 1, 2_000)
    bank.procuring().quoted(contractor1=16_000).awarded().contracted().executing()
    bank.paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1).replaced()
    bank.sent_by_hand()
    pages.press("finance", "/reclaim")
    reverse_latest_income(bank)
    pages.next_firm("contractor1", 9_000)
    settle_next_contract(bank)
    pages.press("finance", "/reclaim")
    assert (get_library_cost(bank), open_data(bank)["paid_cny"], findings()) == (
        Money.yuan(13_200),
        "12840.00",
        [],
    )
    assert_bundle_verifies(bank, tmp_path)


@pytest.mark.parametrize("late", [True, False])
def test_only_income_recorded_after_year_end_is_reversible_in_closed_year(
    bank: Bank, late: bool, tmp_path: Path
) -> None:
    pages = ProjectPages(bank)
    end_contract_after_advance(bank, pages, "terminated", 4_000)
    pages.press("finance", "/payments/1/sent", sent_via="transfer")
    if not late:
        pages.press("finance", "/reclaim")
    for _ in range(3):
        bank.pass_days(150)
    assert bank.cycle.state == "ended"
    if not late:
        assert "年度决算" in submit_reversal_step(bank, "finance", "new", 409)
        return
    before = statement(bank).balances
    pages.press("finance", "/reclaim")
    reverse_latest_income(bank)
    assert (statement(bank).balances, findings()) == (before, [])
    assert_bundle_verifies(bank, tmp_path)


def test_top_up_reversal_requires_finance_and_district(bank: Bank, tmp_path: Path) -> None:
    before = pool(bank)
    confirm(bank, record_top_up(bank))
    submit_reversal_step(bank, "finance", "new")
    assert "区专员确认" in submit_reversal_step(bank, "officer", "confirm", 409)
    submit_reversal_step(bank, "district", "confirm")
    assert (pool(bank), [income[0] for income in statement(bank).came_in()]) == (before, ["open"])
    assert DOCUMENT not in read(bank, "", MONEY)
    assert "已冲销" in read(bank, "", f"{MONEY}/top-ups/1")
    confirm(bank, record_top_up(bank, document=f"{DOCUMENT}（更正）"))
    assert findings() == []
    assert_bundle_verifies(bank, tmp_path)


@pytest.mark.each_database
def test_credit_equal_to_reversed_income_warns_even_when_explained(bank: Bank) -> None:
    bank.born().with_account()
    record_contribution(bank, record_pledge(bank, 500), 500)
    reverse_latest_income(bank)
    lines = [Entry(bank.today(), Money.yuan(yuan), "某人") for yuan in (500, 70)]
    bank.imported(csv_of(lines, Money.yuan(9_000)))
    assert [row.line.amount for row in explain_queries.list_unrelated_lines(bank.place)] == [Money.yuan(70)]

    def read_warnings_after(choice: str) -> list[bool]:
        with begin_write() as now:
            rows = statement_queries.undecided_of([bank.account.id])
            (line,) = (row.line for row in rows if row.line.amount == Money.yuan(500))
            match_actions.settle(bank.as_("finance"), bank.place, bank.account, line, choice, "看过回单", now)
        pages = (f"{MONEY}/strikes", f"{MONEY}/strikes/{number}")
        found = ["但银行有同额进账" in read(bank, "", page) for page in pages]
        with begin_write() as now:
            match_actions.undo_match(bank.as_("finance"), bank.place, line, "再看看", now)
        return found

    number = get_latest_income_number(bank)
    assert read_warnings_after("other_money") == [True, True]
    record_contribution(bank, 1, 500)
    assert read_warnings_after(f"{bank.cycle.code}:{get_latest_income_number(bank)}") == [False, False]


@pytest.mark.each_database
def test_credit_equal_to_reversed_income_stays_difference_and_audit_flag(bank: Bank) -> None:
    bank.born().with_account()
    pledge = record_pledge(bank, 500)
    for _twice in range(2):
        record_contribution(bank, pledge, 500)
        reverse_latest_income(bank)
    days = (bank.today(), bank.today() + timedelta(days=61))
    bank.pass_days(62)
    bank.imported(csv_of([Entry(day, Money.yuan(500), "某人") for day in days], Money.yuan(9_000)))
    with begin_write() as now:
        by = bank.as_("finance")
        for row in statement_queries.undecided_of([bank.account.id]):
            match_actions.settle(by, bank.place, bank.account, row.line, "other_money", "别的事", now)
    bank.confirm_explanations()
    compared = comparison(bank.cycle, bank.now)
    assert [line.on for line in compared.explained] == [days[1]]
    assert [line.on for line in compared.not_in_ledger] == [days[0]]
    assert "与已冲销的记录金额相同" in read(bank, "", "/c/FT-LH/2026/bank")
    assert [
        line.booked_on for line in money_queries.load_financial_rows([bank.place.path], bank.now).lines
    ] == [days[0]]


@pytest.mark.each_database
def test_reversal_reason_redacted_in_log_is_hidden_on_its_page(bank: Bank) -> None:
    bank.paid_advance()
    reverse_payment(ProjectPages(bank), 1)
    confirm(bank, record_top_up(bank))
    reverse_latest_income(bank, "district")
    for kind, page, why in (
        ("money.reverse", f"/projects/{bank.code}/payments/1", "户名不符"),
        ("money.strike", f"{MONEY}/strikes/{get_latest_income_number(bank)}", WHY),
    ):
        assert why in read(bank, "", page)
        with begin_write() as now:
            entry = db.session.query(LogEntry).filter_by(kind=kind).one()
            log = db.session.get_one(Log, entry.log_id)
            row = redaction_actions.request(
                bank.as_("officer"), entry, log, ["said-1"], "personal", "第四十七条", now
            )
            redaction_actions.confirm(bank.as_("district"), row, log, now)
        shown = read(bank, "", page)
        assert (why in shown, "已遮盖" in shown) == (False, True)
