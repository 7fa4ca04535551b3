"""If a partly reclaimed advance is returned in full, the contractor owes nothing and keeps what it earned.

The contract is ¥16,000 with an advance of ¥4,000. The first milestone (30%) earns ¥1,200, so ¥2,800 is reclaimed.
"""

from __future__ import annotations

import io
from pathlib import Path

import pytest
from execution.on_screen.payments.test_no_blocked_funds import get_project_balances, read_account_amount

from builders.batches import close_year
from builders.project_pages import ProjectPages
from builders.projects import Works
from micro_projects.execution import integrity
from micro_projects.execution.money.bank.statements import returned_payment_queries
from micro_projects.execution.money.funds import integrity as funds_integrity
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.project import hook_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.supervision.library.models import PastProject
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import run
from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def end_contract_after_advance(works: Works, pages: ProjectPages, how: str, *yuan: int) -> None:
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


def reverse_payment(pages: ProjectPages, number: int, cause: str = "bank") -> None:
    pages.press("finance", f"/payments/{number}/reverse", cause=cause, reason="户名不符")
    pages.press("officer", f"/payments/{number}/reverse/confirm")


def findings() -> list[object]:
    return [finding for check in (*funds_integrity.CHECKS, *integrity.CHECKS) for finding in check()]


def assert_bundle_verifies(works: Works, folder: Path) -> None:
    works.pass_days(1)
    year, output = folder / "year.zip", io.StringIO()
    year.write_bytes(b"".join(bundle.make("FT-LH/2026")))
    assert run([str(year)], output, output) == 3, output.getvalue()


def settle_next_contract(works: Works) -> None:
    """The next contract, of ¥9,000, is done, paid and settled."""
    works.verified(1).pass_days(31)
    works.accepted().paid("milestone", 9_000, 1, "B-1").settled().pass_days(1)


def get_library_cost(works: Works) -> Money:
    db.session.expire_all()
    return db.session.get_one(PastProject, works.project.id).spent


@pytest.mark.each_database
@pytest.mark.parametrize("how", ["replaced", "terminated"])
def test_returned_advance_clears_debt_and_leaves_earned_part_claimable(
    works: Works, pages: ProjectPages, how: str, tmp_path: Path
) -> None:
    end_contract_after_advance(works, pages, how, 4_000)
    account = (works.project.id, "committed") if how == "replaced" else (works.cycle_id, "pool")
    before = funds_queries.balance(*account)
    reverse_payment(pages, 1)
    assert get_project_balances(works) == {"contracted": 1_200, "retention": 90, "paid": 2_910}
    assert funds_queries.balance(*account) == before + Money.yuan(2_800)
    assert ("reclaim" in pages.waits(), "ask_rest" in pages.waits()) == (False, True)
    assert "无需再退回预付款。经核实的工作尚有¥1,200.00未支付" in pages.letters("contractor1")
    page = pages.read("finance")
    assert [phrase for phrase in ("尚未退回", "前退回", "登记收回的预付款") if phrase in page] == []
    works.paid("advance", 1_200)
    assert (get_project_balances(works)["contracted"], "ask_rest" in pages.waits()) == (0, False)
    assert hook_queries.is_unfinished(works.cycle_id) == (how == "replaced")
    assert findings() == []
    assert_bundle_verifies(works, tmp_path)


@pytest.mark.parametrize("how", ["replaced", "terminated"])
def test_wrong_amount_does_not_cancel_an_advance_that_is_owed_back(
    works: Works, pages: ProjectPages, how: str
) -> None:
    end_contract_after_advance(works, pages, how, 4_000)
    answer = pages.press("finance", "/payments/1/reverse", 409, cause="amount", reason="数字录错")
    assert answer.refusal == "amount_needs_return"
    assert "reclaim" in pages.waits()


@pytest.mark.each_database
@pytest.mark.parametrize("how", ["replaced", "terminated"])
def test_partly_returned_advance_reduces_contractor_debt(works: Works, pages: ProjectPages, how: str) -> None:
    end_contract_after_advance(works, pages, how, 1_000, 3_000)
    reverse_payment(pages, 1)
    assert "应退回的预付款减为¥1,800.00" in pages.letters("contractor1")
    assert "预付款¥1,800" in pages.read("")
    assert "¥1,800.00" in pages.read("finance", "/reclaim")
    pages.press("finance", "/reclaim")
    assert get_project_balances(works) == {"contracted": 0, "retention": 90, "paid": 4_110}
    assert (
        pages.press("finance", "/payments/2/reverse", 409, cause="bank", reason="户名不符").refusal
        == "advance_reclaimed"
    )
    assert findings() == []


def test_repayment_cannot_be_recorded_while_advance_reversal_is_open(
    works: Works, pages: ProjectPages
) -> None:
    end_contract_after_advance(works, pages, "replaced", 3_000, 1_000)
    pages.press("finance", "/payments/1/reverse", cause="bank", reason="户名不符")
    assert pages.press("finance", "/reclaim", 409).refusal == "reversal_open"
    pages.press("officer", "/payments/1/reverse/confirm")
    reverse_payment(pages, 2)
    assert get_project_balances(works) == {"contracted": 1_200, "retention": 90, "paid": 2_910}


