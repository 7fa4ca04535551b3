"""Simultaneous and late objections are all answered and leave nothing blocked."""

from __future__ import annotations

from datetime import timedelta

import pytest

from builders import conditions
from builders.council import Council
from builders.objections import Objecting, latest_notice
from builders.proposals import Story
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support.statements import PROPOSAL, record_statements
from support.task_lists import find_task_lines, list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def visits(story: Story) -> Objecting:
    return Objecting(story)


def file_two_objections(story: Story, visits: Objecting) -> tuple[Proposal, str, str]:
    proposal = story.screened()
    while log_queries.newest(proposal.id, "D1") is None:
        story.pass_days(1)
    made = (
        visits.objects(who, latest_notice(proposal, "D1"), proposal.code)
        for who in ("resident02", "resident03")
    )
    first, second = map(visits.takes_up, made)
    return proposal, first, second


def test_officer_who_upheld_objection_handles_others_but_not_those_to_correction(
    story: Story, visits: Objecting
) -> None:
    proposal, first, second = file_two_objections(story, visits)
    who = visits.handler(first)
    visits.decides(first, "fact")
    assert second in visits.opens(who, "/desk").html
    visits.presses(who, second, "/decide", outcome="rejected", answer="不成立。")
    third = visits.objects("resident04", latest_notice(proposal, "D1"), proposal.code)
    lines = find_task_lines(story.as_(who), story.now, third.rpartition("/")[2])
    assert [line["step"] for line in lines] == ["draw.enter_number"]  # a panel is drawn to handle it


def test_later_of_two_amendment_deadlines_applies(story: Story, visits: Objecting) -> None:
    proposal, first, second = file_two_objections(story, visits)
    visits.decides(first)
    story.pass_days(7)
    visits.decides(second)
    early, late = map(queries.rerun_until, queries.pending_reruns(proposal.id))
    assert f"提案人须在{last_minute(late)}前修改文本" in visits.sees("", f"/proposals/{proposal.code}")
    assert [one.deadline for one in list_package_tasks("proposals", story.as_("resident01"), story.now)] == [
        late
    ]
    with record_statements() as asked:
        story.app.test_client().get(f"/proposals/{proposal.code}")
    assert len(asked) <= PROPOSAL
    story.pass_days((late - story.now - timedelta(seconds=1)).days)
    assert early < story.now < late
    assert queries.by_id(proposal.id).state == "screened_in"
    story.pass_days(1)
    assert queries.by_id(proposal.id).state == "lapsed"


def give_opinions(story: Story, proposal: Proposal) -> Proposal:
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
    return proposal


def codes_due_for_council(story: Story) -> list[str]:
    return [
        one.code
        for one in cycle_hookspecs.list_due_motions("proposal.advance", story.founded.community, story.now)
    ]


@pytest.mark.each_database
@pytest.mark.parametrize("outcome", ["fact", "substance", "procedure", "rejected"])
def test_paper_objection_found_during_deliberation_blocks_council_vote(
    story: Story, visits: Objecting, outcome: str
) -> None:
    proposal = give_opinions(story, story.deliberating())
    at = visits.takes_up(visits.letter(latest_notice(proposal, "D1"), proposal.code))
    assert codes_due_for_council(story) == []
    assert "议事会暂时不能表决" in visits.sees("", f"/proposals/{proposal.code}")
    visits.decides(at, outcome)
    if outcome == "substance":
        assert "请修改文本" in visits.sees("resident01", "/desk")
        visits.presses("resident01", f"/proposals/{proposal.code}/amend", "", title="两张座椅")
        give_opinions(story, queries.by_id(proposal.id))
    assert latest_notice(proposal, "D1").number == (1 if outcome == "rejected" else 2)
    assert codes_due_for_council(story) == []
    story.pass_days(25)
    assert codes_due_for_council(story) == [proposal.code]


def test_paper_objection_found_during_council_vote_postpones_item(story: Story, visits: Objecting) -> None:
    proposal = give_opinions(story, story.deliberating())
    council = Council(story.app, story.clock, story.founded)
    council.convene()
    council.open()
    council.open_item(1)
    council.call()
    council.vote(yes=range(1, 17))
    visits.letter(latest_notice(proposal, "D1"), proposal.code)
    assert council.declare() == "put_off"
    assert queries.by_id(proposal.id).state == "deliberating"


def uphold_objection(story: Story, proposal: Proposal, kind: str) -> None:
    with begin_write() as now:
        by = story.as_("officer2")
        disclosure_hookspecs.apply_upheld_objection(
            "proposal", proposal.id, latest_notice(proposal, kind), "substance", by, now
        )


def test_upheld_objection_returns_advanced_proposal_for_amendment(story: Story, visits: Objecting) -> None:
    proposal = story.advanced()
    uphold_objection(story, proposal, "D1")
    assert queries.by_id(proposal.id).state == "deliberating"
    visits.presses("resident01", f"/proposals/{proposal.code}/amend", "", title="两张座椅")


@pytest.mark.parametrize("kind", ["D1", "D2"])
def test_objection_upheld_after_ballot_does_not_request_amendment(
    story: Story, visits: Objecting, kind: str
) -> None:
    proposal = story.selected()
    uphold_objection(story, proposal, kind)
    assert not queries.rerun_pending(proposal.id)
    assert "请修改文本" not in visits.sees("resident01", "/letters")
