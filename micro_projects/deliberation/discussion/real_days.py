"""The real day of an opinion or a site visit."""

from datetime import date, datetime

from micro_projects.kernel.real_day import check_real_day
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.formatting import ZONE


def check_day(proposal: Proposal, day: date | None, typed_at: datetime) -> date:
    """Return `day`, or the day of typing. Nobody can have dealt with a proposal before it was handed in."""
    submitted_on = proposal_queries.version(proposal.id, 1).made_at.astimezone(ZONE).date()
    return check_real_day(day, typed_at.astimezone(ZONE).date(), proposal.handed_in_on or submitted_on)
