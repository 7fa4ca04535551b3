"""Who is asked to decide a counter-entry, and who stands aside."""

from __future__ import annotations

import pytest
from execution.funds import test_strikes
from execution.funds.test_pledges import agreed, arrived
from execution.funds.test_strikes import MONEY, newest, press, read
from execution.funds.test_top_up import confirm, recorded
from execution.projects.test_advance_back import ended
from execution.projects.test_own_firm import owns

from makers.bank import Bank
from makers.project_pages import ProjectPages
from makers.projects import tied
from makers.visits import Visits
from support.terms import leaves, takes_office

pytestmark = [pytest.mark.founded, pytest.mark.integration]
bank = test_strikes.bank


def on_desks(bank: Bank) -> list[str]:
    """Whose desk leads to the newest entry."""
    link, visits = f'{MONEY}/strikes/{newest(bank)}"', Visits(bank.app, bank.clock)
    everybody = ("finance", "officer", "officer2", "district", "worker1", "worker2")
    return [who for who in everybody if link in visits.browser(who).get("/desk").text]


@pytest.mark.parametrize("how", ["replaced", "terminated"])
def test_nobody_tied_to_the_firm_decides_whether_it_owes_again(bank: Bank, how: str) -> None:
    pages = ProjectPages(bank)
    ended(bank, pages, how, 4_000)
    tied(bank, "officer")
    pages.press("finance", "/reclaim")
    press(bank, "finance", "new")
    assert "退回，不冲销" not in read(bank, "officer", f"{MONEY}/strikes/{newest(bank)}")
    for step in ("confirm", "decline"):
        assert "利害关系" in press(bank, "officer", step, 403)
    assert "提出冲销" not in read(bank, "officer", "/letters")
    assert on_desks(bank) == ["officer2"]
    assert "已冲销" in press(bank, "officer2", "confirm")


def test_who_may_not_record_a_repayment_for_a_newer_tie_does_not_let_it_stand_either(bank: Bank) -> None:
    pages = ProjectPages(bank)
    ended(bank, pages, "replaced", 4_000)
    takes_office(bank.founded, "worker2", "finance", "FT-LH")
    owns(bank, "worker2")
    pages.press("worker2", "/reclaim", 403)
    pages.press("finance", "/reclaim")
    press(bank, "finance", "new")
    assert "退回，不冲销" not in read(bank, "worker2", f"{MONEY}/strikes/{newest(bank)}")
    for step in ("decline", "confirm"):
        assert "利害关系" in press(bank, "worker2", step, 403)
    assert "提出冲销" not in read(bank, "worker2", "/letters")
    assert on_desks(bank) == ["officer", "officer2"]
    assert "已冲销" in press(bank, "officer", "confirm")


def test_the_district_is_asked_where_only_administrators_are_left_to_confirm(bank: Bank) -> None:
    bank.born()
    arrived(bank, agreed(bank, 500), 500)
    for login in ("officer", "officer2"):
        takes_office(bank.founded, login, "admin", "FT")
    press(bank, "finance", "new")
    page = f"{MONEY}/strikes/{newest(bank)}"
    for login, asked in (("officer", False), ("district", True)):
        assert ("提出冲销" in read(bank, login, "/letters")) is asked
        assert ("核对后确认冲销" in read(bank, login, page)) is asked
    assert on_desks(bank) == ["district"]
    assert "已冲销" in press(bank, "district", "confirm")


@pytest.mark.each_database
def test_it_falls_to_the_districts_desk_when_the_officers_leave(bank: Bank) -> None:
    bank.born()
    arrived(bank, agreed(bank, 500), 500)
    press(bank, "finance", "new")
    for login in ("officer", "officer2"):
        leaves(bank.founded, login, "officer")
    assert on_desks(bank) == ["district"]
    takes_office(bank.founded, "worker2", "finance", "FT-LH")
    assert on_desks(bank) == ["worker2"]


def test_where_nobody_may_confirm_it_another_is_asked_for(bank: Bank) -> None:
    confirm(bank, recorded(bank))
    leaves(bank.founded, "district", "district")
    press(bank, "finance", "new")
    assert ["再登记一位" in read(bank, who, "/letters") for who in ("admin", "finance")] == [True, True]


def test_another_is_asked_for_where_nobody_may_record_what_is_owed_again(bank: Bank) -> None:
    pages = ProjectPages(bank)
    ended(bank, pages, "replaced", 4_000)
    pages.press("finance", "/reclaim")
    owns(bank, "finance")
    press(bank, "finance", "new")
    press(bank, "officer", "confirm")
    assert "现任的财务都要回避" in read(bank, "admin", "/letters")


@pytest.mark.each_database
def test_a_counter_entry_that_waits_is_on_the_desks_of_those_who_decide_it(bank: Bank) -> None:
    bank.born()
    arrived(bank, agreed(bank, 500), 500)
    press(bank, "finance", "new")
    assert on_desks(bank) == ["officer", "officer2"]
    press(bank, "officer", "decline")
    assert on_desks(bank) == []
    confirm(bank, recorded(bank))
    press(bank, "finance", "new")
    assert on_desks(bank) == ["district"]
