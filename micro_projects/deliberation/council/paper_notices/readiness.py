"""Whether the council could have decided an item at a past session, whose agenda was not fixed here beforehand."""

from datetime import datetime

from sqlalchemy import exists, func, or_, select, sql

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.db.types import UtcDateTime
from micro_projects.deliberation.council.motions import repeat_votes
from micro_projects.deliberation.council.motions.actions import papers_fresh
from micro_projects.deliberation.council.paper_notices import rules
from micro_projects.deliberation.council.paper_records.queries import NOTICE_BEFORE
from micro_projects.deliberation.council.paper_records.timing_rules import MeetingTimes
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.discussion.opinions.queries import get_current_opinions
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.web.formatting import ZONE

# By name, since their models belong to a higher package.
_BALLOT = sql.table("round_project", sql.column("round_id"), sql.column("proposal_id"))
_ROUND = sql.table("round", sql.column("id"), sql.column("state"), sql.column("state_since", UtcDateTime))


def require_ready_then(session: CouncilSession, item: AgendaItem, times: MeetingTimes) -> None:
    """Refuse an item that has only come to stand as it does since the session. Notices are checked separately."""
    if item.subject_id is None:
        return
    require(not _was_taken_up_since(item, times), rules.TAKEN_UP_SINCE)
    if item.purpose in NOTICE_BEFORE:
        proposal = db.session.get_one(Proposal, item.subject_id)
        require(_find_last_revision(proposal) <= times.ended_at, rules.REVISED_SINCE)
        require(not _left_residents_after(proposal, times.ended_at), rules.DUE_SINCE)
    elif item.purpose in rules.DRAFTED_ON_PAPER:
        require(papers_fresh(item, session.place_id, times.ended_at), rules.DUE_SINCE)
    elif item.purpose != repeat_votes.PURPOSE:
        require(not _has_history_after(item, times.ended_at), rules.DUE_SINCE)


def _was_taken_up_since(item: AgendaItem, times: MeetingTimes) -> bool:
    """Return whether a later session had the same item, or a vote on its subject has fallen since."""
    has_fallen = exists().where(
        Motion.item_id == AgendaItem.id, Motion.state == "voided", Motion.state_since > times.ended_at
    )
    is_later = (AgendaItem.purpose == item.purpose) & (CouncilSession.opened_at > times.started_at)
    others = select(AgendaItem.id).join(CouncilSession, CouncilSession.id == AgendaItem.session_id)
    others = others.where(
        func.coalesce(AgendaItem.subject_id, AgendaItem.session_id) == item.subject_id,
        AgendaItem.session_id != item.session_id,
        or_(is_later, has_fallen),
    )
    return db.session.scalar(others.limit(1)) is not None


def _find_last_revision(proposal: Proposal) -> datetime:
    """Return since when a proposal has had its present text and price. A legality opinion may follow the vote."""
    opinions = get_current_opinions(proposal).of.values()
    return max(
        [
            db.session.get_one(ProposalVersion, (proposal.id, proposal.version)).made_at,
            *(
                midnight(opinion.happened_on, ZONE) if opinion.happened_on else opinion.at
                for opinion in opinions
                if opinion.kind != "legality"
            ),
        ]
    )


def _left_residents_after(proposal: Proposal, moment: datetime) -> bool:
    """Return whether a round with the proposal was voided or passed to the council only after `moment`."""
    rounds = select(_ROUND.c.id).where(
        _ROUND.c.id == _BALLOT.c.round_id, _BALLOT.c.proposal_id == proposal.id
    )
    rounds = rounds.where(_ROUND.c.state.in_(("reconciled", "void")), _ROUND.c.state_since > moment)
    return db.session.scalar(rounds.limit(1)) is not None


def _has_history_after(item: AgendaItem, moment: datetime) -> bool:
    """Appeals, refusals and counts happen on this site, so the audit trail dates them."""
    entries = select(AuditEntry.id).filter_by(subject_kind=item.subject_kind, subject_id=item.subject_id)
    return db.session.scalar(entries.where(AuditEntry.at > moment).limit(1)) is not None
