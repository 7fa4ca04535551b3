"""Escalation of overdue findings: to the sub-district at once, then repeatedly to the district."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.oversight.findings import addressees, review_handover, review_queries, rules
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

TO_SUBDISTRICT = N_("发现事项%(finding)s到期%(n)d天仍无办理记录，已提请街道督办。")
TO_DISTRICT = N_("发现事项%(finding)s到期%(n)d天仍无办理记录，已提请区里督办。")


def start_escalation(finding: Finding, now: datetime) -> None:
    finding.escalate_at = place_queries.due_after(now, rules.ESCALATION_DAYS)
    _notify(finding, TO_SUBDISTRICT, ["officer"], now)


def escalate_finding(by: Actor, finding: Finding, now: datetime) -> None:
    """Notify the district of a finding that is still overdue, and schedule the next reminder."""
    permit(by, "finding.escalate", finding.place_id, finding.path)
    finding.escalate_at = place_queries.due_after(now, rules.REMINDER_DAYS)
    audit_trail.write_audit_entry(by, "finding.escalate", finding.ref, now, state=finding.state)
    _notify(finding, TO_DISTRICT, rules.SUPERIORS, now)


def _notify(finding: Finding, text: str, superiors: Sequence[str], now: datetime) -> None:
    """Notify the superiors, the addressees who have not answered and the reviewers."""
    people = addressees.find_people(finding, [*superiors, *finding.pending], now)
    assert finding.due_at is not None
    message = build_message(text, finding=finding.code, n=(now - finding.due_at).days + 1)
    send_notification(
        people | review_queries.list_eligible_reviewers(finding, now),
        message,
        review_handover.url(finding),
        now,
        at_once=True,
    )
