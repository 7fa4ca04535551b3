"""Members of an author's household cannot decide on the proposal and are not asked to."""

from __future__ import annotations

import pytest

from builders.proposals import Story
from builders.visitors import Visits
from micro_projects.community.people.actions import give_role
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals import next_steps
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.proposals.screening.decision_actions import Ruling, decide
from micro_projects.web.transactions import begin_write
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]
HOUSEMATE, NEIGHBOUR = "resident02", "resident03"


def grant_role(story: Story, role: str, *logins: str) -> None:
    place = place_queries.place("FT-LH" if role == "worker" else "FT")
    with begin_write() as now:
        for login in logins:
            give_role(story.as_("admin"), place, story.as_(login).id, role, now.date(), None, now)


def has_link(story: Story, login: str, at: str, tail: str) -> bool:
    return f'{tail}"' in Visits(story.app, story.clock).opens(login, at).html


def has_task(story: Story, login: str, what: str) -> bool:
    return what in [item.what for item in list_package_tasks("proposals", story.as_(login), story.now)]


@pytest.mark.each_database
def test_officer_in_author_household_cannot_screen_proposal(story: Story) -> None:
    proposal = story.seconded()
    at = f"/proposals/{proposal.code}"
    grant_role(story, "officer", HOUSEMATE, NEIGHBOUR)
    with pytest.raises(Refused, match="own_interest"), begin_write() as now:
        screening_actions.screen(story.as_(HOUSEMATE), proposal, True, None, "要件齐备。", now)
    for login, asked in ((HOUSEMATE, False), (NEIGHBOUR, True)):
        assert has_task(story, login, next_steps.SCREEN) is asked
        assert has_link(story, login, at, "/screening") is asked
    assert Visits(story.app, story.clock).sees(HOUSEMATE, f"{at}/screening", 403).refusal == "own_interest"


def test_worker_in_author_household_can_prepare_screening(story: Story) -> None:
    at = f"/proposals/{story.seconded().code}"
    grant_role(story, "worker", HOUSEMATE)
    assert has_link(story, HOUSEMATE, at, "/screening")
    Visits(story.app, story.clock).presses(HOUSEMATE, f"{at}/screening", "/prepare", note="没有发现问题。")


def test_officer_in_author_household_cannot_approve_proposal(story: Story) -> None:
    proposal = story.selected()
    grant_role(story, "officer", HOUSEMATE, NEIGHBOUR)
    with pytest.raises(Refused, match="own_interest"), begin_write() as now:
        decide(story.as_(HOUSEMATE), proposal, Ruling(True, "福街会1号", None, ""), now)
    for login, asked in ((HOUSEMATE, False), (NEIGHBOUR, True)):
        assert has_task(story, login, next_steps.DECIDE) is asked
        assert has_link(story, login, f"/proposals/{proposal.code}", "/decision") is asked


def test_district_sees_screening_link_only_when_overdue(story: Story) -> None:
    at = f"/proposals/{story.seconded().code}"
    assert not has_link(story, "district", at, "/screening")
    story.pass_days(20)
    assert has_link(story, "district", at, "/screening")


def test_worker_in_author_household_cannot_assess_risk(story: Story) -> None:
    at = f"/proposals/{story.deliberating().code}/risk"
    grant_role(story, "worker", HOUSEMATE)
    assert [has_link(story, who, at, "/assess") for who in (HOUSEMATE, "worker1")] == [False, True]
    assert Visits(story.app, story.clock).sees(HOUSEMATE, f"{at}/assess", 403).refusal == "own_interest"


def test_officer_in_author_household_is_not_offered_opinion_form(story: Story) -> None:
    at = f"/proposals/{story.deliberating().code}/opinion"
    grant_role(story, "officer", HOUSEMATE)
    assert [has_link(story, who, at, "/opinion/price") for who in (HOUSEMATE, "officer")] == [False, True]
