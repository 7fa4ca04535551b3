"""Inaction, pauses and old invoices cannot block payments, settlement or closing the year.

The contract is ¥16,000, with an advance of ¥4,000 and milestones of ¥3,000 (30%) and ¥7,000.
"""

from __future__ import annotations

import io
import json
import re
from datetime import timedelta
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from sqlalchemy import select

from builders.batches import close_year
from builders.project_pages import ProjectPages
from builders.projects import Works, credit
from micro_projects.community.inbox.models import Notification
from micro_projects.execution import integrity
from micro_projects.execution.contractors.performance_records import records
from micro_projects.execution.money.funds import integrity as funds_integrity
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.contracts import pause_actions
from micro_projects.execution.on_screen.milestones import actions as milestone_actions
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.payments import reversal_actions
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.on_screen.procurement.pages import describe_track_record
from micro_projects.execution.project import hook_queries, queries
from micro_projects.execution.project.termination import replacement_actions, termination_actions
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import run
from micro_projects.web.transactions import begin_write
from support.people import People
from support.state_cache import cached_state
from support.task_lists import list_project_tasks

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def get_project_balances(works: Works) -> dict[str, int]:
    """In yuan."""
    balances = funds_queries.balances(works.project.id)
    return {kind: balances.get(kind, Money(0)).fen // 100 for kind in ("contracted", "retention", "paid")}


def read_notifications(works: Works, login: str) -> str:
    """The letters somebody got, one after the other."""
    person = works.as_(login).id
    rows = db.session.scalars(
        select(Notification).where(Notification.person_id == person).order_by(Notification.id)
    )
    return "\n".join(f"{row.msgid} {row.facts}" for row in rows)


def days_until_due(works: Works, what: str) -> float:
    """How many days are left for it."""
    due = next(wait.due_at for wait in queries.list_open_tasks(works.project.id) if wait.what == what)
    assert due is not None
    return (due - works.now) / timedelta(days=1)


def pay_over_http(people: People, works: Works, login: str, which: int, **asked: str) -> None:
    """A firm asks, two others check and release."""
    base = f"/projects/{works.code}/payments"
    people.as_(login).post(f"{base}/new", issuer=credit(int(login[-1])), **asked)
    people.as_("worker1").post(f"{base}/{which}/verify")
    people.as_("finance").post(f"{base}/{which}/release")


# -- the retention ----------------------------------------------------------------------------------------


def test_retention_can_be_claimed_with_original_invoices(works: Works, client: Client) -> None:
    works.born().registered().to_the_end()
    assert get_project_balances(works) == {"contracted": 0, "retention": 300, "paid": 13_700}
    works.pass_days(400)
    assert "质保期已满" in read_notifications(works, "contractor1")
    people, new = People(client), f"/projects/{works.code}/payments/new"
    first, second = f"{works.code}-MILESTONE1", f"{works.code}-MILESTONE2"
    page = people.as_("contractor1").get(new)
    assert f"质保金已含在发票{first}、{second}" in page
    ask = {"what": "retention", "issuer": credit(1), "amount": "100"}
    people.post(new, **ask, number="")
    people.post(new, **ask, number=second.lower())
    payment = queries.payment(works.project.id, 5)
    assert (payment.invoice_number, payment.used_before) == (f"{first},{second}", True)
    with pytest.raises(Refused, match="not_payable"):
        works.requested("retention", 101)
    assert "质保金从这些发票的款项中暂扣" in people.get(f"/projects/{works.code}/payments/4")
    for number in (4, 5):
        people.as_("worker1").post(f"/projects/{works.code}/payments/{number}/verify")
        people.as_("finance").post(f"/projects/{works.code}/payments/{number}/release")
    works.paid("retention", 100, invoice="NEW-1")  # whoever wrote one for it uses that
    assert get_project_balances(works) == {"contracted": 0, "retention": 0, "paid": 14_000}
    assert list(integrity.plans()) == []


# -- who never asks ---------------------------------------------------------------------------------------


@cached_state
def replace_unpaid_contractor(works: Works, days: int = 14) -> Works:
    """Firm 2 did the first part, asked for nothing and was replaced.

    Owed to it: ¥3,000 for the part, and 30 % of the advance, ¥1,200; ¥11,800 are left.
    """
    works.born().registered().procuring().quoted(contractor2=16_000).awarded("contractor2")
    works.contracted().executing()
    with begin_write() as now:
        first = queries.milestone(works.project.id, 1)
        milestone_actions.deliver(works.as_("contractor2"), works.project, first, "已完成", now)
    works.inspected(1)
    with begin_write() as now:
        first = queries.milestone(works.project.id, 1)
        milestone_actions.verify(works.as_("worker1"), works.project, first, True, "", now)
    with begin_write() as now:
        why = ("停工四十天", "nobody", now)
        replacement_actions.propose_replacement(works.as_("officer"), works.project, *why)
    works.pass_days(days)
    with begin_write() as now:
        replacement_actions.replace(works.as_("finance"), works.project, now)
    return works


@cached_state
def start_replacement_contract(works: Works) -> Works:
    """Firm 1 does the rest for ¥11,800."""
    replace_unpaid_contractor(works)
    with begin_write() as now:
        rest = ("余下工作", now + timedelta(days=1), now)
        procurement_actions.reinvite(works.as_("officer"), works.project, *rest)
    works.quoted(contractor1=11_800).awarded().contracted(amount=11_800, advance=1_800).executing()
    return works


@cached_state
def settle_replacement_contract(works: Works) -> Works:
    """Firm 1 was paid all of it, and its account is settled; firm 2 still said nothing."""
    start_replacement_contract(works).paid("advance", 1_800).verified(1, 2).paid(
        "milestone", 3_000, 1
    ).pass_days(3)
    return works.accepted().paid("milestone", 7_000, 2).settled()


@pytest.mark.each_database
def test_replaced_contractors_unclaimed_pay_does_not_block_settlement(works: Works, client: Client) -> None:
    settle_replacement_contract(works)
    assert works.project.state == "settled"
    assert get_project_balances(works) == {"contracted": 4_200, "retention": 300, "paid": 11_500}
    notifications = read_notifications(works, "contractor2")
    assert "已更换承接单位" in notifications
    assert "申请期限已过，但款项仍予保留" in notifications
    settlement = queries.settlement(works.project.id)
    assert settlement is not None
    assert (settlement.owed, settlement.remainder) == (Money.yuan(4_200), Money(0))
    people, base = People(client), f"/projects/{works.code}"
    page = people.get(f"{base}/account")
    assert (
        "决算时已拨付¥11,500.00，暂扣质保金¥300.00，另为承接单位保留尚未申请付款的¥4,200.00。"
        "结余¥2,000.00已退回。" in "".join(page.split())  # ¥18,000 approved, ¥16,000 first contracted
    )
    assert read_account_amount(page, "应付原承接单位青禾2号工程有限公司（按已核实工作量）") == "¥4,200.00"
    assert read_account_amount(page, "应付各承接单位合计") == "¥16,000.00"
    assert read_account_amount(page, "已付各承接单位合计（含暂扣的质保金）") == "¥11,800.00"
    assert read_account_amount(page, "已核实未支付") == "¥4,200.00"
    assert "就已核实的工作申请付款" in people.as_("contractor2").get("/desk")
    pay_over_http(people, works, "contractor2", 4, what="milestone:1", amount="3000", number="B-1")
    refused = people.as_("contractor2").post(
        f"{base}/payments/new", 422, what="advance", issuer=credit(2), amount="1200.01", number="B-2"
    )
    assert "尚可申请¥1,200.00" in refused
    pay_over_http(people, works, "contractor2", 5, what="advance", amount="1200", number="B-2")
    assert get_project_balances(works) == {"contracted": 0, "retention": 390, "paid": 15_610}
    assert "就已核实的工作申请付款" not in people.as_("contractor2").get("/desk")
    assert funds_queries.reconcile() == []


def test_bundle_verifies_with_unclaimed_pay_and_released_retention(works: Works, tmp_path: Path) -> None:
    """With money left open for one firm, and a retention of ¥300 claimed by invoices that were used before."""
    settle_replacement_contract(works).pass_days(400)
    with begin_write() as now:
        invoice = (credit(1), "")
        contractor, amount = works.as_("contractor1"), Money.yuan(300)
        payment_actions.request_payment(contractor, works.project, "retention", None, amount, invoice, now)
    for login, action in (
        ("worker1", payment_actions.verify_payment),
        ("finance", payment_actions.release_payment),
    ):
        with begin_write() as now:
            action(works.as_(login), works.project, queries.payment(works.project.id, 4), now)
    works.pass_days(1)
    assert [found for check in (*integrity.CHECKS, *funds_integrity.CHECKS) for found in check()] == []
    year, output = tmp_path / "year.zip", io.StringIO()
    year.write_bytes(b"".join(bundle.make("FT-LH/2026")))
    assert run([str(year), "--json", "--lang", "en"], output, io.StringIO()) == 3
    assert json.loads(output.getvalue())["findings"] == []


def read_account_amount(page: str, label: str) -> str:
    """What stands beside a line of the account."""
    found = re.search(rf">{label}</th>\s*<td[^>]*>([^<]+)<", page)
    assert found, label
    return found[1].strip()


def test_amount_owed_to_replaced_contractor_is_not_shown_as_surplus(works: Works, client: Client) -> None:
    """¥18,000 resolved, ¥16,000 signed: ¥2,000 went back then. Nothing more will."""
    page = People(client).get(f"/projects/{start_replacement_contract(works).code}/account")
    assert "应付各承接单位共¥16,000.00，拨付和暂扣合计¥0.00，尚有¥16,000.00未付" in page
    assert read_account_amount(page, "尚未支付") == "¥16,000.00"
    assert read_account_amount(page, "决算时预计结余") == "¥0.00"


def test_procurement_page_shows_contractor_was_replaced(works: Works, client: Client) -> None:
    """Its second part was due on the twentieth day and never done; the next quotation is about what is left."""
    replace_unpaid_contractor(works, days=22)
    people, page = People(client), f"/projects/{works.code}/procurement"
    page_text = people.get(page)
    assert "签约后被更换" in page_text
    assert "异议成立" not in page_text
    assert "首次承接" in page_text  # as its record stood when the quotations were opened
    firm = queries.contracts(works.project.id)[0].contractor_id
    record = describe_track_record(records([firm])[firm])
    assert "1个中途更换承接单位" in record
    assert "100%" not in record
    with begin_write() as now:
        rest = ("余下工作", now + timedelta(days=1), now)
        procurement_actions.reinvite(works.as_("officer"), works.project, *rest)
    works.quoted(contractor1=11_210)
    page_text = people.get(page)
    assert "项目余额为¥11,800.00" in page_text
    assert ">−5%<" in page_text


def test_absent_contractor_does_not_block_termination(works: Works) -> None:
    """Verified: ¥3,000 and 30 % of an advance that was never paid, ¥1,200. ¥11,800 go back."""
    works.to_execution().verified(1).terminating()
    officer, pool = works.as_("officer"), funds_queries.balance(works.cycle_id, "pool")

    def terminate() -> None:
        with begin_write() as now:
            termination_actions.terminate(officer, works.project, now)

    with pytest.raises(Refused, match="work_unpaid"):
        terminate()
    assert "即将终止" in read_notifications(works, "contractor1")
    works.pass_days(days_until_due(works, "terminate_officer"))
    terminate()
    assert get_project_balances(works)["contracted"] == 4_200
    assert funds_queries.balance(works.cycle_id, "pool") == pool + Money.yuan(11_800)
    assert hook_queries.is_unfinished(works.cycle_id)
    works.pass_days(31)
    assert not hook_queries.is_unfinished(works.cycle_id)
    with pytest.raises(Refused, match="not_payable"):
        works.paid("advance", 1_201)
    works.paid("advance", 1_200)
    assert queries.contract(works.project.id) is not None
    assert get_project_balances(works)["contracted"] == 3_000


def test_unrepaid_advance_does_not_block_year_end(works: Works) -> None:
    """70 % of ¥4,000 were not earned. Once the year is over what comes back is unspent."""
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1).terminating()
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)
    assert hook_queries.is_unfinished(works.cycle_id)
    works.pass_days(days_until_due(works, "reclaim") + 0.1)
    assert not hook_queries.is_unfinished(works.cycle_id)
    assert works.cycle.state == "ended"  # the clock saw it
    close_year(works)
    unspent = funds_queries.balance(works.cycle_id, "unspent")
    with begin_write() as now:
        termination_actions.record_reclaim(works.as_("finance"), works.project, now)
    assert funds_queries.balance(works.cycle_id, "pool") == Money(0)
    assert funds_queries.balance(works.cycle_id, "unspent") == unspent + Money.yuan(2_800)
    assert [found for check in funds_integrity.CHECKS for found in check()] == []


