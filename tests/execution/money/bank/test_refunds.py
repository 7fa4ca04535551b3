"""Unused contributions are refunded through the bank like any other payment."""

from __future__ import annotations

import io
from typing import TYPE_CHECKING

import pytest

from builders.bank import Bank, Entry, csv_of, refused
from builders.money_checks import assert_records_are_sound, list_steps, take_step
from builders.page_navigation import PageNavigator
from builders.visitors import Visits
from micro_projects.community.next_steps.collector import build_area_scope, collect_steps
from micro_projects.community.people.models import PersonKey
from micro_projects.cycles import queries as cycle_queries
from micro_projects.execution.money.bank import queries
from micro_projects.execution.money.bank.accounts import actions as account_actions
from micro_projects.execution.money.bank.accounts.encryption import AccountDetails
from micro_projects.execution.money.bank.differences import queries as difference_queries
from micro_projects.execution.money.bank.models import BankLine
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.bank.orders import payment_queries
from micro_projects.execution.money.bank.statements import explain_actions, line_display, match_actions
from micro_projects.execution.money.bank.statements import queries as statement_queries
from micro_projects.execution.money.funds.pledges import actions as pledge_actions
from micro_projects.execution.money.funds.pledges import queries as pledge_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags import money_queries
from micro_projects.web.transactions import begin_write
from support import integrity_checks
from support.lookups import list_undecided_lines
from support.notifications import count_notifications
from support.people import People
from support.state_cache import cached_state
from support.task_lists import find_task_lines, list_named_steps
from support.terms import takes_office

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]
NUMBER, PHARMACY = "6222000000001234567", "莲花药店"


@pytest.fixture
@cached_state
def owing(bank: Bank) -> Bank:
    """A pharmacy gave ¥2,000 for a project of ¥18,000; its contract costs ¥16,000."""
    bank.born().registered().procuring().quoted(contractor1=16_000)
    with begin_write() as now:
        terms = pledge_actions.Terms("organisation", PHARMACY, Money.yuan(2_000), "", "莲社出资1号")
        pledge_actions.agree(bank.as_("worker1"), bank.project.subject, terms, now)
    with begin_write() as now:
        finance, amount = bank.as_("finance"), Money.yuan(2_000)
        pledge_actions.contribute(finance, bank.project.subject, 1, amount, "回单1", now)
    bank.awarded().contracted(advance=0).with_account()
    return bank


def enter_refund_account(bank: Bank, holder: str = PHARMACY, number: str = NUMBER) -> None:
    pledge = pledge_queries.by_number(bank.project.id, 1).pledge
    details = AccountDetails(number, "建设银行莲花支行", holder=holder)
    with begin_write() as now:
        account_actions.enter_refund_account(bank.as_("worker1"), bank.project.subject, pledge, details, now)


def confirm_refund_account(bank: Bank, heard: str = NUMBER) -> None:
    pledge = pledge_queries.by_number(bank.project.id, 1).pledge
    account = queries.live_accounts(pledge=pledge.id)["entered"]
    with begin_write() as now:
        account_actions.confirm_account(
            bank.as_("finance"), bank.project.subject, account, heard, pledge.document, now
        )


def test_refund_is_ordered_to_confirmed_account_and_matched(owing: Bank) -> None:
    (line,) = queries.to_order(owing.place.path)
    assert (line.payee, line.amount, line.is_ready) == (PHARMACY, Money.yuan(400), False)
    with refused("account_not_the_contributors"):
        enter_refund_account(owing, "张三")
    enter_refund_account(owing)
    with refused("heard_other_refund"):
        confirm_refund_account(owing, "6222000000001234568")
    confirm_refund_account(owing)
    finance = owing.as_("finance")
    with begin_write() as now:
        order = order_actions.make_order(finance, owing.place, [line.code], now)
    assert queries.to_order(owing.place.path) == []
    with begin_write() as now:
        (transfer,) = order_actions.take_file(finance, owing.place, order, "csv", now).transfers
        order_actions.send_order(finance, owing.place, order, now)
    assert (transfer.to.name, transfer.to.number, transfer.code) == (PHARMACY, NUMBER, line.code)

    cycle = cycle_queries.by_id(owing.cycle_id)
    assert "refund" in {movement.act for movement in difference_queries.comparison(cycle).not_in_bank}
    owing.imported(csv_of([Entry(owing.today(), Money.yuan(-400), text=line.code)], Money.yuan(9_000)))
    (refund_status,) = payment_queries.refund_bank_statuses(owing.project.id)
    assert refund_status.booked_on == owing.today()
    assert "refund" not in {movement.act for movement in difference_queries.comparison(cycle).not_in_bank}

    people, at = Visits(owing.app, owing.clock), "/c/FT-LH/bank/statements/1/1"
    people.sends("finance", f"{at}/undo", reason="对错了")
    (key,) = [movement.key for movement in match_actions.open_movements(owing.account) if movement.refund_id]
    people.sends("finance", at, what=key, reason="没有对错")
    assert count_notifications("worker1", "已由银行退还") == 1


