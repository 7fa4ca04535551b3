"""Choose the few steps of a proposal and its project that deserve a notification; the timeline has the rest."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from micro_projects.community.inbox import hookspecs
from micro_projects.community.inbox.rules import Milestone
from micro_projects.kernel.subject import Subject
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

ROUTINE_TRANSITIONS = frozenset(
    {
        "submit",
        "pool",
        "admit",
        "second",
        "skip_seconding",
        "screen_in",
        "begin",
        "advance",
        "ballot",
        "select",
        "approve",
    }
)
"""A proposal's followers hear of the decision, and of whatever stops or delays it."""
FOLLOWED_NOTICES = frozenset({"D3", "E3"})
"""Of the ordinary notices, followers hear of the decision and the acceptance."""


def find_milestones(notice_kind: str, subjects: Sequence[Subject]) -> dict[int, Milestone]:
    """Return, by subject id, the milestones that a notice of this kind marks."""
    found: dict[int, Milestone] = {}
    for kind in {subject.kind for subject in subjects} & set(hookspecs.find_milestones.kinds()):
        subject_ids = [subject.id for subject in subjects if subject.kind == kind]
        found |= hookspecs.find_milestones(kind, notice_kind, subject_ids)
    return found


def describe_milestone(milestone: Milestone, title: str, ends_at: datetime) -> Sentence:
    """Return the one message for a milestone and its notice, with the last day for objections."""
    last_day = (ends_at - timedelta(minutes=1)).astimezone(ZONE).date()
    return build_message(milestone.msgid, title=title, last_day={"day": last_day.isoformat()})
