"""Amounts in notifications, log entries and printouts match the ledger.

¥18,000 is approved and ¥16,000 contracted, with an advance of ¥4,000 and milestones of ¥3,000 (30%) and ¥7,000.
"""

from __future__ import annotations

from io import BytesIO

import pytest
from execution.on_screen.payments.test_no_blocked_funds import read_account_amount
from execution.on_screen.payments.test_returned_advance import reverse_payment
from pypdf import PdfReader

from builders.project_pages import ProjectPages
from builders.projects import Works
from micro_projects.execution.money.funds.pledges import actions as pledge_actions
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support.notifications import count_notifications

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_claim_reminder_excludes_already_requested_amount(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000).verified(1, 2).accepted().requested("milestone", 7_000, 2)
    works.pass_days(14)
    assert "您的单位尚有¥3,000.00未申请付款" in pages.letters("contractor1")


def test_replaced_contractor_reminder_excludes_requested_amount(works: Works, pages: ProjectPages) -> None:
    works.to_execution().verified(1).replaced().requested("advance", 1_200)
    works.pass_days(31)
    assert "尚有¥3,000.00未申请付款。申请期限已过" in pages.letters("contractor1")


@pytest.mark.parametrize("done", [(), (1,)])
def test_replaced_contractor_is_reminded_of_returned_advance_only_if_earned(
    works: Works, pages: ProjectPages, done: tuple[int, ...]
) -> None:
    works.to_execution().paid("advance", 4_000).verified(*done)
    reverse_payment(pages, 1)
    works.replaced()
    assert "request_again" not in pages.waits()
    works.pass_days(31)
    assert count_notifications("contractor1", "未申请付款。申请期限已过") == len(done)


def test_final_account_separates_penalty_from_funds_returned_at_signing(
    works: Works, pages: ProjectPages
) -> None:
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1).pass_days(70)
    works.verified(2).accepted().paid("milestone", 6_920, 2).settled()
    page = pages.opens("", "/account").html
    assert (read_account_amount(page, "逾期违约金"), read_account_amount(page, "结余以外的退回资金")) == (
        "¥80.00",
        "¥2,000.00",
    )


def test_amount_returned_on_termination_without_contract_includes_contributions(
    works: Works, pages: ProjectPages
) -> None:
    project, gift = works.born().project.subject, Money.yuan(2_000)
    with begin_write() as now:
        pledge_actions.agree(
            works.as_("worker1"),
            project,
            pledge_actions.Terms("organisation", "莲花药店", gift, "", "1号"),
            now,
        )
        pledge_actions.contribute(works.as_("finance"), project, 1, gift, "回单1", now)
    works.terminating()
    assert "在签订合同前终止，¥20,000已全部退回" in pages.press("officer", "/terminate")


def test_contract_pdf_lists_only_its_own_variations(works: Works, pages: ProjectPages) -> None:
    def printed() -> str:
        sent = works.app.test_client().get(f"/projects/{works.code}/contract.pdf")
        return "".join("".join(page.extract_text().split()) for page in PdfReader(BytesIO(sent.data)).pages)

    works.to_execution()
    pages.vary(100)
    pages.press("officer", "/variation")
    assert "第1号变更" in printed()
    works.replaced()
    pages.next_firm("contractor2", 11_000)
    assert "第1号变更" not in printed()
