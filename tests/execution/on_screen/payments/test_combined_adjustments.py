"""Combinations of delay, reduction, replacement and termination allocate every fen correctly.

The contract is ¥16,000, with an advance of ¥4,000 and milestones of ¥3,000 (30%) and ¥7,000.
"""

from __future__ import annotations

import pytest
from sqlalchemy import select

from builders.project_pages import ProjectPages
from builders.projects import Works
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.execution.money.bank.statements import returned_payment_queries
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.payments import advance_actions
from micro_projects.execution.on_screen.settlement.actions import settle
from micro_projects.execution.project import hook_queries, queries
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def get_contracted_balance(works: Works) -> Money:
    return funds_queries.balance(works.project.id, "contracted")


def next_contract(works: Works, pages: ProjectPages) -> Works:
    """Firm 1 wins the rest: ¥11,800, with an advance of ¥1,800."""
    pages.press("officer", "/reinvite", text="余下的工作")
    return works.quoted(contractor1=11_800).awarded().contracted(amount=11_800, advance=1_800).executing()


def test_late_absent_contractor_is_terminated_without_penalty(works: Works, pages: ProjectPages) -> None:
    """No penalty is taken from a terminated project: all of ¥3,000 and 30 % of the advance stay for it."""
    works.to_execution().verified(1).pass_days(70)
    works.terminating().pass_days(40)
    pages.press("officer", "/terminate")
    assert get_contracted_balance(works) == Money.yuan(4_200)


def test_reclaiming_second_contract_advance_leaves_first_reversible(
    works: Works, pages: ProjectPages
) -> None:
    works.to_execution().verified(1).replaced()
    works.paid("advance", 1_200).pass_days(31)
    next_contract(works, pages).paid("advance", 1_800, invoice="B-1").terminating()
    pages.press("officer", "/terminate")
    sums = [Money.yuan(1_200), Money.yuan(1_800)]
    assert [payment.number for payment in returned_payment_queries.sent_out(works.project.path, sums)] == [1]
    pages.press("finance", "/payments/1/reverse", cause="bank", reason="户名不符")
    pages.press("officer", "/payments/1/reverse/confirm")
    assert get_contracted_balance(works) == Money.yuan(4_200)
    pages.press("finance", "/reclaim")
    assert (
        pages.press("finance", "/payments/2/reverse", 409, cause="bank", reason="户名不符").refusal
        == "advance_reclaimed"
    )


def test_year_end_waits_for_second_advance_even_if_first_was_repaid_late(
    works: Works, pages: ProjectPages
) -> None:
    works.to_execution().paid("advance", 4_000).replaced().pass_days(40)
    with begin_write() as now:
        advance_actions.record_advance(works.as_("finance"), works.project, now)
    next_contract(works, pages).paid("advance", 1_800, invoice="B-1").terminating()
    pages.press("officer", "/terminate")
    assert hook_queries.is_unfinished(works.cycle_id)
    works.pass_days(31)
    assert not hook_queries.is_unfinished(works.cycle_id)


def reduce_and_accept_late(works: Works, pages: ProjectPages, yuan: int) -> Works:
    """So much is taken from the second part, which is accepted so late that it costs all it can, 5 %."""
    pages.vary(-yuan)
    pages.carried()
    pages.press("officer", "/variation")
    works.pass_days(200)
    return works.verified(2).accepted()


def test_penalty_is_capped_at_unpaid_amount(works: Works, pages: ProjectPages) -> None:
    """¥500 are left of its second part; the ¥2,000 that no payment plan had are a remainder."""
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1)
    reduce_and_accept_late(works, pages, 6_500).settled()
    settlement = queries.settlement(works.project.id)
    assert settlement is not None
    assert (settlement.penalty, settlement.remainder) == (Money.yuan(500), Money.yuan(2_000))
    assert "应付承接单位¥7,000.00" in "".join(pages.read("", "/account").split())
    pages.press("finance", "/payments/2/reverse", cause="bank", reason="户名不符")
    pages.press("officer", "/payments/2/reverse/confirm")
    works.paid("milestone", 3_000, 1)
    assert get_contracted_balance(works) == ZERO


