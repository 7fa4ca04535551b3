"""Proposals as posts. Hiding takes a proposal's text from view, never the proposal from its procedure."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places.queries import due_after
from micro_projects.deliberation.moderation import holding, queries, review_actions, review_queries, rules
from micro_projects.deliberation.moderation.models import ModerationReview
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import redacted_text
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS


def load_texts(proposal_ids: Sequence[int]) -> dict[int, rules.ContributionText]:
    return {
        proposal.id: rules.ContributionText(
            proposal.author_id,
            f"{list_versions(proposal.id, 1)[-1]}\n{proposal.organisation}".strip(),
            f"/proposals/{proposal.code}",
            proposal.place_id,
            proposal.path,
            proposal.version,
        )
        for proposal in proposal_queries.by_ids(proposal_ids)
    }


def list_versions(proposal_id: int, _since_edition: int) -> list[str]:
    """Return the text of every version, since all of them stay public."""
    query = select(ProposalVersion).filter_by(proposal_id=proposal_id).order_by(ProposalVersion.number)
    return [
        "\n".join(filter(None, (getattr(text, name) for name in FIELD_SPECS)))
        for text in redacted_text.redact_versions(db.session.scalars(query).all(), as_hashed=True)
    ]


def review_new_version(by: Actor, proposal: Proposal, now: datetime) -> None:
    """Hold an author's new text if the policy says so, and always if it replaces a hidden one."""
    review = review_queries.find_latest_review("proposal", proposal.id) if proposal.version > 1 else None
    if review is not None and review.state in rules.HIDING:
        require(review.state not in rules.WAITING, rules.UNDER_REVIEW)
        if review.state == "hidden":
            audit_trail.apply_transition(review, rules.MACHINE, "rewrite", by=by, at=now)
        review_actions.hold_post(CLOCK_ACTOR, rules.PostKey("proposal", proposal.id), now)
        mask_actions.supersede(review.token)
        return
    if review is not None:
        review_actions.recheck_edited_contribution("proposal", proposal.id, now)
    holding.hold_if_required("proposal", proposal.id, proposal.place_id, now)


def review_attachment(proposal: Proposal, kind: str, said_id: int, now: datetime) -> None:
    """Hold a later photo or an appeal if the policy says so, and always while the proposal is out of view."""
    if queries.hidden("proposal", [proposal.id]):
        review_actions.hold_post(CLOCK_ACTOR, rules.PostKey(kind, said_id), now)
    else:
        holding.hold_if_required(kind, said_id, proposal.place_id, now)


def extend_seconding(proposal_ids: Sequence[int], until: datetime, now: datetime) -> dict[int, datetime]:
    """Return the later seconding deadlines of proposals that were out of view before the batch's, `until`.

    Seconding stays open during review and appeal, and runs again once the text is shown. A review opened after
    `until` adds nothing, so that an author cannot hold up the batch by editing.
    """
    query = select(ModerationReview).where(
        ModerationReview.kind == "proposal",
        ModerationReview.said_id.in_(proposal_ids),
        ModerationReview.state.not_in(("open", "kept")),
        ModerationReview.opened_at < until,
    )
    deadlines = {}
    for review in db.session.scalars(query.order_by(ModerationReview.id)).all():
        is_pending = review.state not in rules.MACHINE.finals
        deadlines[review.said_id] = max(until, review.due_at, due_after(now, 1) if is_pending else until)
    return deadlines
