"""A truncated task list says so, and other people's tasks do not use up its limit."""

from dataclasses import replace

import pytest

from builders import conditions
from builders.proposals import TEXT
from micro_projects.kernel.tasks import MOST
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.task_lists import find_task_lines, list_package_tasks
from support.terms import takes_office

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_long_task_list_says_it_is_truncated_and_later_items_move_up(story, client):
    many = [
        story.seconded(replace(TEXT, title=f"第{n}处的休息座椅"), f"resident{20 + n % 40}")
        for n in range(MOST + 1)
    ]
    *first, last = many
    worker, officer = story.as_("worker1"), story.as_("officer")

    def task_codes(package, actor):
        return [item.args["code"] for item in list_package_tasks(package, actor, story.now)]

    client.post("/sign-in", data={"login": "officer", "password": PASSWORD})
    page = client.get("/desk").text
    assert f"其余{MOST + 1 - 3}项" in page
    assert page.count('data-step="proposal.screen"') == MOST
    assert f"仅列出最紧急的 {MOST} 项" in page
    assert [task["code"] for task in find_task_lines(officer, story.now, "proposal.screen")] == [
        proposal.code for proposal in first
    ]

    with begin_write() as now:
        for proposal in first:
            screening_actions.prepare_screening(worker, proposal, None, "没有发现问题。", now)
    assert task_codes("proposals", worker) == [last.code]

    with begin_write() as now:
        for proposal in many:
            screening_actions.screen(officer, proposal, True, None, "形式要件齐备。", now)
    assert "至少有" not in client.get("/desk").text
    story.pass_until(last, "deliberating")
    with begin_write() as now:
        for proposal in first:
            conditions.give_legality_opinion(officer, proposal, now)
    takes_office(story.founded, "resident10", "counsel", "FT")
    counsel = story.as_("resident10")
    assert task_codes("deliberation", counsel) == [last.code]
    assert len(task_codes("deliberation", officer)) == len(many)


def test_person_with_two_roles_gets_task_once(story):
    proposal = story.advanced()
    both = replace(
        story.as_("worker1"), holdings=story.as_("worker1").holdings + story.as_("officer").holdings
    )
    assert [item.args["code"] for item in list_package_tasks("proposals", both, story.now)] == [proposal.code]
