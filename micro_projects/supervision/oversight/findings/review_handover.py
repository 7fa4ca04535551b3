"""Handing over the review of answered findings when the reviewers change."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people.queries import holders
from micro_projects.community.places import queries as place_queries
from micro_projects.supervision.oversight import notifications, rules
from micro_projects.supervision.oversight.findings import review_queries
from micro_projects.supervision.oversight.models import Finding
from micro_projects.web.i18n.messages import build_message


@contextmanager
def hand_over_reviews(project_id: int, now: datetime) -> Iterator[None]:
    """Wrap a change of supervisors to notify new reviewers; the deadline restarts if all changed."""
    waiting = [
        (answered_finding, review_queries.list_eligible_reviewers(answered_finding, now))
        for answered_finding in review_queries.answered(project_id)
    ]
    yield
    for finding, before in waiting:
        after = review_queries.list_eligible_reviewers(finding, now)
        if after and not after & before:
            finding.due_at = place_queries.due_after(now, rules.REVIEW_DAYS)
            finding.overdue_at = None
        message = build_message(notifications.TAKEN_OVER, finding=finding.code, due=finding.due_at)
        if finding.due_at and finding.due_at > now:
            send_notification(after - before, message, url(finding), now)
        if before and not after:
            ask_for_another(finding, now)


def ask_for_another(finding: Finding, now: datetime) -> None:
    """Notify officers and administrators if a finding's review falls to a role in which nobody is eligible."""
    reviewer_role = review_queries.get_reviewer_role(finding, now)
    if reviewer_role in rules.TAKE_OVER and not review_queries.list_eligible_reviewers(finding, now):
        message = build_message(
            notifications.NOBODY_LOOKS,
            finding=finding.code,
            holder=build_message(rules.REVIEWERS[reviewer_role]),
        )
        people = {holder.person_id for holder in holders(finding.path, now, ("officer", "admin"))}
        send_notification(people, message, url(finding), now, at_once=True)


def url(finding: Finding) -> str:
    return f"/findings/{finding.code}"
