"""Hook implementations and event listeners for the discussion of proposals."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from functools import partial

from micro_projects.community.files import hookspecs as file_hookspecs
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.discussion import (
    council_actions,
    hookspecs,
    next_steps,
    page_queries,
    proposal_page_section,
    rules,
)
from micro_projects.deliberation.discussion.comments import queries as comment_queries
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.deliberation.discussion.opinions import review_actions
from micro_projects.deliberation.discussion.opinions.correctable import (
    list_opinion_records,
    list_price_records,
)
from micro_projects.deliberation.discussion.photos import queries as discussion_photo_queries
from micro_projects.deliberation.discussion.questions import queries as question_queries
from micro_projects.deliberation.discussion.questions.correctable import list_reply_records
from micro_projects.deliberation.discussion.site_visits.actions import cancel_visits_of_ended
from micro_projects.deliberation.discussion.site_visits.correctable import list_visit_records
from micro_projects.deliberation.moderation import hookspecs as moderation_hookspecs
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.proposal import procedure
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.i18n.messages import AgendaDue, build_message

TITLE = N_("是否交付表决：提案%(code)s《%(title)s》")
TEXT = N_("同意提案%(code)s《%(title)s》（第%(version)d版，价格%(price)s）交付居民表决。")
TEXT_WITHOUT_PRICE = N_(
    "同意提案%(code)s《%(title)s》（第%(version)d版，专业意见认为不可行，没有价格）交付居民表决。"
)
BY_COUNCIL = {
    TEXT: N_("同意提案%(code)s《%(title)s》（第%(version)d版，价格%(price)s）交付议事会逐项表决。"),
    TEXT_WITHOUT_PRICE: N_(
        "同意提案%(code)s《%(title)s》（第%(version)d版，专业意见认为不可行，没有价格）交付议事会逐项表决。"
    ),
}
"""Variants of the motion texts for cycles in which the council, not the residents, takes the final vote."""


def agenda_due(place_id: int, now: datetime, only: int | None = None) -> list[AgendaDue]:
    """Return an agenda entry for each of a community's proposals that is ready for the motion to advance it (P8).

    `only` limits the result to one proposal id. Cycles whose vote has been counted are skipped.
    """
    return _draft_motions(opinion_queries.before_council(place_id, only), {})


def draft_upcoming(earliest: Mapping[Proposal, datetime | None]) -> list[AgendaDue]:
    """Return the motions to advance those proposals on notice that were assessed at screening."""
    ids = [proposal.id for proposal in earliest]
    opinions = opinion_queries.in_force(ids)
    versions = proposal_queries.versions(ids)
    ready = [
        opinion_queries.ReadyProposal(
            proposal, proposal_queries.cycle_of(proposal), assessed, versions[proposal.id].text_hash
        )
        for proposal in earliest
        if proposal.id in opinions and (assessed := opinions[proposal.id].assessed)
    ]
    return _draft_motions(ready, earliest)


def _draft_motions(
    assessed: Sequence[opinion_queries.ReadyProposal], earliest: Mapping[Proposal, datetime | None]
) -> list[AgendaDue]:
    """Build the motion to advance each assessed proposal that needs a session and is priced within its cap."""
    items = []
    for due in assessed:
        proposal = due.proposal
        if procedure.awaits_summary(proposal, due.cycle):
            continue
        cap = due.cycle.pack.cap(proposal.kind)
        if rules.blocked(proposal.version, due.assessed, cap, owed=False):
            continue
        facts = {"code": proposal.code, "title": proposal.title, "version": proposal.version}
        msgid = TEXT if due.assessed.price is not None else TEXT_WITHOUT_PRICE
        priced = {"price": due.assessed.price} if due.assessed.price is not None else {}
        by_council = due.cycle.pack.for_procedure(proposal.simplified).resolve_by == "council"
        title = build_message(TITLE, code=proposal.code, title=proposal.labelled_title)
        text = build_message(BY_COUNCIL[msgid] if by_council else msgid, **facts, **priced)
        items.append(
            AgendaDue(
                proposal.ref, proposal.code, title, text, due.text_hash, earliest=earliest.get(proposal)
            )
        )
    return items


def motion_decided(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    council_actions.apply_decision(subject_id, choice, by, now)


BINDINGS = (
    disclosure_hookspecs.rebuild_notice.bind("D2", council_actions.rebuild_opinions),
    disclosure_hookspecs.list_correctable.bind("proposal", list_price_records),
    disclosure_hookspecs.list_correctable.bind("proposal", list_opinion_records),
    disclosure_hookspecs.list_correctable.bind("proposal", list_visit_records),
    disclosure_hookspecs.list_correctable.bind("proposal", list_reply_records),
    proposal_hookspecs.select_legality_opinions.bind(page_queries.legality_rows),
    proposal_hookspecs.get_estimated_price.bind(opinion_queries.price),
    cycle_hookspecs.list_due_motions.bind("proposal.advance", agenda_due),
    cycle_hookspecs.list_due_motions_for_subject.bind("proposal.advance", agenda_due),
    cycle_hookspecs.apply_motion_decision.bind("proposal.advance", motion_decided),
    proposal_hookspecs.draft_upcoming_motions.bind("proposal.advance", draft_upcoming),
    proposal_hookspecs.assess_screened_proposal.bind(review_actions.assess_screened),
    proposal_hookspecs.get_deliberation_facts.bind(council_actions.disclosed_facts),
    moderation_hookspecs.get_contributions.bind("comment", comment_queries.get_contribution_texts),
    moderation_hookspecs.list_contribution_versions.bind("comment", comment_queries.editions),
    moderation_hookspecs.get_contributions.bind("question", question_queries.get_contribution_texts),
    file_hookspecs.select_sole_file_reader.bind(
        "comment", partial(discussion_photo_queries.select_sole_reader, "comment")
    ),
    file_hookspecs.select_sole_file_reader.bind(
        "question", partial(discussion_photo_queries.select_sole_reader, "question")
    ),
    file_hookspecs.check_file_owner.bind("comment", discussion_photo_queries.is_authors),
    moderation_hookspecs.get_contribution_photo.bind(
        "comment", partial(discussion_photo_queries.find_photo, "comment")
    ),
    moderation_hookspecs.get_contribution_photo.bind(
        "question", partial(discussion_photo_queries.find_photo, "question")
    ),
    next_step_hookspecs.list_next_steps.bind("deliberation", next_steps.list_steps),
    cycle_hookspecs.collect_awaited_motions.bind(next_steps.list_awaited_motions),
    proposal_hookspecs.proposals_transitioned.bind(cancel_visits_of_ended),
    hookspecs.minutes_finalized.bind(council_actions.post_d2),
    proposal_hookspecs.render_deliberation.bind(proposal_page_section.render_deliberation),
)