def test_returned_request_restores_replaced_contractors_claim_task(works: Works) -> None:
    """A request that goes back to a replaced firm leaves it as much time as it had."""
    start_replacement_contract(works)
    with begin_write() as now:
        contractor = works.as_("contractor2")
        first = queries.milestone_of(queries.contracts(works.project.id)[0].id, 1)
        _request_payment(works, contractor, first, Money.yuan(3_000), now)
    with begin_write() as now:
        _request_payment(works, contractor, None, Money.yuan(1_200), now)
    assert not _has_claim_task(works)
    with begin_write() as now:
        payment_actions.return_payment(
            works.as_("worker1"), works.project, queries.payment(works.project.id, 2), "发票写错", now
        )
    assert _has_claim_task(works)


def _has_claim_task(works: Works) -> bool:
    return "ask_rest" in {row.what for row in list_project_tasks(works.as_("contractor2"))}


def _request_payment(works: Works, firm: Any, milestone: Any, amount: Money, now: Any) -> None:
    kind, invoice = "milestone" if milestone else "advance", (credit(2), f"C-{amount.fen}")
    payment_actions.request_payment(firm, works.project, kind, milestone, amount, invoice, now)


# -- while nothing moves ----------------------------------------------------------------------------------


def test_contractor_can_be_replaced_during_suspension(works: Works, client: Client) -> None:
    works.to_execution()
    with begin_write() as now:
        until = works.today() + timedelta(days=30)
        pause_actions.suspend(works.as_("officer"), works.project, "单位失联，停工", until, now)
    people, base = People(client), f"/projects/{works.code}"
    assert "提请更换承接单位" in people.as_("officer").get(base)
    people.post(f"{base}/replace", reason="失联三十天", fault="contractor")
    works.pass_days(14)
    people.as_("finance").post(f"{base}/replace/decision", replace="yes")
    assert works.project.state == "procuring"
    assert queries.pause(works.project.id) is None
    assert "暂停" not in people.get(base).split("<main")[1].split("<h2")[0]


