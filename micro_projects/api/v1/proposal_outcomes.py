"""What was decided about a proposal, and why, as its page shows it."""

from __future__ import annotations

from typing import Any

from marshmallow import Schema, fields

from micro_projects.api.v1.schemas import (
    Label,
    build_url,
    describe,
)
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.moderation.rules import GROUNDS
from micro_projects.disclosure.masks.rules import has_placeholder
from micro_projects.proposals.prior_review import queries as prior_review_queries
from micro_projects.proposals.proposal import display
from micro_projects.proposals.proposal.grounds import LEGAL_GROUNDS, list_grounds
from micro_projects.proposals.proposal.page_queries import ProposalPage


class Screening(Schema):
    """The check of a proposal's form and eligibility."""

    passed = fields.Boolean()
    ground = fields.String(allow_none=True, **describe("The rule that it failed."))
    reason = fields.String()
    at = fields.DateTime()


class PriorReview(Schema):
    """The decision of the body that reviews screened proposals, where the rules name one."""

    by = fields.String()
    forwarded = fields.Boolean()
    reason = fields.String()
    held_on = fields.Date()


class ScreeningAppeal(Schema):
    """The author's appeal against screening or prior review."""

    text = fields.String()
    at = fields.DateTime()
    readmitted = fields.Boolean(allow_none=True, **describe("Null until it is decided."))


class Approval(Schema):
    """The latest decision on approving a selected proposal."""

    approved = fields.Boolean()
    ground = Label(LEGAL_GROUNDS, "ground", allow_none=True)
    reason = fields.String(attribute="reason_told")
    at = fields.DateTime()


class Moderation(Schema):
    """Why a placeholder stands in for the text."""

    held = fields.Boolean(**describe("True if it awaits review before publication; false if it was hidden."))
    ground = Label(GROUNDS, "ground", allow_none=True)
    reason = fields.String()
    url = fields.String(**describe("The review's page, on which the author can appeal."))


class ProposalOutcomes(Schema):
    """The decisions on a proposal. Each is null until it is made."""

    supporters_needed = fields.Integer()
    due_at = fields.DateTime(
        allow_none=True, **describe("The deadline of the current step, such as seconding.")
    )
    screening = fields.Nested(Screening, allow_none=True)
    prior_review_decision = fields.Nested(PriorReview, allow_none=True)
    appeal = fields.Nested(ScreeningAppeal, allow_none=True)
    approval = fields.Nested(Approval, allow_none=True)
    moderation = fields.Nested(Moderation, allow_none=True)
    merged_into = fields.String(allow_none=True)
    carried_to = fields.String(allow_none=True, **describe("Its code in a later batch."))


def load_outcomes(page: ProposalPage, screening_reason: str | None) -> dict[str, Any]:
    """Return the values of `ProposalOutcomes`. `screening_reason` has been redacted and corrected."""
    return {
        "supporters_needed": page.cycle.pack.seconders if not page.proposal.by_committee else 0,
        "due_at": display.deadline(page),
        "screening": _present_screening(page, screening_reason),
        "prior_review_decision": _load_prior_review(page),
        "appeal": page.appeal,
        "approval": page.decision,
        "moderation": _load_moderation(page),
        "merged_into": page.merged_into,
        "carried_to": page.carried_to,
    }


def _present_screening(page: ProposalPage, reason: str | None) -> dict[str, Any] | None:
    screening = page.screening
    if screening is None or screening.decided_at is None:
        return None
    ground = list_grounds(page.cycle.pack).get(screening.ground or "")
    return {"passed": screening.passed, "ground": ground, "reason": reason or "", "at": screening.decided_at}


def _load_prior_review(page: ProposalPage) -> dict[str, Any] | None:
    if (review := prior_review_queries.find_review(page.proposal)) is None:
        return None
    return {
        "by": page.cycle.pack.prior_review_body,
        "forwarded": page.proposal.prior_review == "forwarded",
        "reason": review.reason,
        "held_on": review.held_on,
    }


def _load_moderation(page: ProposalPage) -> dict[str, Any] | None:
    proposal = page.proposal
    hiding = (
        moderation_queries.hidden("proposal", [proposal.id]).get(proposal.id)
        if has_placeholder(proposal.title)
        else None
    )
    if hiding is None:
        return None
    return {
        "held": hiding.state == "held",
        "ground": hiding.ground,
        "reason": hiding.reason or "",
        "url": build_url("conduct.review", token=hiding.token),
    }
