"""Integrity checks on summaries of open discussions."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import Exists, exists, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.council.summaries.models import DiscussionSummary
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding


def is_summarised() -> Exists:
    """Return the condition that an audit entry advanced a proposal through its actor's summary."""
    return exists().where(
        AuditEntry.act == "proposal.advance",
        NoticeSubject.subject_id == AuditEntry.subject_id,
        NoticeSubject.notice_id == Notice.id,
        Notice.posted_at == AuditEntry.at,
        DiscussionSummary.notice_id == Notice.id,
        DiscussionSummary.by_id == AuditEntry.person_id,
    )


def check_summaries() -> Iterator[Finding]:
    """Yield a finding for each summary that took the place of a required session."""
    query = select(Notice, Cycle).join(Cycle, Cycle.id == Notice.cycle_id)
    for notice, cycle in db.session.execute(query.where(Notice.id.in_(select(DiscussionSummary.notice_id)))):
        requested_at = cycle.deliberation_requested_at
        if not (cycle.pack.open_discussion and notice.simplified) or (
            requested_at and requested_at < notice.posted_at
        ):
            yield Finding("7 council votes", f"notice {notice.code} is a summary, but a session was required")