def test_reentered_refund_account_passes_integrity_checks(owing: Bank) -> None:
    enter_refund_account(owing, number="6222000000001234568")
    enter_refund_account(owing)
    confirm_refund_account(owing)
    assert integrity_checks.findings() == []


def test_returned_refund_can_be_reordered(owing: Bank) -> None:
    """¥400 went out, came back, and go out again: the ledger knows one movement of ¥400, the bank shows three."""
    enter_refund_account(owing)
    confirm_refund_account(owing)
    finance, cycle = owing.as_("finance"), cycle_queries.by_id(owing.cycle_id)
    (line,) = queries.to_order(owing.place.path)

    def send_order() -> None:
        with begin_write() as now:
            order = order_actions.make_order(finance, owing.place, [line.code], now)
        with begin_write() as now:
            order_actions.send_order(finance, owing.place, order, now)

    def import_line(yuan: int, opening: int, serial: str, text: str = "") -> BankLine:
        entry = Entry(owing.today(), Money.yuan(yuan), text=text or line.code, serial=serial)
        came = owing.imported(csv_of([entry], Money.yuan(opening)))
        return statement_queries.lines_of(came.id)[0].line

    send_order()
    import_line(-400, 9_000, "1")
    back = import_line(400, 8_600, "2", f"退汇{line.code}")
    (description,) = line_display.prepare_lines(
        owing.place.path, list_undecided_lines(owing.account.id), clear=False
    )
    assert (description.state, description.what) == (
        "款项退回",
        f"退给出资方的款项（{line.code}）已被退回付款账户，请核对认定",
    )
    before = difference_queries.comparison(cycle)
    assert [difference.amount for difference in before.not_in_ledger] == [Money.yuan(400)]
    with begin_write() as now:
        choice = f"{match_actions.CAME_BACK}{line.code}"
        match_actions.settle(finance, owing.place, owing.account, back, choice, "回单写账号有误", now)
    compared = difference_queries.comparison(cycle)
    assert compared.not_in_ledger == []
    assert {difference.ground for difference in compared.explained} == {"sent_back"}
    send_order()
    import_line(-400, 9_000, "3")
    (refund_status,) = payment_queries.refund_bank_statuses(owing.project.id)
    assert refund_status.booked_on == owing.today()
    assert "refund" not in {difference.act for difference in difference_queries.comparison(cycle).not_in_bank}


def test_returned_refund_is_repaid_over_http(owing: Bank, client: Client) -> None:
    """¥9,000 − ¥400 + ¥400 − ¥400 = ¥8,600 in the bank; the pharmacy has its ¥400."""
    enter_refund_account(owing)
    confirm_refund_account(owing)
    (line,) = queries.to_order(owing.place.path)
    people, here = People(client).as_("finance"), "/c/FT-LH/bank"

    def upload_line(yuan: int, opening: int, serial: str) -> None:
        entry = Entry(owing.today(), Money.yuan(yuan), text=line.code, serial=serial)
        file = (io.BytesIO(csv_of([entry], Money.yuan(opening))), "statement.csv")
        assert client.post(f"{here}/statements/new", data={"file": file}).status_code == 303

    for number, opening in ((1, 9_000), (2, 9_000)):
        people.post(f"{here}/orders/new", payments=[line.code])
        assert "共1笔，合计¥400.00" in people.get(f"{here}/orders/{number}")
        people.post(f"{here}/orders/{number}/sent")
        upload_line(-400, opening, f"out{number}")
        if number == 1:
            upload_line(400, 8_600, "back")
            choice = f"{match_actions.CAME_BACK}{line.code}"
            assert choice in people.get(f"{here}/statements/2/1")
            people.post(f"{here}/statements/2/1", what=choice, reason="回单写账号有误")
    page = people.get(here)
    assert "流水均已核对" in page
    assert "¥8,600.00" in page


def test_line_with_different_amount_does_not_match_refund(owing: Bank) -> None:
    (line,) = queries.to_order(owing.place.path)
    came = owing.imported(csv_of([Entry(owing.today(), Money.yuan(-399), text=line.code)], Money.yuan(9_000)))
    (description,) = line_display.prepare_lines(
        owing.place.path, statement_queries.lines_of(came.id), clear=False
    )
    assert "账簿金额¥400.00，银行金额¥399.00" in description.what
    (refund_status,) = payment_queries.refund_bank_statuses(owing.project.id)
    assert refund_status.booked_on is None
    compared = difference_queries.comparison(cycle_queries.by_id(owing.cycle_id))
    assert [difference.amount for difference in compared.not_in_ledger] == [Money.yuan(-399)]


def test_account_rejection_reason_is_shown_to_submitter(owing: Bank, client: Client) -> None:
    enter_refund_account(owing)
    people, sources = PageNavigator(client), f"/projects/{owing.code}/sources"
    form = people.as_("finance").follow(sources, "致电核实收款账户", "核实不通过")
    message = "尾号4567的账户未通过核实报的是另一个账号"
    assert message in people.send(form, reason="报的是另一个账号").text
    assert "请按出资协议重新登记" in people.as_("worker1").get("/letters")
    assert message in people.follow(sources, "登记收款账户").text