def test_draft_account_and_reply_disclose_capped_penalty(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1)
    reduce_and_accept_late(works, pages, 6_500).pass_days(14)
    pages.press("contractor1", "/account/agree")
    for kind in ("project.account_drafted", "project.account_reply"):
        parts = select(ContentPart.body).join(LogEntry).where(LogEntry.kind == kind)
        assert any(b'"penalty":50000,' in body for body in db.session.scalars(parts))


def test_penalty_cannot_absorb_money_owed_under_previous_contract(works: Works, pages: ProjectPages) -> None:
    works.to_execution().verified(1).paid("advance", 100, invoice="A-1").paid("advance", 1_100)
    next_contract(works.paid("milestone", 3_000, 1).replaced(), pages).paid("advance", 1_800, invoice="B-1")
    reduce_and_accept_late(works.verified(1).paid("milestone", 3_000, 1, "B-2"), pages, 7_000).pass_days(14)
    pages.press("contractor1", "/account/agree")
    pages.press("finance", "/payments/1/reverse", cause="bank", reason="户名不符")
    pages.press("officer", "/payments/1/reverse/confirm")
    with pytest.raises(Refused, match="work_unpaid"), begin_write() as now:
        settle(works.as_("finance"), works.project, "账目核对一致", now)


@pytest.mark.parametrize("settled", [False, True])
def test_fully_paid_contractor_is_not_asked_to_claim_again(
    works: Works, pages: ProjectPages, settled: bool
) -> None:
    """¥80 of the first part come back; the penalty is ¥80, and the firm takes the second part whole instead."""
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 80, 1, "A-1")
    works.paid("milestone", 2_920, 1).pass_days(70)
    works.verified(2).accepted().paid("milestone", 6_920, 2)
    if settled:
        works.settled()
    pages.press("finance", "/payments/2/reverse", cause="bank", reason="户名不符")
    pages.press("officer", "/payments/2/reverse/confirm")
    works.paid("milestone", 80, 2, "A-2")
    if not settled:
        works.settled()
    assert "request_again" not in pages.waits()


def test_penalty_waiver_starts_from_capped_amount(works: Works, pages: ProjectPages) -> None:
    """The delay costs ¥800, and ¥500 are unpaid."""
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1)
    pages.vary(-6_500)
    pages.carried()
    pages.press("officer", "/variation")
    works.pass_days(200)
    assert "截至今日应扣违约金¥500" in pages.read("")
    assert "按约定应为¥800.00" in pages.read("", "/account")
    works.verified(2).accepted()
    assert "须预留¥500.00用于逾期违约金，当前最多可付¥0.00" in pages.read("contractor1", "/payments/new")
    with pytest.raises(Refused, match="not_payable"):
        works.requested("milestone", 100, 2)
    assert "低于现有的¥500.00" in pages.press("officer", "/account/waive", 422, penalty="600", reason="雨季")
    page = pages.press("officer", "/account/waive", penalty="300", reason="雨季")
    assert ("由¥500.00减至¥300.00" in page, "按约定应为" in page) == (True, False)


@pytest.mark.each_database
@pytest.mark.parametrize("asks", [True, False])
def test_reversal_after_draft_does_not_raise_penalty(works: Works, pages: ProjectPages, asks: bool) -> None:
    """The delay costs ¥800; the firm agreed to the ¥500 that were unpaid, and then ¥3,000 come back."""
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1)
    reduce_and_accept_late(works, pages, 6_500).pass_days(14)
    pages.press("contractor1", "/account/agree")
    pages.press("finance", "/payments/2/reverse", cause="bank", reason="户名不符")
    pages.press("officer", "/payments/2/reverse/confirm")
    assert "应付承接单位¥7,000.00" in pages.read("", "/account")
    if asks:
        works.paid("milestone", 3_000, 1)
    else:
        works.pass_days(31)
    with begin_write() as now:
        settlement = settle(works.as_("finance"), works.project, "账目核对一致", now)
        assert (settlement.penalty, settlement.remainder) == (Money.yuan(500), Money.yuan(2_000))
    assert get_contracted_balance(works) == Money.yuan(0 if asks else 3_000)
