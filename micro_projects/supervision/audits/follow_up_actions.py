"""Commands for follow-up checks on closed audit findings."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import require
from micro_projects.supervision.audits import log_entries, notifications, queries, rules
from micro_projects.supervision.audits.actions import require_independent
from micro_projects.supervision.audits.models import Audit, AuditFinding, FollowUp
from micro_projects.supervision.oversight.models import Finding
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE


def link_finding_to_audit(finding: Finding, by: Actor, now: datetime) -> None:
    """Link a finding raised by an auditor to the running audit that covers its area, if there is one."""
    if finding.raised_as != "auditor":
        return
    audit = queries.covering(by, finding.path, now)
    if audit is not None:
        db.session.add(AuditFinding(finding_id=finding.id, audit_id=audit.id))
        db.session.flush()


def set_follow_up(by: Actor, audit: Audit, finding: Finding, due: date, now: datetime) -> FollowUp:
    """Schedule a follow-up check of a closed finding."""
    permit(by, "audit.set_follow_up", audit.place_id, audit.path)
    require_independent(by, audit.path)
    require(finding.state == "closed", rules.OPEN_ITEM)
    require(due > now.astimezone(ZONE).date(), rules.FOLLOW_DATE)
    waiting = {existing.finding_id for existing in queries.follow_ups(audit.id) if existing.done_at is None}
    require(finding.id not in waiting, rules.FOLLOW_SET)
    row = FollowUp(
        finding_id=finding.id,
        audit_id=audit.id,
        due_on=due,
        set_by=by.id,
        set_at=now,
        reminded_at=None,
        outcome=None,
        text=None,
        done_by=None,
        done_at=None,
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(by, "audit.set_follow_up", finding.ref, now, due=due.isoformat())
    return row


def follow_up(
    by: Actor,
    audit: Audit,
    look: FollowUp,
    outcome: str,
    text: str,
    now: datetime,
    checked_on: date | None = None,
) -> None:
    """Publish whether the fix still holds (`kept`) or not (`relapsed`)."""
    permit(by, "audit.follow_up", audit.place_id, audit.path)
    require_independent(by, audit.path)
    require(look.done_at is None, rules.FOLLOWED)
    require(now.astimezone(ZONE).date() >= look.due_on, rules.FOLLOW_EARLY, due=midnight(look.due_on, ZONE))
    require(text.strip(), rules.SAYS_NOTHING)
    look.checked_on = check_real_day(checked_on, now.astimezone(ZONE).date(), look.due_on)
    look.outcome = outcome
    look.text = text
    look.done_by = by.id
    look.done_at = now
    db.session.flush()
    finding = db.session.get_one(Finding, look.finding_id)
    audit_trail.write_audit_entry(by, "audit.follow_up", finding.ref, now, outcome=outcome)
    log_entries.followed_up(audit, finding, outcome, text, look.checked_on, now)


def remind_follow_up(by: Actor, look: FollowUp, now: datetime) -> None:
    audit = db.session.get_one(Audit, look.audit_id)
    permit(by, "audit.remind", audit.place_id, audit.path)
    look.reminded_at = now
    notifications.to_auditors(audit, notifications.LOOK, now)