@pytest.mark.parametrize(("when", "cause"), [("before", "bank"), ("after", "mistake")])
def test_final_account_balances_if_advance_returns_before_or_after_it(
    works: Works, pages: ProjectPages, when: str, cause: str, tmp_path: Path
) -> None:
    """¥2,800 are in no payment plan, and as much was not earned."""
    end_contract_after_advance(works, pages, "replaced", 4_000)
    pages.next_firm("contractor1", 9_000)
    if when == "before":
        reverse_payment(pages, 1, cause)
        assert "决算结余" not in pages.read("", "/postings")
        foreseen = read_account_amount(pages.opens("", "/account").html, "决算时预计结余")
    settle_next_contract(works)
    if when == "after":
        reverse_payment(pages, 1, cause)
    else:
        assert f"结余{foreseen}已退回" in pages.read("", "/account")
    page = pages.opens("", "/account").html
    assert get_project_balances(works)["contracted"] == 1_200
    assert read_account_amount(page, "应付各承接单位合计") == str(get_library_cost(works)) == "¥13,200.00"
    assert (
        read_account_amount(page, "结余退回：年度资金"),
        read_account_amount(page, "结余以外的退回资金"),
    ) == (
        "¥2,800.00",
        "¥2,000.00",
    )
    assert ("其中：决算后冲回" in page) == (when == "after")
    assert findings() == []
    assert_bundle_verifies(works, tmp_path)


@pytest.mark.each_database
def test_library_cost_excludes_advance_still_owed_at_settlement(works: Works, pages: ProjectPages) -> None:
    end_contract_after_advance(works, pages, "replaced", 1_000, 500, 2_500)
    pages.next_firm("contractor1", 9_000)
    reverse_payment(pages, 1)
    settle_next_contract(works)
    assert get_library_cost(works) == Money.yuan(13_200)
    reverse_payment(pages, 2)
    pages.press("finance", "/reclaim")
    assert get_library_cost(works) == Money.yuan(13_200)


@pytest.mark.parametrize("back_before", [False, True])
def test_open_data_final_value_equals_library_cost(
    works: Works, pages: ProjectPages, client: Client, back_before: bool, tmp_path: Path
) -> None:
    end_contract_after_advance(works, pages, "replaced", 1_000, 3_000)
    pages.next_firm("contractor1", 9_000)
    reverse_payment(pages, 1)
    if back_before:
        pages.press("finance", "/reclaim")
    settle_next_contract(works)
    if not back_before:
        pages.press("finance", "/reclaim")
    (project,) = client.get("/open-data/FT-LH/2026/oc4ids.json").json["projects"]
    assert (
        Money.yuan(project["completion"]["finalValue"]["amount"])
        == get_library_cost(works)
        == Money.yuan(13_200)
    )
    assert_bundle_verifies(works, tmp_path)


@pytest.mark.each_database
@pytest.mark.parametrize(("first", "second"), [("mistake", "bank"), ("bank", "mistake")])
@pytest.mark.parametrize("parts", [(1_000, 3_000), (3_000, 1_000)])
def test_earned_advance_stays_claimable_for_any_reversal_cause(
    works: Works, pages: ProjectPages, first: str, second: str, parts: tuple[int, int]
) -> None:
    end_contract_after_advance(works, pages, "terminated", *parts)
    reverse_payment(pages, 1, first)
    reverse_payment(pages, 2, second)
    assert (get_project_balances(works)["contracted"], "ask_rest" in pages.waits()) == (1_200, True)
    works.paid("advance", 1_200)
    assert get_project_balances(works) == {"contracted": 0, "retention": 90, "paid": 4_110}
    assert findings() == []


def test_instalment_above_remaining_debt_is_a_bank_return_candidate(
    works: Works, pages: ProjectPages
) -> None:
    end_contract_after_advance(works, pages, "replaced", 2_000, 2_000)
    reverse_payment(pages, 1)
    assert [
        payment.number
        for payment in returned_payment_queries.sent_out(works.project.path, [Money.yuan(2_000)])
    ] == [2]


def test_unearned_advance_returned_after_year_end_is_unspent(works: Works, pages: ProjectPages) -> None:
    end_contract_after_advance(works, pages, "terminated", 4_000)
    works.pass_days(31)
    assert works.cycle.state == "ended"
    close_year(works)
    unspent = funds_queries.balance(works.cycle_id, "unspent")
    reverse_payment(pages, 1)
    assert funds_queries.balance(works.cycle_id, "unspent") == unspent + Money.yuan(2_800)
    works.paid("advance", 1_200)
    assert get_project_balances(works) == {"contracted": 0, "retention": 90, "paid": 4_110}
    assert findings() == []