def test_reversal_task_goes_to_eligible_confirmer(works: Works, client: Client) -> None:
    """One finance officer says that money came back: nobody else in finance, so it is an officer's turn."""
    works.to_execution().paid("advance", 4_000)
    with begin_write() as now:
        payment = queries.payment(works.project.id, 1)
        reversal_actions.propose_reversal(
            works.as_("finance"), works.project, payment, "bank", "账号不符", now
        )
    people, line = People(client), "确认第1号付款已经冲回"
    assert line not in people.as_("finance").get("/desk").partition('id="passed-on"')[0]
    page = people.as_("officer").get("/desk").partition('id="passed-on"')[0]
    assert line in page
    assert f'href="/projects/{works.code}/payments/1"' in page
    people.post(f"/projects/{works.code}/payments/1/reverse/confirm")
    assert line not in people.get("/desk")


def reverse_as_mistake(works: Works, pages: ProjectPages, number: int) -> None:
    pages.press("finance", f"/payments/{number}/reverse", cause="mistake", reason="付错了")
    pages.press("officer", f"/payments/{number}/reverse/confirm")


@pytest.mark.each_database
@pytest.mark.parametrize(("number", "back", "due"), [(1, 4, 10), (2, 3, 11)])
def test_mistaken_payment_reversed_after_settlement_is_not_owed(
    works: Works, pages: ProjectPages, number: int, back: int, due: int
) -> None:
    """In thousands: 2 went back at signing, 2 at the settlement."""
    works.born().registered().to_the_end()
    reverse_as_mistake(works, pages, number)
    page = pages.opens("", "/account").html
    assert "已核实未支付" not in page
    assert (
        read_account_amount(page, "决算后冲回，无需再付")
        == read_account_amount(page, "其中：决算后冲回")
        == f"¥{back},000.00"
    )
    assert (
        read_account_amount(page, "应付承接单位")
        == read_account_amount(page, "拨付和暂扣合计")
        == f"¥{due},000.00"
    )
    assert read_account_amount(page, "结余以外的退回资金") == "¥2,000.00"
    assert read_account_amount(page, "结余退回：年度资金") == f"¥{2 + back},000.00"
    assert "暂无可申请的款项" in pages.read("contractor1", "/payments/new")


