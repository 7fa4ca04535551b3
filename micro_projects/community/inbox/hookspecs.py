"""Declarations of the hooks and events for notifications."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime

from sqlalchemy import ColumnElement, ScalarSelect, SQLColumnExpression

from micro_projects.community.inbox.disputes.models import Dispute
from micro_projects.community.inbox.disputes.records import DisputedRecord
from micro_projects.community.inbox.rules import Milestone
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.hooks import Hook, KindHook
from micro_projects.kernel.subject import SubjectLink
from micro_projects.web.i18n.messages import Sentence


@KindHook
def describe_subjects(subject_ids: Sequence[int], /) -> dict[int, SubjectLink]:
    """Return the title and URL of each subject, in one SQL statement."""


@KindHook
def find_milestones(notice_kind: str, subject_ids: Sequence[int], /) -> dict[int, Milestone]:
    """Return the subjects for which this kind of notice is ordinary progress, with nothing for authors to appeal."""


@Hook
def check_awaited(msgid: str, /) -> bool:
    """Return whether a notification gives an answer or a change of plan that its recipient is waiting for."""


@Hook
def reinstate_seat(by: Actor, holding_id: int, term_until: str, now: datetime, /) -> None:
    """Resume a member's term, which was to end on the ISO date `term_until` (or never, if empty)."""


@KindHook
def load_disputed_record(dispute: Dispute, /) -> DisputedRecord:
    """Return what is particular to the kind of record that a dispute is about."""


@Hook
def disclose_examination(
    message: Sentence, place_id: int, code: str, examiner_ids: Sequence[int], now: datetime, /
) -> None:
    """Publish what examiners found about a record in somebody's name, with the subject `code` if there is one."""


@Hook
def find_notice_titles(codes: Collection[str], /) -> dict[str, str]:
    """Return the titles of the notices and objections among these codes."""


@Hook
def select_logged_message(
    subject_id: SQLColumnExpression[int | None],
    at: SQLColumnExpression[datetime],
    facts: SQLColumnExpression[str],
    /,
) -> list[ScalarSelect[str]]:
    """Return subqueries for the message id and facts of the log entry that a notification refers to."""


@Hook
def select_message_withheld(
    subject_id: SQLColumnExpression[int | None],
    at: SQLColumnExpression[datetime],
    msgid: SQLColumnExpression[str],
    facts: SQLColumnExpression[str],
    /,
) -> ColumnElement[bool]:
    """Return the SQL condition that a notification's message has been redacted in the log."""
