"""What the posting form suggests: the place, and the other notices that go up at the same time."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import select

from micro_projects.disclosure.boards.queries import is_never_posted
from micro_projects.disclosure.log.models import LogEntry, Notice
from micro_projects.disclosure.notices import headings, page_queries
from micro_projects.disclosure.task_queries import select_board_chore
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject

_USUAL_BOARD = "社区公告栏"  # zh only


def suggest_board(used: Sequence[str]) -> str:
    """Return the first of the places used before, or the usual one."""
    return used[0] if used else _USUAL_BOARD


def load_companions(
    page: page_queries.NoticePage, now: datetime, ticked: Sequence[str] = ()
) -> dict[Notice, str]:
    """Return the area's other notices that wait to be posted, of any batch or project, with their titles.

    That includes ended ones that ran alongside it and were never registered. Those whose codes are `ticked` stay
    listed even if a colleague has posted them meanwhile.
    """
    is_unregistered = (Notice.ends_at > page.notice.posted_at) & is_never_posted()
    query = (
        select(Notice, LogEntry)
        .join(LogEntry, (LogEntry.log_id == Notice.log_id) & (LogEntry.index == Notice.log_index))
        .where(
            Notice.place_id == page.notice.place_id,
            Notice.id != page.notice.id,
            select_board_chore(now).in_(("post", "new")) | is_unregistered | Notice.code.in_(ticked),
        )
        .order_by(Notice.id)
    )
    rows = db.session.execute(query).all()
    links = page_queries.described(
        Subject("project", entry.subject_id)
        for _, entry in rows
        if entry.subject_kind == "project" and entry.subject_id
    )
    return {notice: headings.format_title(notice, entry, page.place, links) for notice, entry in rows}
