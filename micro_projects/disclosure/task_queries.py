"""Task list queries: notices to post, letter boxes to check and draws that need a public number."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Executable, case, exists, func, or_, select, true
from sqlalchemy.sql.elements import ColumnElement

from micro_projects.community.places.models import Place
from micro_projects.db.expressions import in_or_below
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure import hookspecs
from micro_projects.disclosure.boards import queries as board_queries
from micro_projects.disclosure.extensions.models import NoticeExtension
from micro_projects.disclosure.extensions.rules import BY_POSTING
from micro_projects.disclosure.log.models import Notice, NoticeSubject, PostingReport, RandomDraw
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.tasks import MOST


class BoardTask(NamedTuple):
    """A notice and the worker's task for it.

    `what` is `post`, `new` (replace it), `look` (check it is there) or `box` (empty the box).
    """

    notice: Notice
    what: str


def list_board_tasks(actor: Actor, now: datetime) -> Sequence[BoardTask]:
    """Return a community worker's notice board and letter box tasks, earliest end first; empty for other roles."""
    if "worker" not in actor.roles:
        return []
    return [BoardTask(row[0], row[1]) for row in db.session.execute(*_select_board_tasks(actor, now))]


@built_once
def _select_board_tasks(actor: Actor, now: datetime) -> Executable:
    place_ids = select(Place.id).where(in_or_below(Place.path, actor.paths("worker")))
    chore = select_board_chore(now)
    return (
        select(Notice, chore)
        .where(Notice.place_id.in_(place_ids), chore.is_not(None))
        .order_by(Notice.ends_at, Notice.id)
        .limit(MOST)
    )


def select_board_chore(now: datetime) -> ColumnElement[str | None]:
    """Return the SQL expression for what a worker must do for a `Notice`: a `BoardTask.what`, or NULL."""
    waiting = exists().where(NoticeSubject.notice_id == Notice.id, NoticeSubject.released_at.is_(None))
    is_running = Notice.ends_at > now
    return case(
        (is_running & board_queries.has_pending_report(), "look"),
        (is_running & ~board_queries.is_posted(), "post"),
        (is_running & _is_printout_outdated(), "new"),
        (~is_running & Notice.has_box & Notice.letter_box_at.is_(None) & waiting.correlate(Notice), "box"),
    )


def _is_printout_outdated() -> ColumnElement[bool]:
    """Return the SQL condition that a `Notice` was extended, corrected, voided or postponed after its last posting."""
    registered_at, hung_at = (
        select(func.max(at)).where(PostingReport.notice_id == Notice.id).correlate(Notice).scalar_subquery()
        for at in (PostingReport.at, PostingReport.on_board_at)
    )
    # An extension for want of a registration is no reason to replace a sheet that proves to have hung.
    # Nor does one that the registration itself caused call for a second registration.
    is_own = (NoticeExtension.at == registered_at) & NoticeExtension.reason.in_(BY_POSTING)
    is_extended = exists().where(
        NoticeExtension.notice_id == Notice.id, NoticeExtension.at >= registered_at, ~is_own
    )
    changes = (Notice.corrected_at, Notice.void_changed_at, Notice.postponed_at)
    return or_(is_extended, *(changed_at > hung_at for changed_at in changes))


def is_draw_needed() -> ColumnElement[bool]:
    """Return the SQL condition that a draw is still needed.

    The hook for the draw's purpose gives the condition; it is true if there is no hook.
    """
    purposes = hookspecs.select_lot_needed.kinds()
    return case(
        *((RandomDraw.purpose == purpose, hookspecs.select_lot_needed(purpose)) for purpose in purposes),
        else_=true(),
    )


def is_wanted(lot: RandomDraw) -> bool:
    return bool(db.session.scalar(select(is_draw_needed()).where(RandomDraw.id == lot.id)))
