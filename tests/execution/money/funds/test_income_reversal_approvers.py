"""Assignment and recusal for decisions on income reversals."""

from __future__ import annotations

import pytest
from execution.contractors.test_conflict_of_interest import make_shareholder
from execution.money.funds import test_income_reversals
from execution.money.funds.test_income_reversals import (
    MONEY,
    get_latest_income_number,
    read,
    submit_reversal_step,
)
from execution.money.funds.test_pledges import record_contribution, record_pledge
from execution.money.funds.test_top_up import confirm, record_top_up
from execution.on_screen.payments.test_returned_advance import end_contract_after_advance

from builders.bank import Bank
from builders.project_pages import ProjectPages
from builders.projects import link_to_bidder
from builders.visitors import Visits
from support.terms import end_staff_role, takes_office

pytestmark = [pytest.mark.founded, pytest.mark.integration]
bank = test_income_reversals.bank


def list_task_holders(bank: Bank) -> list[str]:
    """Whose desk leads to the newest entry."""
    link, visits = f'{MONEY}/strikes/{get_latest_income_number(bank)}"', Visits(bank.app, bank.clock)
    everybody = ("finance", "officer", "officer2", "district", "worker1", "worker2")
    return [who for who in everybody if link in visits.browser(who).get("/desk").text]


@pytest.mark.parametrize("how", ["replaced", "terminated"])
def test_officer_tied_to_contractor_cannot_decide_repayment_reversal(bank: Bank, how: str) -> None:
    pages = ProjectPages(bank)
    end_contract_after_advance(bank, pages, how, 4_000)
    link_to_bidder(bank, "officer")
    bank.sent_by_hand()
    pages.press("finance", "/reclaim")
    submit_reversal_step(bank, "finance", "new")
    assert "退回，不冲销" not in read(bank, "officer", f"{MONEY}/strikes/{get_latest_income_number(bank)}")
    for step in ("confirm", "decline"):
        assert "利害关系" in submit_reversal_step(bank, "officer", step, 403)
    assert "提出冲销" not in read(bank, "officer", "/letters")
    assert list_task_holders(bank) == ["officer2"]
    assert "已冲销" in submit_reversal_step(bank, "officer2", "confirm")


def test_newly_conflicted_finance_cannot_decide_repayment_reversal(bank: Bank) -> None:
    pages = ProjectPages(bank)
    end_contract_after_advance(bank, pages, "replaced", 4_000)
    takes_office(bank.founded, "worker2", "finance", "FT-LH")
    make_shareholder(bank, "worker2")
    pages.press("worker2", "/reclaim", 403)
    bank.sent_by_hand()
    pages.press("finance", "/reclaim")
    submit_reversal_step(bank, "finance", "new")
    assert "退回，不冲销" not in read(bank, "worker2", f"{MONEY}/strikes/{get_latest_income_number(bank)}")
    for step in ("decline", "confirm"):
        assert "利害关系" in submit_reversal_step(bank, "worker2", step, 403)
    assert "提出冲销" not in read(bank, "worker2", "/letters")
    assert list_task_holders(bank) == ["officer", "officer2"]
    assert "已冲销" in submit_reversal_step(bank, "officer", "confirm")


def test_district_confirms_income_reversal_if_all_officers_are_admins(bank: Bank) -> None:
    bank.born()
    record_contribution(bank, record_pledge(bank, 500), 500)
    for login in ("officer", "officer2"):
        takes_office(bank.founded, login, "admin", "FT")
    submit_reversal_step(bank, "finance", "new")
    page = f"{MONEY}/strikes/{get_latest_income_number(bank)}"
    for login, asked in (("officer", False), ("district", True)):
        assert ("提出冲销" in read(bank, login, "/letters")) is asked
        assert ("核对后确认冲销" in read(bank, login, page)) is asked
    assert list_task_holders(bank) == ["district"]
    assert "已冲销" in submit_reversal_step(bank, "district", "confirm")


@pytest.mark.each_database
def test_income_reversal_task_moves_to_district_when_officers_leave(bank: Bank) -> None:
    bank.born()
    record_contribution(bank, record_pledge(bank, 500), 500)
    submit_reversal_step(bank, "finance", "new")
    for login in ("officer", "officer2"):
        end_staff_role(bank.founded, login, "officer")
    assert list_task_holders(bank) == ["district"]
    takes_office(bank.founded, "worker2", "finance", "FT-LH")
    assert list_task_holders(bank) == ["worker2"]


def test_admin_is_notified_when_nobody_can_confirm_income_reversal(bank: Bank) -> None:
    confirm(bank, record_top_up(bank))
    end_staff_role(bank.founded, "district", "district")
    submit_reversal_step(bank, "finance", "new")
    assert ["增设一名区专员" in read(bank, who, "/letters") for who in ("admin", "finance")] == [True, True]


def test_admin_is_notified_when_nobody_can_rerecord_reversed_repayment(bank: Bank) -> None:
    pages = ProjectPages(bank)
    end_contract_after_advance(bank, pages, "replaced", 4_000)
    bank.sent_by_hand()
    pages.press("finance", "/reclaim")
    make_shareholder(bank, "finance")
    submit_reversal_step(bank, "finance", "new")
    submit_reversal_step(bank, "officer", "confirm")
    assert "现任财务均须回避" in read(bank, "admin", "/letters")


@pytest.mark.each_database
def test_pending_income_reversal_is_a_task_for_its_approvers(bank: Bank) -> None:
    bank.born()
    record_contribution(bank, record_pledge(bank, 500), 500)
    submit_reversal_step(bank, "finance", "new")
    assert list_task_holders(bank) == ["officer", "officer2"]
    submit_reversal_step(bank, "officer", "decline")
    assert list_task_holders(bank) == []
    confirm(bank, record_top_up(bank))
    submit_reversal_step(bank, "finance", "new")
    assert list_task_holders(bank) == ["district"]
