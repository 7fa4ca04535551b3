"""Integrity checks on prior reviews."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.proposals.prior_review.models import PriorReview
from micro_projects.proposals.proposal.models import DisclosedText, ScreeningAppeal


def check_prior_reviews() -> Iterator[Finding]:
    """Yield a finding for each proposal that went on notice unreviewed, or returned and not readmitted."""
    cycle_ids = [cycle.id for cycle in db.session.scalars(select(Cycle)) if cycle.pack.prior_review_body]
    readmitted = exists().where(
        ScreeningAppeal.proposal_id == PriorReview.proposal_id, ScreeningAppeal.readmitted.is_(True)
    )
    cleared = select(PriorReview.proposal_id).where(PriorReview.forwarded | readmitted)
    query = select(SubjectRow.code).where(
        SubjectRow.cycle_id.in_(cycle_ids),
        SubjectRow.id.in_(select(DisclosedText.proposal_id)),
        SubjectRow.id.not_in(cleared),
    )
    for code in db.session.scalars(query):
        yield Finding(
            "11 silence", f"proposal {code} went on notice, but its prior review did not forward it"
        )
