"""A change to an open item's subject neither blocks the session nor undoes a vote."""

from __future__ import annotations

from dataclasses import replace
from io import BytesIO

import pytest
from pypdf import PdfReader

from builders import conditions
from builders.council import Council, FakeAgendaSource
from builders.objections import Objecting
from builders.proposals import OTHER, TEXT, Story
from micro_projects.deliberation.council.motions import vote_effects
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.subject import Subject
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
WHY = "议这一项的时候，这件事有了变化"


@pytest.fixture
def story(council: Council) -> Story:
    return Story(council.app, council.clock, council.founded).begin()


def opened(story: Story, council: Council) -> Proposal:
    """A proposal whose item is open."""
    proposal = story.deliberating()
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
    council.convene("楼道堆物")
    council.open()
    council.open_item(1)
    return proposal


def assert_item_deferred_and_session_continues(visits: Objecting, council: Council) -> None:
    at = f"/sessions/{council.code}"
    assert council.item().state == "put_off"
    assert WHY in visits.sees("moderator", f"{at}/chair")
    assert WHY in visits.sees("", at)
    visits.presses("moderator", f"{at}/chair", "/items/2/open")
    assert WHY not in visits.sees("moderator", f"{at}/chair")
    assert WHY in visits.presses("moderator", f"{at}/chair", "/close").text  # the minutes


@pytest.mark.parametrize("what", ["withdraw", "amend"])
def test_vote_cannot_open_on_changed_subject(story: Story, council: Council, what: str) -> None:
    proposal, visits = opened(story, council), Objecting(story)
    if what == "withdraw":
        visits.sends("resident01", f"/proposals/{proposal.code}/withdraw")
    else:
        visits.presses("resident01", f"/proposals/{proposal.code}/amend", "", title="两张座椅")
    visits.sends("moderator", f"/sessions/{council.code}/motions/1/call", form="open")
    assert_item_deferred_and_session_continues(visits, council)


def test_the_session_goes_on_when_the_author_withdraws_during_the_vote(
    story: Story, council: Council
) -> None:
    proposal, visits = opened(story, council), Objecting(story)
    council.call()
    council.vote(yes=range(1, 17))
    visits.sends("resident01", f"/proposals/{proposal.code}/withdraw")
    visits.sends("moderator", f"/sessions/{council.code}/motions/1/declare")
    assert_item_deferred_and_session_continues(visits, council)


def test_proposal_cannot_be_changed_during_vote(story: Story, council: Council) -> None:
    other = story.screened(True, OTHER, "resident02")
    proposal = opened(story, council)
    author, joint = story.as_("resident01"), replace(TEXT, title="两张座椅")
    with begin_write() as now:
        offer = amendment_actions.offer_merge(story.as_("resident02"), other, [proposal], joint, now)
    council.call()
    council.vote(no=range(1, 17))
    for change in (
        lambda now: amendment_actions.amend(author, proposal, joint, now),
        lambda now: amendment_actions.answer_merge(author, offer, proposal, True, now),
        lambda now: conditions.give_opinions(story.as_("officer"), proposal, Money.yuan(9_000), now),
    ):
        with pytest.raises(Refused) as caught, begin_write() as now:
            change(now)
        assert caught.value.refusal.code == "being_voted_on"
    assert council.declare() == "lost"
    assert proposal_queries.by_id(proposal.id).state == "not_advanced"


def test_subject_changed_after_referral_can_only_be_denied(
    story: Story, council: Council, monkeypatch: pytest.MonkeyPatch
) -> None:
    waits = FakeAgendaSource(Subject("proposal", story.screened(False).id)).answer(
        "proposal.readmit", monkeypatch
    )
    council.convene()
    council.open(21)
    council.open_item(1)
    for n in range(1, 18):
        council.recuse(n)
    assert council.call() == "to_office"
    waits.due = False
    about = (council.as_("officer"), council.session, council.motion())
    with pytest.raises(Refused) as caught, begin_write() as now:
        vote_effects.decide_in_office(*about, True, "同意。", now)
    assert caught.value.refusal.code == "not_granted_any_more"
    with begin_write() as now:
        vote_effects.decide_in_office(*about, False, "已经撤回。", now)
    assert (council.motion().state, waits.decided) == ("denied", [])


@pytest.mark.each_database
def test_members_see_the_place_a_members_authorship_and_the_defeat_of_the_same_text(
    story: Story, council: Council
) -> None:
    first = story.screened(True, TEXT, "resident01")
    again = story.deliberating(replace(TEXT, title="换个名称"), "council05")
    with begin_write() as now:
        for proposal in (first, again):
            conditions.give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
    council.convene()
    council.open()
    council.open_item(1)
    visits = Objecting(story)
    at = f"/sessions/{council.code}"
    seat = visits.sees("council02", f"{at}/seat")
    assert f"提案所列地点：{TEXT.location}" in seat
    assert "由议事会成员提出" not in seat
    assert "未获通过" not in seat
    council.call()
    council.vote(yes=range(1, 7), no=range(7, 17))
    assert council.declare() == "lost"
    council.open_item(2)
    agenda = PdfReader(BytesIO(visits.browser("council02").get(f"{at}/agenda.pdf").data)).pages
    for text in (
        visits.sees("council02", f"{at}/seat"),
        visits.sees("moderator", f"{at}/chair"),
        "".join("".join(page.extract_text().split()) for page in agenda),
    ):
        assert "本提案由议事会成员提出" in text
        assert f"名称或内容相同的提案{first.code}曾于" in text
        assert "未获通过：赞成6票，反对10票" in text
