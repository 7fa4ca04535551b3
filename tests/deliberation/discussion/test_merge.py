"""Merging proposals: offers, consent, refusal, deadlines, combined supporters and cancellation."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING

import pytest

from builders.objections import Objecting, latest_notice
from builders.proposals import OTHER, TEXT, Story
from micro_projects.deliberation.discussion import queries, rules
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.deliberation.discussion.models import Merge
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals import integrity
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import seconding_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]
JOINT = replace(TEXT, title="座椅和软垫一起做", kind="works", estimate=Money.yuan(50_000))


def offered(story: Story) -> tuple[Proposal, Proposal, Merge]:
    """Two proposals seconded by different people, and an offer to make them one."""
    first = story.screened()
    second = story.seconded(words=OTHER, who="resident02", by=12)
    with begin_write() as now:
        screening_actions.screen(story.as_("officer"), second, True, None, "形式要件齐备。", now)
    story.pass_until(first, "deliberating")
    first, second = proposal_queries.by_id(first.id), proposal_queries.by_id(second.id)
    with begin_write() as now:
        offer = amendment_actions.offer_merge(story.as_("resident01"), first, [second], JOINT, now)
    return first, second, offer


def refusal(story: Story, offer: Merge, proposal: Proposal, agreed: bool, **more: str) -> str:
    with pytest.raises(Refused) as caught, begin_write() as now:
        amendment_actions.answer_merge(story.as_("resident02"), offer, proposal, agreed, now, **more)
    return caught.value.refusal.code


def test_each_author_sees_diff_against_own_text(story: Story, client: Client) -> None:
    _first, second, offer = offered(story)
    address = f"/merges/{offer.token}"
    client.post("/sign-in", data={"login": "resident02", "password": PASSWORD, "next": ""})
    page = client.get(address).text
    own, others = (
        page.index(f"合并文本与《{OTHER.title}》的差异"),
        page.index(f"合并文本与《{TEXT.title}》的差异"),
    )
    assert own < others
    assert "<del>" in page[own:others]
    assert "答复截止时间为" in page
    assert client.post(address, data={"proposal": second.code}).status_code == 422
    without = client.post(address, data={"proposal": second.code, "agreed": "no"})
    assert without.status_code == 422
    assert without.refusal == "reason_needed"
    but = client.post(address, data={"proposal": second.code, "agreed": "yes", "reason": "软垫要保留"})
    assert (but.status_code, "不能附带条件" in but.text, "软垫要保留" in but.text) == (422, True, True)
    assert (
        client.post(address, data={"proposal": second.code, "agreed": "no", "reason": "软垫更急"}).status_code
        == 303
    )
    assert "不同意：软垫更急" in client.get(address).text


def test_supporters_carry_over_to_merged_proposal_once(story: Story) -> None:
    first, second, offer = offered(story)
    first_supporters, second_supporters = (seconding_queries.seconders(p.id) for p in (first, second))
    assert first_supporters & second_supporters
    assert first_supporters ^ second_supporters
    with begin_write() as now:
        amendment_actions.answer_merge(story.as_("resident02"), offer, second, True, now)
    assert seconding_queries.seconders(first.id) == first_supporters | second_supporters
    assert first.seconds == len(first_supporters | second_supporters)
    assert list(integrity.seconds()) == []


def test_merge_offer_expires_at_deadline(story: Story) -> None:
    _first, second, offer = offered(story)
    assert refusal(story, offer, second, False) == "reason_needed"
    assert offer.due_at - story.now > timedelta(days=rules.MERGE_DAYS - 1)
    story.clock.forward(offer.due_at - story.now)
    assert refusal(story, offer, second, True) == "merge_late"
    tick(story.app)
    db.session.rollback()
    db.session.expire_all()
    assert queries.merge_by_id(offer.id).outcome == "expired"
    assert refusal(story, queries.merge_by_id(offer.id), second, True) == "merge_closed"


def test_withdrawing_proposal_ends_merge_offer(story: Story) -> None:
    first, second, offer = offered(story)
    tick(story.app)
    db.session.rollback()
    assert queries.merge_by_id(offer.id).outcome == "open"
    with begin_write() as now:
        proposal_actions.withdraw(story.as_("resident02"), second, now)
    tick(story.app)
    db.session.rollback()
    db.session.expire_all()
    assert queries.merge_by_id(offer.id).outcome == "stale"
    assert queries.open_merges([first.id]) == []


def test_amending_proposal_ends_merge_offer(story: Story) -> None:
    first, _second, offer = offered(story)
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), first, replace(TEXT, title="改了"), now)
    tick(story.app)
    db.session.rollback()
    db.session.expire_all()
    assert queries.merge_by_id(offer.id).outcome == "stale"


def test_held_proposal_cannot_merge_until_objection_ends(story: Story) -> None:
    _, second, offer = offered(story)
    visits = Objecting(story)
    at = visits.letter(latest_notice(second, "D1"), second.code)
    assert refusal(story, offer, second, True) == "held"
    visits.decides(visits.takes_up(at), "fact")
    assert refusal(story, offer, second, True) == "notice_running"
    story.pass_days(21)
    with begin_write() as now:
        first = proposal_queries.by_id(offer.survivor_id)
        offer = amendment_actions.offer_merge(story.as_("resident01"), first, [second], JOINT, now)
        amendment_actions.answer_merge(story.as_("resident02"), offer, second, True, now)
    assert second.state == "merged"


def test_paper_objection_entered_after_merge_applies_to_merged_proposal(story: Story) -> None:
    first, second, offer = offered(story)
    story.pass_days(1)
    with begin_write() as now:
        amendment_actions.answer_merge(story.as_("resident02"), offer, second, True, now)
    visits = Objecting(story)
    at = visits.letter(latest_notice(second, "D1"), second.code)
    assert JOINT.title in visits.sees("", at)
    visits.decides(visits.takes_up(at))
    assert proposal_queries.rerun_pending(first.id)