def test_mistake_reversal_keeps_amount_owed_to_replaced_contractor(works: Works, pages: ProjectPages) -> None:
    settle_replacement_contract(works)
    reverse_as_mistake(works, pages, 2)
    assert read_account_amount(pages.opens("", "/account").html, "已核实未支付") == "¥4,200.00"
    with pytest.raises(Refused, match="not_payable"):
        works.requested("milestone", 3_000, 1)


@pytest.mark.parametrize("ended", [False, True])
def test_mistaken_payment_is_claimable_only_if_reversed_before_termination(
    works: Works, pages: ProjectPages, ended: bool
) -> None:
    works.to_execution(advance=0).verified(1).paid("milestone", 3_000, 1).terminating().pass_days(30)
    if not ended:
        reverse_as_mistake(works, pages, 1)
    pages.press("officer", "/terminate")
    if ended:
        reverse_as_mistake(works, pages, 1)
    assert ("已核实未支付" in pages.read("", "/account")) is not ended
    assert ("尚可申请¥3,000.00" in pages.read("contractor1", "/payments/new")) is not ended


def test_contractor_is_notified_when_payment_is_claimable(works: Works) -> None:
    works.to_execution().verified(1)
    notifications = read_notifications(works, "contractor1")
    assert '可申请预付款%(amount)s。 {"amount":{"money":400000}' in notifications
    assert '可申请付款%(amount)s。 {"amount":{"money":300000},"milestone":"第1步"' in notifications
