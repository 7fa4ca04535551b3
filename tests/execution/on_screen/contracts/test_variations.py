"""X6: a variation takes effect only while its money can be posted, and otherwise ends; the reserve is ¥100,000."""

from __future__ import annotations

import pytest

from builders.page_navigation import published_facts
from builders.project_pages import ProjectPages
from builders.projects import Works
from micro_projects.disclosure.open_data import export
from micro_projects.execution.money.funds import project_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.on_screen.procurement import rescope_actions
from micro_projects.execution.project import queries
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.integration, pytest.mark.founded]


def start_works_project(works: Works) -> Works:
    """Works, whose cap is far above the reserve."""
    return works.born(Money.yuan(18_000), "works").procuring().quoted().awarded().contracted().executing()


def put_variation_on_notice(pages: ProjectPages, yuan: int, number: int = 2) -> None:
    pages.vary(yuan, number)
    pages.carried()
    pages.press("officer", "/variation")


def states(works: Works) -> list[str]:
    return [variation.state for variation in queries.variations(works.project.id)]


@pytest.mark.fast
def test_variation_above_reserve_cannot_be_proposed(works: Works, pages: ProjectPages) -> None:
    start_works_project(works.registered())
    assert "可用余额仅¥100,000.00" in pages.vary(100_001, status=422)
    works.born(Money.yuan(18_000), "works").procuring().quoted()
    with pytest.raises(Refused, match="over_reserve"), begin_write() as now:
        rescope_actions.rescope(works.as_("officer"), works.project, Money.yuan(100_001), False, "太贵", now)


@pytest.mark.fast
@pytest.mark.each_database
def test_variation_on_notice_earmarks_its_share_of_reserve(works: Works, pages: ProjectPages) -> None:
    first = start_works_project(works.registered()).code
    second = start_works_project(works).code
    pages.vary(50_000)
    pages.carried()
    works.code = first
    put_variation_on_notice(pages, 60_000)
    works.code = second
    page = pages.opens("officer", "/variation")
    assert "不能确认：变更预备金可用余额仅¥40,000.00" in page.text
    assert "确认变更</button>" not in page.html
    with pytest.raises(Refused, match="over_reserve"), begin_write() as now:
        variation_actions.confirm_variation(works.as_("officer"), works.project, now)
    pages.press("officer", "/variation/refuse", reason="预备金不够")
    put_variation_on_notice(pages, 40_000)
    works.pass_days(14)
    assert states(works) == ["refused", "effective"]
    assert funds_queries.balance(works.cycle_id, "variation_reserve") == Money(0)


@pytest.mark.each_database
def test_variation_on_notice_lapses_with_reason_if_reserve_runs_short(
    works: Works, pages: ProjectPages
) -> None:
    other = works.born().project
    start_works_project(works.registered())
    put_variation_on_notice(pages, 100_000)
    facts = {"council": False, "days": 0, "fen": 100, "number": 1, "scope": False}
    with begin_write() as now:  # as an earlier release, which kept nothing for what was on notice
        project_actions.add(
            works.as_("officer"), other.subject, Money.yuan(1), build_message("追加"), facts, now
        )
    works.pass_days(14)
    assert "已无法生效" in pages.read("", "/plan")
    assert "变更预备金余额不足" in pages.read("", "/plan")
    assert "变更预备金余额不足" in published_facts("project.variation_ended")[0]
    for login in ("worker1", "officer", "contractor1"):
        assert "第1号变更已无法生效：变更预备金余额不足。" in pages.letters(login)
    assert works.verified(1, 2).accepted().project.state == "accepted"


def test_pending_reduction_limits_milestone_payment(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000)
    put_variation_on_notice(pages, -2_500, 1)
    works.verified(1)
    assert "尚可申请¥500.00" in pages.read("contractor1", "/payments/new")
    with pytest.raises(Refused, match="not_payable"):
        works.paid("milestone", 3_000, 1)
    works.paid("milestone", 500, 1).pass_days(14)
    assert states(works) == ["effective"]
    assert works.verified(2).accepted().paid("milestone", 7_000, 2).settled().project.state == "settled"


def test_increase_cannot_be_confirmed_after_milestone_is_verified(works: Works, pages: ProjectPages) -> None:
    works.to_execution()
    pages.vary(1_000)
    works.verified(1, 2)
    assert "不能确认：“第2步”已核实" in pages.read("officer", "/variation")
    with pytest.raises(Refused, match="verified_already"), begin_write() as now:
        variation_actions.confirm_variation(works.as_("officer"), works.project, now)


def test_variation_error_explains_that_all_milestones_are_verified(works: Works, pages: ProjectPages) -> None:
    works.to_execution().verified(1, 2)
    assert pages.vary(1_000, status=409).refusal == "verified_already"


def test_variation_amount_without_direction_is_rejected(works: Works, pages: ProjectPages) -> None:
    milestone = queries.milestone(works.to_execution().project.id, 2)
    typed = {
        "milestone": milestone.id,
        "direction": "same",
        "amount": "500",
        "days": "5",
        "reason": "多装一张",
    }
    assert "请在上方选择追加或核减" in pages.press("worker1", "/vary", 422, **typed)


@pytest.mark.parametrize("yuan", [0, 100, -100])
def test_log_records_which_milestone_was_extended(works: Works, yuan: int) -> None:
    project = start_works_project(works.registered()).project
    with begin_write() as now:
        second = queries.milestones(queries.contract(project.id).id)[1]
        variation_actions.propose_variation(
            works.as_("worker1"), project, second, Money.yuan(yuan), 7, False, "下雨", now
        )
        variation_actions.confirm_variation(works.as_("officer"), project, now)
    history = export.dataset(works.founded.place(), 2026).lives[works.code]
    assert [milestone.moved for milestone in history.contract.milestones] == [0, 7]
