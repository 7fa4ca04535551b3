"""The real days of a proposal's steps. A step that was entered on its own day stores none."""

from datetime import date, datetime, timedelta

from sqlalchemy import func, select

from micro_projects.extensions import db
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.web.formatting import ZONE

LONGEST_UNENTERED = timedelta(days=60)
"""How long a proposal may have lain on a worker's desk."""
BEFORE_PROPOSAL = Refusal(
    "real_day_early", N_("日期不能早于收到提案的%(earliest)s。"), N_("请核对日期。"), 422
)
FIRST_ENTERED_AT = func.coalesce(
    select(ProposalVersion.made_at)
    .where(ProposalVersion.proposal_id == Proposal.id, ProposalVersion.number == 1)
    .correlate_except(ProposalVersion)
    .scalar_subquery(),
    Proposal.submitted_at,
)
"""When the outer `Proposal` was entered. One that waited in the pool is `submitted_at` only on joining a batch."""


def find_first_entry(proposal: Proposal) -> datetime | None:
    """Return `FIRST_ENTERED_AT` for a loaded proposal."""
    first = db.session.get(ProposalVersion, (proposal.id, 1)) if proposal.pool_number else None
    return first.made_at if first else proposal.submitted_at


def check_earlier_day(proposal: Proposal, day: date | None, entered_at: datetime) -> date | None:
    """Return the day of a step, or None if it is that of its entry. No step precedes the proposal."""
    today = entered_at.astimezone(ZONE).date()
    real_day = check_real_day(day, today, proposal.received_on or today, BEFORE_PROPOSAL)
    return real_day if real_day < today else None


def check_day_handed_in(day: date | None, now: datetime) -> date | None:
    """Return the day on which a worker received a proposal, or None if that is today."""
    today = now.astimezone(ZONE).date()
    real_day = check_real_day(day, today, today - LONGEST_UNENTERED)
    return real_day if real_day < today else None
