"""Another firm mends from the retention: how long its place holds, and who may not pay it."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import TYPE_CHECKING

import pytest
import sqlalchemy as sa

from makers.projects import credit
from makers.visits import Visits
from makers.warranty import finished, given_to, left_unmended, under_mending
from micro_projects.community.people import queries as people
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.execution import desk_queries
from micro_projects.execution.ending import retention_queries
from micro_projects.execution.firms import actions as firm_actions
from micro_projects.execution.funds import queries as ledger
from micro_projects.execution.payments import actions as payment_actions
from micro_projects.execution.payments.reversal_actions import confirm_reversal
from micro_projects.execution.project.queries import payment
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.statements import counted

if TYPE_CHECKING:
    from makers.project_pages import ProjectPages
    from makers.projects import Works

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def offered(pages: ProjectPages, n: int) -> list[str]:
    return re.findall(r'value="(mending:[0-9]+)"', pages.opens(f"contractor{n}", "/payments/new").html)


def asks(pages: ProjectPages, n: int, yuan: int) -> None:
    typed = {"what": offered(pages, n)[0], "amount": str(yuan), "issuer": credit(n), "number": f"X{n}"}
    pages.press(f"contractor{n}", "/payments/new", **typed)


def carries(works: Works, who: str, step: str, number: int = 4, status: int = 303) -> str:
    path = f"/projects/{works.code}/payments/{number}/{step}"
    return Visits(works.app, works.clock).sends(who, path, status)


def test_who_lost_the_place_does_not_take_the_next_firms_money(works: Works, pages: ProjectPages) -> None:
    under_mending(pages, 300)
    assert "/payments/new" in pages.opens("contractor2").html
    works.pass_days(95)
    left_unmended(works, "resident11", "扶手生锈脱落")
    given_to(pages, 3, 300)
    assert not offered(pages, 2)
    assert "/payments/new" not in pages.opens("contractor2").html
    row = retention_queries.mendings(works.project.id)[0][0]
    asked = ("mending", None, Money.yuan(300), (credit(2), "X2"))
    with pytest.raises(Refused, match="not_payable"), begin_write() as now:
        payment_actions.request_payment(works.as_("contractor2"), works.project, *asked, now, mending=row)
    asks(pages, 3, 300)
    carries(works, "worker1", "verify")
    carries(works, "finance", "release")
    assert ledger.balance(works.project.id, "retention") == ZERO


@pytest.mark.each_database
def test_its_defect_goes_to_another_firm_then_and_not_before(works: Works, pages: ProjectPages) -> None:
    under_mending(pages)
    works.pass_days(89)
    assert "/warranty/mend" not in pages.opens("officer", "/warranty").html
    assert "已经交给别的单位代修" in given_to(pages, 3, 100, 409)
    works.pass_days(1)
    assert "/warranty/mend" in pages.opens("officer", "/warranty").html
    page = given_to(pages, 3, 100)
    assert "不再由它代修" in page
    assert "已交给青禾3号工程有限公司代修" in page


def test_what_was_asked_in_time_and_sent_back_late_is_asked_again(works: Works, pages: ProjectPages) -> None:
    under_mending(pages)
    asks(pages, 2, 60)
    assert retention_queries.promised(works.project.id, works.now) == Money.yuan(100)
    works.pass_days(95)
    pages.press("worker1", "/payments/4/return", reason="发票开错了")
    assert "代修费，最多¥60.00" in pages.read("contractor2", "/payments/new")
    assert retention_queries.promised(works.project.id, works.now) == Money.yuan(60)
    works.pass_days(90)
    assert not offered(pages, 2)
    assert retention_queries.promised(works.project.id, works.now) == ZERO


@pytest.mark.parametrize(("who", "role"), [("worker1", "worker"), ("finance", "finance")])
def test_who_is_tied_to_the_firm_that_mends_neither_checks_nor_pays(
    works: Works, pages: ProjectPages, who: str, role: str
) -> None:
    finished(works)
    with begin_write() as now:
        details = works.firm(2, owner=people.secret(works.as_(who).id, "name"))
        firm_actions.register_contractor(works.as_("contractor2"), details, now)
    left_unmended(works)
    given_to(pages, 2, 300)
    facts = db.session.scalars(sa.select(ContentPart.body).where(ContentPart.name == "facts"))
    assert any(b'"defect":' in body and f'"role":"{role}"'.encode() in body for body in facts)
    asks(pages, 2, 300)
    if who == "finance":
        carries(works, "worker1", "verify")
    step = "release" if who == "finance" else "verify"
    assert f"{step}_payment" not in [row.what for row in desk_queries.waiting_for(works.as_(who))]
    assert '/payments/4"' not in pages.opens(who).html
    assert ("再登记一位" in pages.letters("admin")) is (who == "finance")
    assert f"/payments/4/{step}" not in pages.opens(who, "/payments/4").html
    assert "您与代修的单位有关联" in carries(works, who, step, status=403)


def test_no_mending_is_paid_out_of_another_contracts_retention(works: Works, pages: ProjectPages) -> None:
    """The payment that ¥330 were kept from comes back; the ¥90 that are left belong to the first contract."""
    works.registered(1, 2).born().procuring().quoted(contractor2=16_000).awarded("contractor2").contracted()
    works.born().procuring().quoted().awarded().contracted().executing()
    works.verified(1).paid("milestone", 3_000, 1).paid("advance", 1_200).replaced()
    pages.next_firm("contractor1", 11_000)
    works.verified(1).accepted().paid("milestone", 11_000, 1, invoice="A2").settled()
    left_unmended(works)
    given_to(pages, 2, 90)
    asks(pages, 2, 90)
    carries(works, "worker1", "verify")
    pages.press("finance", "/payments/3/reverse", cause="bank", reason="账号不符")
    with begin_write() as now:
        confirm_reversal(works.as_("officer"), works.project, payment(works.project.id, 3), now)
    assert "质保金账上只有¥0.00" in carries(works, "finance", "release", status=409)


def test_a_mending_ordered_before_the_account_is_waited_for_after_it(
    works: Works, pages: ProjectPages
) -> None:
    works.registered(1, 2).born().procuring().quoted(contractor2=16_000).awarded("contractor2").contracted()
    works.born().procuring().quoted().awarded().contracted().executing().paid("advance", 4_000)
    works.verified(1, 2).paid("milestone", 3_000, 1).accepted().paid("milestone", 7_000, 2)
    left_unmended(works)
    given_to(pages, 2, 100)
    works.pass_days(20)
    pages.press("finance", "/settle", text="账目核对一致")
    assert "mend" in pages.waits()
    works.pass_days(75)
    assert "mend" not in pages.waits()
    assert "不再从质保金里留出" in pages.letters("contractor2")


def test_its_pay_that_the_bank_sent_back_is_not_the_contractors(works: Works, pages: ProjectPages) -> None:
    under_mending(pages)
    asks(pages, 2, 100)
    carries(works, "worker1", "verify")
    carries(works, "finance", "release")
    pages.press("finance", "/payments/4/reverse", cause="bank", reason="账号不符")
    with begin_write() as now:
        confirm_reversal(works.as_("officer"), works.project, payment(works.project.id, 4), now)
    sentence = db.session.scalars(sa.select(LogEntry.sentence).filter_by(kind="money.reverse")).one()
    assert sentence.endswith("钱还要付给代修的单位。")
    assert "重新请款" not in Visits(works.app, works.clock).sees("contractor1", "/desk")
    works.pass_days(35)
    assert "一直没有请款" not in pages.letters("contractor1")
    assert "被银行退回" in pages.letters("contractor2")
    assert "/payments/new" in pages.opens("contractor2").html
    assert offered(pages, 2)


def test_its_invoice_is_not_older_than_the_order_to_mend(works: Works, pages: ProjectPages) -> None:
    under_mending(pages)
    asks(pages, 2, 100)
    path, visits = f"/projects/{works.code}/payments/4/invoice", Visits(works.app, works.clock)
    early = visits.sends("worker1", path, 422, issued_on=str(works.today() - timedelta(days=1)), tax="3")
    assert "比交给这家单位代修的那一天" in early
    visits.sends("worker1", path, 303, issued_on=str(works.today()), tax="3")


@pytest.mark.each_database
def test_a_desk_asks_as_often_for_two_mendings_as_for_one(works: Works, pages: ProjectPages) -> None:
    def count_queries(rows: int) -> int:
        worker = works.as_("worker1")
        db.session.expire_all()
        with counted() as statements:
            assert [row.what for row in desk_queries.waiting_for(worker)].count("verify_payment") == rows
        return len(statements)

    under_mending(pages)
    asks(pages, 2, 100)
    baseline = count_queries(1)
    left_unmended(works, "resident11", "扶手生锈脱落")
    given_to(pages, 3, 100)
    asks(pages, 3, 100)
    assert count_queries(2) == baseline == 4


def test_no_retention_that_is_set_apart_goes_back_with_a_mistaken_payment(
    works: Works, pages: ProjectPages
) -> None:
    """¥90 were kept from the second payment and ¥210 from the third; ¥100 are for the mending."""
    under_mending(pages)
    fields = {"cause": "mistake", "reason": "付重了"}
    assert "留给了代修的单位" in pages.press("finance", "/payments/3/reverse", 409, **fields)
    pages.press("finance", "/payments/2/reverse", **fields)
    pages.press("officer", "/payments/2/reverse/confirm")
    assert ledger.balance(works.project.id, "retention") == Money.yuan(210)
    pages.press("finance", "/payments/3/reverse", cause="bank", reason="户名不符")


def test_retention_that_paid_a_mending_is_not_said_to_be_returned(works: Works, pages: ProjectPages) -> None:
    """There is no payment that returned it, and the mending's did not come back."""
    under_mending(pages)
    asks(pages, 2, 100)
    carries(works, "worker1", "verify")
    carries(works, "finance", "release")
    page_text = pages.press("finance", "/payments/3/reverse", 409, cause="mistake", reason="付重了")
    assert ("付给了代修的单位" in page_text, "在银行流水里写明" in page_text) == (True, True)
