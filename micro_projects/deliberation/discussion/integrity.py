"""Integrity checks on price opinions and ballot conditions, run by the `doctor` command."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.discussion.opinions.models import Opinion, OpinionItem
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.proposal.models import Proposal

PRICES = "8 prices"
CONDITIONS = "1 conditions"


def prices() -> Iterator[Finding]:
    """Yield a finding for each price opinion whose total differs from the sum of its line items."""
    total = (
        select(func.coalesce(func.sum(OpinionItem.amount), 0))
        .where(OpinionItem.opinion_id == Opinion.id)
        .correlate(Opinion)
        .scalar_subquery()
    )
    query = select(SubjectRow.code, Opinion.version).join(SubjectRow, SubjectRow.id == Opinion.proposal_id)
    for code, version in db.session.execute(query.where(Opinion.kind == "price", Opinion.price != total)):
        yield Finding(
            PRICES, f"proposal {code}: the price of version {version} differs from the sum of its items"
        )


def conditions() -> Iterator[Finding]:
    """Yield a finding for each proposal on a ballot that lacks one of the conditions of P10."""
    rows = db.session.scalars(select(Proposal).where(Proposal.state == "on_ballot")).all()
    for proposal, lines in zip(rows, condition_queries.load_conditions(rows).values(), strict=True):
        lacking = ", ".join(line.kind for line in lines if not line.met)
        if lacking:
            yield Finding(
                CONDITIONS, f"proposal {proposal.code} is on a ballot with unmet conditions: {lacking}"
            )


CHECKS = (prices, conditions)
