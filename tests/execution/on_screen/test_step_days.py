"""Steps on screen that are typed late keep their own day, with the day of typing beside it."""

from datetime import timedelta

import pytest

from builders.projects import SUPERVISOR
from micro_projects.execution.facts.queries import load_project_facts
from micro_projects.execution.project import queries
from micro_projects.web.formatting import day, short_day
from support.lapses import describe_lapses

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def ago(works, days):
    return works.today() - timedelta(days=days)


def test_pause_typed_late_extends_deadlines_by_its_real_length(works, pages):
    works.born().registered().procuring().quoted().awarded().contracted().pass_days(12)
    ends_on = queries.contract(works.project.id).ends_on
    pages.press("worker1", "/start", 422, happened_on=ago(works, 400))
    pages.press("worker1", "/start", happened_on=ago(works, 11))
    pause = {"reason": "雨季", "happened_on": ago(works, 9), "until_on": ago(works, 5)}
    assert f"{short_day(ago(works, 9))}起暂停" in pages.press("officer", "/suspend", **pause)
    pages.press("officer", "/resume", 422, reason="天晴", happened_on=ago(works, 10))
    page = pages.press("officer", "/resume", reason="天晴", happened_on=ago(works, 4))
    assert f"{short_day(ago(works, 4))}已恢复实施" in page
    assert queries.contract(works.project.id).ends_on == ends_on + timedelta(days=5)
    assert f"{day(ago(works, 9))}（{day(works.today())}录入）" in pages.read("", "/plan")
    assert "实际日期不能早于" in pages.press("officer", "/suspend", 422, **pause)


@pytest.mark.each_database
@pytest.mark.parametrize(("days_after_due", "leads"), [(0, 0), (5, 1)])
def test_backdated_pause_is_a_lead_only_once_work_is_overdue(works, pages, days_after_due, leads):
    works.to_execution()
    milestones = queries.milestones(queries.contract(works.project.id).id)
    due_on = min(milestone.due_on for milestone in milestones if not milestone.delivered_at)
    works.pass_days((due_on - works.today()).days + days_after_due)
    paused_on = ago(works, days_after_due + 1)
    pages.press("officer", "/suspend", reason="雨季", happened_on=paused_on, until_on=ago(works, -3))
    (sentences,) = describe_lapses(works.project.path, works.now, "backdated_step")
    assert [f"所填暂停日期为{day(paused_on, weekday=False)}" in text for text in sentences] == [True] * leads


def test_checks_and_acceptance_count_on_their_own_days(works, pages):
    works.to_execution().verified(1).delivered(2).pass_days(3)
    pages.press(SUPERVISOR, "/milestones/2/inspect", 422, passed="yes", checked_on=ago(works, 4))
    inspected_on = ago(works, 2)
    page = pages.press(SUPERVISOR, "/milestones/2/inspect", passed="yes", checked_on=inspected_on)
    assert f"{day(inspected_on)}（{day(works.today())}录入）" in page
    pages.press("worker1", "/milestones/2/verify", passed="yes", checked_on=inspected_on)
    works.verified(*range(3, len(queries.milestones(queries.contract(works.project.id).id)) + 1))
    works.asked_to_accept().pass_days(3)
    checked_on, accepted_on = ago(works, 2), ago(works, 1)
    ticks = {f"item{number}": "passed" for number in works.items("waiting")}
    pages.press(SUPERVISOR, "/acceptance/cosign", checked_on=checked_on, **ticks)
    hand_over = {"maintainer": "物业", "signed_by": "老周"}
    pages.press("officer", "/acceptance/accept", 422, accepted_on=ago(works, 3), **hand_over)
    pages.press("officer", "/acceptance/accept", accepted_on=accepted_on, **hand_over)
    facts = {(fact.kind, fact.day) for fact in load_project_facts(works.project.id)}
    assert facts >= {("inspection", inspected_on), ("inspection", checked_on), ("acceptance", accepted_on)}
    assert f"{day(accepted_on)}（{day(works.today())}录入）" in pages.read("", "/acceptance")


def test_money_that_came_back_keeps_its_day(works, pages):
    works.to_execution().paid("advance", 4_000).replaced().pass_days(3)
    received_on = ago(works, 2)
    pages.press("finance", "/reclaim", amount="1000", received_on=received_on)
    refunds = [fact for fact in load_project_facts(works.project.id) if fact.kind == "refund"]
    assert [(fact.day, fact.amount.fen) for fact in refunds] == [(received_on, 100_000)]


def test_returned_payment_keeps_its_day(works, pages):
    works.to_execution().paid("advance", 4_000).pass_days(3)
    returned = {"cause": "bank", "reason": "账号有误"}
    pages.press("finance", "/payments/1/reverse", 422, returned_on=ago(works, 4), **returned)
    page = pages.press("finance", "/payments/1/reverse", returned_on=ago(works, 2), **returned)
    assert f"{day(ago(works, 2))}（{day(works.today())}录入）" in page
