"""Permissions and refusal codes of the actions in P7–P9."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import datetime

import pytest
import sqlalchemy as sa

from builders import conditions
from builders.proposals import OTHER, TEXT, Story
from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.inbox.models import Notification
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.discussion import actions, notifications, queries, rules
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.deliberation.discussion.rules import Assessed
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.transactions import begin_write
from support.task_lists import find_task_lines

pytestmark = pytest.mark.founded
JOINT = replace(TEXT, title="座椅和软垫一起做", kind="works", estimate=Money.yuan(50_000))


def refused(code: str, action: Callable[[datetime], object]) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code


def codes(kind: str) -> list[str | None]:
    query = sa.select(LogEntry.subject_code).where(LogEntry.kind == kind)
    return list(db.session.scalars(query.order_by(LogEntry.index)))


def two_deliberating_proposals(story: Story) -> tuple[Proposal, Proposal]:
    first = story.screened()
    second = story.screened(words=OTHER, who="resident02")
    story.pass_until(first, "deliberating")
    return proposal_queries.by_id(first.id), proposal_queries.by_id(second.id)


# -- rules ---------------------------------------------------------------------------------------------


def test_missing_opinion_high_price_or_pending_rerun_blocks_agenda() -> None:
    cap = Money.yuan(200_000)
    assert rules.blocked(1, None, cap, owed=False) == "no_opinion"
    assert rules.blocked(2, Assessed(1, cap), cap, owed=False) == "no_opinion"
    assert rules.blocked(1, Assessed(1, cap + Money(1)), cap, owed=False) == "price"
    assert rules.blocked(1, Assessed(1, cap), cap, owed=True) == "rerun"
    assert rules.blocked(1, Assessed(1, cap), cap, owed=False) is None
    assert rules.blocked(1, Assessed(1, None), cap, owed=False) is None  # infeasible: the council weighs that


def test_merge_requires_all_authors() -> None:
    assert rules.agreed({1: True, 2: True}) is True
    assert rules.agreed({1: True, 2: None}) is None
    assert rules.agreed({1: False, 2: None}) is False


# -- the committee -------------------------------------------------------------------------------------


def test_only_committee_gives_agenda_opinion_once_and_not_early(story: Story) -> None:
    refused(
        "agenda_early", lambda now: actions.opine_on_agenda(story.as_("committee"), story.cycle, "好", now)
    )
    proposal = story.screened()
    story.pass_until(proposal, "deliberating")
    refused("not_allowed", lambda now: actions.opine_on_agenda(story.as_("worker1"), story.cycle, "好", now))
    with begin_write() as now:
        actions.opine_on_agenda(story.as_("committee"), story.cycle, "先办急的。", now)
    refused(
        "agenda_done", lambda now: actions.opine_on_agenda(story.as_("committee"), story.cycle, "好", now)
    )
    story.pass_days(12)
    assert codes("deliberation.agenda_opinion") == ["FT-LH-2026"]
    assert proposal_queries.by_id(proposal.id).state == "deliberating"


def test_missing_committee_opinion_is_disclosed_and_blocks_nothing(story: Story) -> None:
    proposal = story.deliberating()
    story.pass_days(14)
    given = queries.agenda_opinion(story.cycle_id)
    assert given is not None
    assert given.by_id is None
    assert codes("deliberation.agenda_opinion") == ["FT-LH-2026"]
    assert proposal_queries.by_id(proposal.id).state == "deliberating"


# -- amending, merging ---------------------------------------------------------------------------------


def test_amendment_keeps_old_version_and_requires_new_opinion(story: Story) -> None:
    proposal = story.deliberating()
    author = story.as_("resident01")
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, Money.yuan(17_000), now)
    refused("nothing_changed", lambda now: amendment_actions.amend(author, proposal, TEXT, now))
    refused(
        "fields_missing", lambda now: amendment_actions.amend(author, proposal, replace(TEXT, wish=""), now)
    )
    dear = replace(TEXT, estimate=Money(200_000_01))
    refused("over_cap", lambda now: amendment_actions.amend(author, proposal, dear, now))
    with begin_write() as now:
        amendment_actions.amend(author, proposal, replace(TEXT, title="两张座椅"), now)
    assert (proposal.version, proposal.title) == (2, "两张座椅")
    assert proposal_queries.version(proposal.id, 1).title == TEXT.title
    assert opinion_queries.blocked(proposal) == "no_opinion"
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, Money.yuan(17_000), now)
    story.advance(proposal)
    refused("not_deliberating", lambda now: amendment_actions.amend(author, proposal, TEXT, now))
    refused(
        "not_deliberating",
        lambda now: conditions.give_opinions(story.as_("officer"), proposal, Money.yuan(1), now),
    )


def test_proposals_merge_when_all_authors_agree(story: Story) -> None:
    first, second = two_deliberating_proposals(story)
    author, other = story.as_("resident01"), story.as_("resident02")
    refused("merge_needs_others", lambda now: amendment_actions.offer_merge(author, first, [], JOINT, now))
    refused(
        "merge_needs_others", lambda now: amendment_actions.offer_merge(author, first, [first], JOINT, now)
    )
    refused("not_author", lambda now: amendment_actions.offer_merge(other, first, [second], JOINT, now))
    numbered = replace(JOINT, wish=f"{JOINT.wish}请打13800000051。")
    refused(
        "public_contact", lambda now: amendment_actions.offer_merge(author, first, [second], numbered, now)
    )
    with begin_write() as now:
        offer = amendment_actions.offer_merge(author, first, [second], JOINT, now)
    assert [task["deadline"] for task in find_task_lines(other, story.now, "是否同意合并")] == [offer.due_at]
    refused("merge_open", lambda now: amendment_actions.offer_merge(other, second, [first], JOINT, now))
    assert first.version == 1
    refused("merge_closed", lambda now: amendment_actions.answer_merge(author, offer, first, True, now))
    refused("not_author", lambda now: amendment_actions.answer_merge(author, offer, second, True, now))
    with begin_write() as now:
        amendment_actions.answer_merge(other, offer, second, True, now)
    assert (first.state, first.version, first.title) == ("deliberating", 2, JOINT.title)
    assert (second.state, second.merged_into_id) == ("merged", first.id)
    assert audit_trail_hookspecs.find_interested_people("proposal", first.id) == {author.id, other.id}
    refused("merge_closed", lambda now: amendment_actions.answer_merge(other, offer, second, False, now))


def test_an_author_is_not_asked_to_agree_to_their_own_offer(story: Story) -> None:
    own, other = story.screened(), story.screened(words=OTHER, who="resident02")
    second = story.screened(words=replace(TEXT, title="再添两张座椅"))
    story.pass_until(own, "deliberating")
    with begin_write() as now:
        amendment_actions.offer_merge(story.as_("resident01"), own, [second, other], JOINT, now)
    asked = db.session.scalars(
        sa.select(Notification.person_id).where(Notification.msgid == notifications.MERGE_OFFERED)
    )
    assert list(asked) == [other.author_id]


def test_one_refusal_ends_a_merge(story: Story) -> None:
    first, second = two_deliberating_proposals(story)
    with begin_write() as now:
        offer = amendment_actions.offer_merge(story.as_("resident01"), first, [second], JOINT, now)
    with begin_write() as now:
        amendment_actions.answer_merge(story.as_("resident02"), offer, second, False, now, reason="地点不同")
    assert offer.outcome == "declined"
    assert (first.version, second.state) == (1, "deliberating")


def test_a_merge_of_changed_texts_is_stale(story: Story) -> None:
    first, second = two_deliberating_proposals(story)
    with begin_write() as now:
        offer = amendment_actions.offer_merge(story.as_("resident01"), first, [second], JOINT, now)
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), first, replace(TEXT, title="改了"), now)
    with begin_write() as now:
        amendment_actions.answer_merge(story.as_("resident02"), offer, second, True, now)
    assert offer.outcome == "stale"
    assert (first.title, second.state) == ("改了", "deliberating")


# -- the council ---------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("choice", "state"), [("lose", "not_advanced"), ("defer", "deferred"), ("refer", "referred")]
)
def test_council_decision_sets_proposal_state(story: Story, choice: str, state: str) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, choice, story.as_("moderator"), now
        )
    assert proposal.state == state


def test_twice_deferred_proposal_can_still_advance(story: Story) -> None:
    proposal = story.deliberating()
    moderator = story.as_("moderator")
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, Money.yuan(17_000), now)
    for _ in range(2):
        with begin_write() as now:
            cycle_hookspecs.apply_motion_decision("proposal.advance", proposal.id, "defer", moderator, now)
    assert proposal.state == "deferred"
    assert len(cycle_hookspecs.list_due_motions("proposal.advance", proposal.place_id, story.now)) == 1
    story.advance(proposal)
    assert proposal.state == "advanced"
    assert proposal_queries.first_notice(story.cycle_id, "D2") is not None
