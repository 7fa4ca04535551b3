"""An advance that comes back whole after part of it was asked back: the firm owes nothing, and keeps what it earned.

¥16,000 with an advance of ¥4,000; the first part (30 %) earns ¥1,200 of it, so ¥2,800 are asked back.
"""

from __future__ import annotations

import io
from pathlib import Path

import pytest
from execution.projects.test_never_stuck import held, sum_of

from makers.batches import close_year
from makers.project_pages import ProjectPages
from makers.projects import Works
from micro_projects.execution import checks
from micro_projects.execution.bank.statements import back_queries
from micro_projects.execution.funds import checks as ledger_checks
from micro_projects.execution.funds import queries as ledger
from micro_projects.execution.project import asked_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.supervision.library.models import PastProject
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import run
from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def ended(works: Works, pages: ProjectPages, how: str, *yuan: int) -> None:
    """The advance, in these parts, and the first milestone were paid."""
    works.to_execution()
    for n, part in enumerate(yuan, 1):
        works.paid("advance", part, invoice=f"A-{n}")
    works.verified(1).paid("milestone", 3_000, 1)
    if how == "replaced":
        works.replaced()
    else:
        works.terminating()
        pages.press("officer", "/terminate")


def back(pages: ProjectPages, number: int, cause: str = "bank") -> None:
    pages.press("finance", f"/payments/{number}/reverse", cause=cause, reason="户名不符")
    pages.press("officer", f"/payments/{number}/reverse/confirm")


def findings() -> list[object]:
    return [finding for check in (*ledger_checks.CHECKS, *checks.CHECKS) for finding in check()]


def verifies(works: Works, folder: Path) -> None:
    works.pass_days(1)
    year, output = folder / "year.zip", io.StringIO()
    year.write_bytes(b"".join(bundle.make("FT-LH/2026")))
    assert run([str(year)], output, output) == 0, output.getvalue()


def finished(works: Works) -> None:
    """The next contract, of ¥9,000, is done, paid and settled."""
    works.verified(1).pass_days(31)
    works.accepted().paid("milestone", 9_000, 1, "B-1").settled().pass_days(1)


def spent(works: Works) -> Money:
    db.session.expire_all()
    return db.session.get_one(PastProject, works.project.id).spent


@pytest.mark.each_database
@pytest.mark.parametrize("how", ["replaced", "terminated"])
def test_what_was_asked_back_goes_to_its_sources_and_the_rest_waits_for_the_firm(
    works: Works, pages: ProjectPages, how: str, tmp_path: Path
) -> None:
    ended(works, pages, how, 4_000)
    pool = ledger.balance(works.cycle_id, "pool")
    back(pages, 1)
    assert held(works) == {"contracted": 1_200, "retention": 90, "paid": 2_910}
    assert ledger.balance(works.cycle_id, "pool") == pool + Money.yuan(2_800)
    assert ("reclaim" in pages.waits(), "ask_rest" in pages.waits()) == (False, True)
    assert "不用再退回预付款。核实的工作还有¥1,200.00没有付" in pages.letters("contractor1")
    page = pages.read("finance")
    assert [phrase for phrase in ("还没有退回", "前退回", "登记收回的预付款") if phrase in page] == []
    works.paid("advance", 1_200)
    assert (held(works)["contracted"], "ask_rest" in pages.waits()) == (0, False)
    assert asked_queries.is_unfinished(works.cycle_id) == (how == "replaced")
    assert findings() == []
    verifies(works, tmp_path)


@pytest.mark.each_database
@pytest.mark.parametrize("how", ["replaced", "terminated"])
def test_a_part_that_comes_back_lowers_what_the_firm_owes(
    works: Works, pages: ProjectPages, how: str
) -> None:
    ended(works, pages, how, 1_000, 3_000)
    back(pages, 1)
    assert "要退回的预付款减为¥1,800.00" in pages.letters("contractor1")
    assert "预付款¥1,800.00" in pages.read("")
    assert "¥1,800.00" in pages.read("finance", "/reclaim")
    pages.press("finance", "/reclaim")
    assert held(works) == {"contracted": 0, "retention": 90, "paid": 4_110}
    assert "已经登记收回" in pages.press(
        "finance", "/payments/2/reverse", 409, cause="bank", reason="户名不符"
    )
    assert findings() == []


