"""Third-party repairs paid from the retention: how long an assignment lasts, and who may not pay."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import TYPE_CHECKING

import pytest
import sqlalchemy as sa

from builders.projects import credit
from builders.visitors import Visits
from builders.warranty import assign_repair, finish_project, leave_defect_unrepaired, start_third_party_repair
from micro_projects.community.people import queries as people_queries
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.execution.contractors import actions as contractor_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.payments.reversal_actions import confirm_reversal
from micro_projects.execution.project.queries import payment
from micro_projects.execution.project.warranty import queries
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.statements import record_statements
from support.task_lists import list_project_tasks

if TYPE_CHECKING:
    from builders.project_pages import ProjectPages
    from builders.projects import Works

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def list_claimable_repairs(pages: ProjectPages, n: int) -> list[str]:
    return re.findall(r'value="(mending:[0-9]+)"', pages.opens(f"contractor{n}", "/payments/new").html)


def request_repair_payment(pages: ProjectPages, n: int, yuan: int) -> None:
    typed = {
        "what": list_claimable_repairs(pages, n)[0],
        "amount": str(yuan),
        "issuer": credit(n),
        "number": f"X{n}",
    }
    pages.press(f"contractor{n}", "/payments/new", **typed)


def submit_payment_step(works: Works, who: str, step: str, number: int = 4, status: int = 303) -> str:
    path = f"/projects/{works.code}/payments/{number}/{step}"
    return Visits(works.app, works.clock).sends(who, path, status)


def test_expired_repair_contractor_cannot_claim_payment(works: Works, pages: ProjectPages) -> None:
    start_third_party_repair(pages, 300)
    assert "/payments/new" in pages.opens("contractor2").html
    works.pass_days(95)
    leave_defect_unrepaired(works, "resident11", "扶手生锈脱落")
    assign_repair(pages, 3, 300)
    assert not list_claimable_repairs(pages, 2)
    assert "/payments/new" not in pages.opens("contractor2").html
    row = queries.repair_orders(works.project.id)[0][0]
    asked = ("mending", None, Money.yuan(300), (credit(2), "X2"))
    with pytest.raises(Refused, match="not_payable"), begin_write() as now:
        payment_actions.request_payment(works.as_("contractor2"), works.project, *asked, now, mending=row)
    request_repair_payment(pages, 3, 300)
    submit_payment_step(works, "worker1", "verify")
    submit_payment_step(works, "finance", "release")
    assert funds_queries.balance(works.project.id, "retention") == ZERO


@pytest.mark.each_database
def test_repair_can_be_reassigned_only_after_90_days(works: Works, pages: ProjectPages) -> None:
    start_third_party_repair(pages)
    works.pass_days(89)
    assert "/warranty/mend" not in pages.opens("officer", "/warranty").html
    assert assign_repair(pages, 3, 100, 409).refusal == "mending_ordered"
    works.pass_days(1)
    assert "/warranty/mend" in pages.opens("officer", "/warranty").html
    page = assign_repair(pages, 3, 100)
    assert "代修委托已失效" in page
    assert "已交给青禾3号工程有限公司代修" in page


def test_repair_claim_returned_after_deadline_can_be_resubmitted(works: Works, pages: ProjectPages) -> None:
    start_third_party_repair(pages)
    request_repair_payment(pages, 2, 60)
    assert queries.retention_reserved(works.project.id, works.now) == Money.yuan(100)
    works.pass_days(95)
    pages.press("worker1", "/payments/4/return", reason="发票开错了")
    assert "代修费，最多¥60.00" in pages.read("contractor2", "/payments/new")
    assert queries.retention_reserved(works.project.id, works.now) == Money.yuan(60)
    works.pass_days(90)
    assert not list_claimable_repairs(pages, 2)
    assert queries.retention_reserved(works.project.id, works.now) == ZERO


@pytest.mark.parametrize(("who", "role"), [("worker1", "worker"), ("finance", "finance")])
def test_staff_tied_to_repair_contractor_cannot_verify_or_pay(
    works: Works, pages: ProjectPages, who: str, role: str
) -> None:
    finish_project(works)
    with begin_write() as now:
        details = works.firm(2, owner=people_queries.secret(works.as_(who).id, "name"))
        contractor_actions.register_contractor(works.as_("contractor2"), details, now)
    leave_defect_unrepaired(works)
    assign_repair(pages, 2, 300)
    facts = db.session.scalars(sa.select(ContentPart.body).where(ContentPart.name == "facts"))
    assert any(b'"defect":' in body and f'"role":"{role}"'.encode() in body for body in facts)
    request_repair_payment(pages, 2, 300)
    if who == "finance":
        submit_payment_step(works, "worker1", "verify")
    step = "release" if who == "finance" else "verify"
    assert f"{step}_payment" not in [row.what for row in list_project_tasks(works.as_(who))]
    assert not pages.offers(who, "/payments/4")
    assert ("另行登记一位" in pages.letters("admin")) is (who == "finance")
    assert f"/payments/4/{step}" not in pages.opens(who, "/payments/4").html
    assert read_refusal(submit_payment_step(works, who, step, status=403)) == "tied_to_mender"


def test_repair_cannot_be_paid_from_another_contracts_retention(works: Works, pages: ProjectPages) -> None:
    """The payment that ¥330 were kept from comes back; the ¥90 that are left belong to the first contract."""
    works.registered(1, 2).born().procuring().quoted(contractor2=16_000).awarded("contractor2").contracted()
    works.born().procuring().quoted().awarded().contracted().executing()
    works.verified(1).paid("milestone", 3_000, 1).paid("advance", 1_200).replaced()
    pages.next_firm("contractor1", 11_000)
    works.verified(1).accepted().paid("milestone", 11_000, 1, invoice="A2").settled()
    leave_defect_unrepaired(works)
    assign_repair(pages, 2, 90)
    request_repair_payment(pages, 2, 90)
    submit_payment_step(works, "worker1", "verify")
    pages.press("finance", "/payments/3/reverse", cause="bank", reason="账号不符")
    with begin_write() as now:
        confirm_reversal(works.as_("officer"), works.project, payment(works.project.id, 3), now)
    assert "质保金余额仅¥0.00" in submit_payment_step(works, "finance", "release", status=409)


def test_repair_stays_pending_after_settlement(works: Works, pages: ProjectPages) -> None:
    works.registered(1, 2).born().procuring().quoted(contractor2=16_000).awarded("contractor2").contracted()
    works.born().procuring().quoted().awarded().contracted().executing().paid("advance", 4_000)
    works.verified(1, 2).paid("milestone", 3_000, 1).accepted().paid("milestone", 7_000, 2)
    leave_defect_unrepaired(works)
    assign_repair(pages, 2, 100)
    works.pass_days(20)
    pages.press("finance", "/settle", text="账目核对一致")
    assert "mend" in pages.waits()
    works.pass_days(75)
    assert "mend" not in pages.waits()
    assert "不再从质保金中预留" in pages.letters("contractor2")


def test_returned_repair_payment_stays_owed_to_repair_contractor(works: Works, pages: ProjectPages) -> None:
    start_third_party_repair(pages)
    request_repair_payment(pages, 2, 100)
    submit_payment_step(works, "worker1", "verify")
    submit_payment_step(works, "finance", "release")
    pages.press("finance", "/payments/4/reverse", cause="bank", reason="账号不符")
    with begin_write() as now:
        confirm_reversal(works.as_("officer"), works.project, payment(works.project.id, 4), now)
    sentence = db.session.scalars(sa.select(LogEntry.sentence).filter_by(kind="money.reverse")).one()
    assert sentence.endswith("钱还要付给代修的单位。")
    assert "重新申请付款" not in Visits(works.app, works.clock).sees("contractor1", "/desk")
    works.pass_days(35)
    assert "未申请付款。申请期限已过" not in pages.letters("contractor1")
    assert "被银行退回" in pages.letters("contractor2")
    assert "/payments/new" in pages.opens("contractor2").html
    assert list_claimable_repairs(pages, 2)


def test_repair_invoice_cannot_predate_repair_order(works: Works, pages: ProjectPages) -> None:
    start_third_party_repair(pages)
    request_repair_payment(pages, 2, 100)
    path, visits = f"/projects/{works.code}/payments/4/invoice", Visits(works.app, works.clock)
    early = visits.sends("worker1", path, 422, issued_on=str(works.today() - timedelta(days=1)), tax="3")
    assert read_refusal(early) == "invoice_before_mending"
    visits.sends("worker1", path, 303, issued_on=str(works.today()), tax="3")


@pytest.mark.each_database
def test_task_query_count_does_not_grow_with_repairs(works: Works, pages: ProjectPages) -> None:
    def count_queries(rows: int) -> int:
        worker = works.as_("worker1")
        db.session.expire_all()
        with record_statements() as statements:
            assert [row.what for row in list_project_tasks(worker)].count("verify_payment") == rows
        return len(statements)

    start_third_party_repair(pages)
    request_repair_payment(pages, 2, 100)
    baseline = count_queries(1)
    leave_defect_unrepaired(works, "resident11", "扶手生锈脱落")
    assign_repair(pages, 3, 100)
    request_repair_payment(pages, 3, 100)
    assert count_queries(2) == baseline == 13


def test_mistake_reversal_cannot_take_retention_reserved_for_repair(
    works: Works, pages: ProjectPages
) -> None:
    """¥90 were kept from the second payment and ¥210 from the third; ¥100 are for the mending."""
    start_third_party_repair(pages)
    fields = {"cause": "mistake", "reason": "付重了"}
    assert pages.press("finance", "/payments/3/reverse", 409, **fields).refusal == "retention_promised"
    pages.press("finance", "/payments/2/reverse", **fields)
    pages.press("officer", "/payments/2/reverse/confirm")
    assert funds_queries.balance(works.project.id, "retention") == Money.yuan(210)
    pages.press("finance", "/payments/3/reverse", cause="bank", reason="户名不符")


def test_reversal_error_explains_retention_was_spent_on_repair(works: Works, pages: ProjectPages) -> None:
    """There is no payment that returned it, and the mending's did not come back."""
    start_third_party_repair(pages)
    request_repair_payment(pages, 2, 100)
    submit_payment_step(works, "worker1", "verify")
    submit_payment_step(works, "finance", "release")
    page_text = pages.press("finance", "/payments/3/reverse", 409, cause="mistake", reason="付重了")
    assert ("已支付给代修单位" in page_text, "在银行流水中注明" in page_text) == (True, True)