def test_refund_account_is_requested_again_after_submitter_is_erased(owing: Bank) -> None:
    enter_refund_account(owing)
    confirm_refund_account(owing)
    with begin_write():
        db.session.get_one(PersonKey, owing.as_("worker1").id).wrapped = None
    assert [refund.is_ready for refund in queries.to_order(owing.place.path)] == [False]
    steps = list_named_steps("bank", owing.as_("officer"), "bank.enter_refund_account")
    assert [step.facts["firm"] for step in steps] == [PHARMACY]


def test_refund_return_is_accepted_for_order_not_marked_sent(owing: Bank, client: Client) -> None:
    enter_refund_account(owing)
    confirm_refund_account(owing)
    (line,) = queries.to_order(owing.place.path)
    people, here = People(client).as_("finance"), "/c/FT-LH/bank"
    people.post(f"{here}/orders/new", payments=[line.code])
    both = [Entry(owing.today(), Money.yuan(yuan), text=line.code) for yuan in (-400, 400)]
    owing.imported(csv_of(both, Money.yuan(9_000)))
    people.post(f"{here}/statements/1/2", what=f"{match_actions.CAME_BACK}{line.code}", reason="账号有误")
    assert "已提交银行" in people.get(f"{here}/orders/1")
    people.post(f"{here}/orders/new", payments=[line.code])


@pytest.mark.each_database
def test_returned_refund_raises_no_audit_flag(owing: Bank, client: Client) -> None:
    (line,) = queries.to_order(owing.place.path)
    both = [Entry(owing.today(), Money.yuan(yuan), text=line.code) for yuan in (-400, 400)]
    owing.imported(csv_of(both, Money.yuan(9_000)))
    fields = {"what": f"{match_actions.CAME_BACK}{line.code}", "reason": "账号有误"}
    People(client).as_("finance").post("/c/FT-LH/bank/statements/1/2", **fields)
    assert money_queries.load_financial_rows([owing.place.path], owing.now).lines == []


@pytest.mark.each_database
@pytest.mark.parametrize(("who", "text"), [("", "转账退汇"), (PHARMACY, "转账")])
def test_explanation_rule_skips_returned_refund_without_code(owing: Bank, who: str, text: str) -> None:
    (line,) = queries.to_order(owing.place.path)
    today, sum_ = owing.today(), Money.yuan(400)
    owing.imported(csv_of([Entry(today, Money.yuan(7), "租户", text="转账")], Money.yuan(8_993)))
    with begin_write() as now:
        explain_actions.save_rule(
            owing.as_("finance"), owing.place, ["1-1"], ("", "转账"), "other_money", "房租", now
        )
    entries = [
        Entry(today, -sum_, text=line.code),
        Entry(today, sum_, who, text=text),
        Entry(today, sum_, "租户", text="转账"),
    ]
    owing.imported(csv_of(entries, Money.yuan(9_000)))
    assert [row.line.number for row in list_undecided_lines(owing.account.id)] == [2]


def test_account_submitter_cannot_confirm_it(owing: Bank) -> None:
    enter_refund_account(owing)
    takes_office(owing.founded, "worker1", "finance", "FT")
    lines = [
        find_task_lines(owing.as_(login), owing.now, f"核实{PHARMACY}") for login in ("worker1", "finance")
    ]
    assert [[task["waits"] for task in tasks] for tasks in lines] == [[], [False]]


def test_administrator_cannot_confirm_refund_account(owing: Bank) -> None:
    enter_refund_account(owing)
    takes_office(owing.founded, "finance", "admin", "FT")
    (step,) = (
        step
        for step in collect_steps(build_area_scope("", owing.now), ["bank"])
        if step.facts.get("firm") == PHARMACY
    )
    assert (step.name, step.is_stuck(owing.now)) == ("bank.check_account", True)


@pytest.mark.each_database
def test_refund_without_banking_is_recorded_once_and_never_ordered(owing, tmp_path):
    with begin_write():
        owing.place.unused_features = "bank"
    visits, step, year = Visits(owing.app, owing.clock), "refund.record_sending", "/c/FT-LH/2026/batches"
    assert "尚未支付的退款 ¥400.00" in visits.sees("", year)
    assert list_steps(owing, "finance", ".") == [step]
    assert "退款入账当天" in take_step(owing, "finance", step, 422, sent_via="cash", sent_on="2026-01-01")
    assert "退款¥400.00已于" in take_step(owing, "finance", step, sent_via="wechat")
    visits.sees("finance", f"/projects/{owing.code}/sources/1/sent", 409)
    assert "尚未支付的退款" not in visits.sees("", year)
    assert list_steps(owing, "finance", ".") == queries.to_order(owing.place.path) == []
    assert_records_are_sound(owing, tmp_path)