def test_nothing_is_recorded_as_paid_back_while_the_same_money_may_be_a_return(
    works: Works, pages: ProjectPages
) -> None:
    ended(works, pages, "replaced", 3_000, 1_000)
    pages.press("finance", "/payments/1/reverse", cause="bank", reason="户名不符")
    assert "已经在办冲回" in pages.press("finance", "/reclaim", 409)
    pages.press("officer", "/payments/1/reverse/confirm")
    back(pages, 2)
    assert held(works) == {"contracted": 1_200, "retention": 90, "paid": 2_910}


@pytest.mark.parametrize(("when", "cause"), [("before", "bank"), ("after", "mistake")])
def test_the_final_account_adds_up_whether_it_came_back_before_or_after(
    works: Works, pages: ProjectPages, when: str, cause: str, tmp_path: Path
) -> None:
    """¥2,800 are in no payment plan, and as much was not earned."""
    ended(works, pages, "replaced", 4_000)
    pages.next_firm("contractor1", 9_000)
    if when == "before":
        back(pages, 1, cause)
        assert "决算结余" not in pages.read("", "/postings")
        foreseen = sum_of(pages.opens("", "/account").html, "决算时预计结余")
    finished(works)
    if when == "after":
        back(pages, 1, cause)
    else:
        assert f"结余{foreseen}退回" in pages.read("", "/account")
    page = pages.opens("", "/account").html
    assert held(works)["contracted"] == 1_200
    assert sum_of(page, "各承接单位一共应得") == str(spent(works)) == "¥13,200.00"
    assert (sum_of(page, "结余退回：年度资金"), sum_of(page, "结余以外退回的")) == ("¥2,800.00", "¥2,000.00")
    assert ("其中决算后冲回的" in page) == (when == "after")
    assert findings() == []
    verifies(works, tmp_path)


@pytest.mark.each_database
def test_the_library_takes_off_what_was_still_owed_at_the_settlement(
    works: Works, pages: ProjectPages
) -> None:
    ended(works, pages, "replaced", 1_000, 500, 2_500)
    pages.next_firm("contractor1", 9_000)
    back(pages, 1)
    finished(works)
    assert spent(works) == Money.yuan(13_200)
    back(pages, 2)
    pages.press("finance", "/reclaim")
    assert spent(works) == Money.yuan(13_200)


@pytest.mark.parametrize("back_before", [False, True])
def test_the_open_datas_final_value_is_what_the_library_says(
    works: Works, pages: ProjectPages, client: Client, back_before: bool, tmp_path: Path
) -> None:
    ended(works, pages, "replaced", 1_000, 3_000)
    pages.next_firm("contractor1", 9_000)
    back(pages, 1)
    if back_before:
        pages.press("finance", "/reclaim")
    finished(works)
    if not back_before:
        pages.press("finance", "/reclaim")
    (project,) = client.get("/open-data/FT-LH/2026/oc4ids.json").json["projects"]
    assert Money.yuan(project["completion"]["finalValue"]["amount"]) == spent(works) == Money.yuan(13_200)
    verifies(works, tmp_path)


@pytest.mark.each_database
@pytest.mark.parametrize(("first", "second"), [("mistake", "bank"), ("bank", "mistake")])
@pytest.mark.parametrize("parts", [(1_000, 3_000), (3_000, 1_000)])
def test_a_firm_keeps_what_it_earned_whoever_sent_the_advance_back(
    works: Works, pages: ProjectPages, first: str, second: str, parts: tuple[int, int]
) -> None:
    ended(works, pages, "terminated", *parts)
    back(pages, 1, first)
    back(pages, 2, second)
    assert (held(works)["contracted"], "ask_rest" in pages.waits()) == (1_200, True)
    works.paid("advance", 1_200)
    assert held(works) == {"contracted": 0, "retention": 90, "paid": 4_110}
    assert findings() == []


def test_a_part_is_the_bank_s_once_less_than_that_is_owed(works: Works, pages: ProjectPages) -> None:
    ended(works, pages, "replaced", 2_000, 2_000)
    back(pages, 1)
    assert [payment.number for payment in back_queries.sent_out(works.project.path, [Money.yuan(2_000)])] == [
        2
    ]


def test_once_the_year_is_over_what_was_asked_back_goes_to_the_treasury(
    works: Works, pages: ProjectPages
) -> None:
    ended(works, pages, "terminated", 4_000)
    works.pass_days(31)
    assert works.cycle.state == "ended"
    close_year(works)
    returned = ledger.balance(works.cycle_id, "returned")
    back(pages, 1)
    assert ledger.balance(works.cycle_id, "returned") == returned + Money.yuan(2_800)
    works.paid("advance", 1_200)
    assert held(works) == {"contracted": 0, "retention": 90, "paid": 4_110}
    assert findings() == []
