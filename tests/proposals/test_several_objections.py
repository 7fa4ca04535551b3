"""Objections that come beside each other, or late: each is answered, and nothing is left waiting."""

from __future__ import annotations

from datetime import timedelta

import pytest

from makers import conditions
from makers.council import Council
from makers.objecting import Objecting, newest
from makers.proposals import Story
from micro_projects.cycles import hookspecs as cycle_hooks
from micro_projects.disclosure import hookspecs as disclosure_hooks
from micro_projects.disclosure.log import queries as notices
from micro_projects.proposals import desk_queries
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support.statements import VISITOR, counted

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def visits(story: Story) -> Objecting:
    return Objecting(story)


def two_to_d1(story: Story, visits: Objecting) -> tuple[Proposal, str, str]:
    proposal = story.screened()
    while notices.newest(proposal.id, "D1") is None:
        story.pass_days(1)
    made = (
        visits.objects(who, newest(proposal, "D1"), proposal.code) for who in ("resident02", "resident03")
    )
    first, second = map(visits.takes_up, made)
    return proposal, first, second


def test_who_upheld_one_objection_answers_the_next_but_none_to_the_correction(
    story: Story, visits: Objecting
) -> None:
    proposal, first, second = two_to_d1(story, visits)
    who = visits.handler(first)
    visits.decides(first, "fact")
    assert second.rpartition("/")[2] in visits.sees(who, "/desk")
    visits.presses(who, second, "/decide", outcome="rejected", answer="不成立。")
    third = visits.objects("resident04", newest(proposal, "D1"), proposal.code)
    assert third.rpartition("/")[2] not in visits.sees(who, "/desk")


def test_of_two_deadlines_for_a_new_version_the_later_holds(story: Story, visits: Objecting) -> None:
    proposal, first, second = two_to_d1(story, visits)
    visits.decides(first)
    story.pass_days(7)
    visits.decides(second)
    early, late = map(queries.rerun_until, queries.pending_reruns(proposal.id))
    assert f"等提案人最迟{last_minute(late)}修改文本" in visits.sees("", f"/proposals/{proposal.code}")
    assert [one.deadline for one in desk_queries.desk(story.as_("resident01"), story.now)] == [late]
    with counted() as asked:
        story.app.test_client().get(f"/proposals/{proposal.code}")
    assert len(asked) <= VISITOR
    story.pass_days((late - story.now - timedelta(seconds=1)).days)
    assert early < story.now < late
    assert queries.by_id(proposal.id).state == "screened_in"
    story.pass_days(1)
    assert queries.by_id(proposal.id).state == "lapsed"


def assessed(story: Story, proposal: Proposal) -> Proposal:
    with begin_write() as now:
        conditions.opine(story.as_("officer"), proposal, proposal.estimate, now)
    return proposal


def before_council(story: Story) -> list[str]:
    return [
        one.code
        for one in cycle_hooks.list_due_motions("proposal.advance", story.founded.community, story.now)
    ]


@pytest.mark.each_database
@pytest.mark.parametrize("outcome", ["fact", "substance", "procedure", "rejected"])
def test_a_letter_to_d1_found_after_deliberation_began_holds_the_council(
    story: Story, visits: Objecting, outcome: str
) -> None:
    proposal = assessed(story, story.deliberating())
    at = visits.takes_up(visits.letter(newest(proposal, "D1"), proposal.code))
    assert before_council(story) == []
    assert "议事会暂时不能表决" in visits.sees("", f"/proposals/{proposal.code}")
    visits.decides(at, outcome)
    if outcome == "substance":
        assert "请修改文本" in visits.sees("resident01", "/desk")
        visits.presses("resident01", f"/proposals/{proposal.code}/amend", "", title="两张座椅")
        assessed(story, queries.by_id(proposal.id))
    assert newest(proposal, "D1").number == (1 if outcome == "rejected" else 2)
    assert before_council(story) == []
    story.pass_days(25)
    assert before_council(story) == [proposal.code]


def test_a_letter_found_during_the_vote_puts_the_item_off(story: Story, visits: Objecting) -> None:
    proposal = assessed(story, story.deliberating())
    council = Council(story.app, story.clock, story.founded)
    council.convene()
    council.open()
    council.open_item(1)
    council.call()
    council.vote(yes=range(1, 17))
    visits.letter(newest(proposal, "D1"), proposal.code)
    assert council.declare() == "put_off"
    assert queries.by_id(proposal.id).state == "deliberating"


def upheld(story: Story, proposal: Proposal, kind: str) -> None:
    with begin_write() as now:
        by = story.as_("officer2")
        disclosure_hooks.apply_upheld_objection(
            "proposal", proposal.id, newest(proposal, kind), "substance", by, now
        )


def test_what_the_council_advanced_meanwhile_comes_back_to_be_amended(
    story: Story, visits: Objecting
) -> None:
    proposal = story.advanced()
    upheld(story, proposal, "D1")
    assert queries.by_id(proposal.id).state == "deliberating"
    visits.presses("resident01", f"/proposals/{proposal.code}/amend", "", title="两张座椅")


@pytest.mark.parametrize("kind", ["D1", "D2"])
def test_what_has_gone_on_the_ballot_owes_no_version(story: Story, visits: Objecting, kind: str) -> None:
    proposal = story.selected()
    upheld(story, proposal, kind)
    assert not queries.rerun_pending(proposal.id)
    assert "请修改文本" not in visits.sees("resident01", "/letters")
