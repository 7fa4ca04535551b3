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
from micro_projects.disclosure import hookspecs as disclosure_hooks
from micro_projects.disclosure.boards import queries as down_queries
from micro_projects.disclosure.log.models import Lot, Notice, NoticeSubject, PostingReport
from micro_projects.disclosure.periods.models import NoticeExtension
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.desk import MOST

ENTER_NUMBERS = ("moderator", "worker", "affairs", "officer")


class AtBoard(NamedTuple):
    """A notice and the worker's task for it.

    `what` is `post` (post it), `new` (replace it after an extension), `look` (check it is still there) or `box`
    (empty the letter box).
    """

    notice: Notice
    what: str


def at_board(actor: Actor, now: datetime) -> Sequence[AtBoard]:
    """Return a community worker's notice board and letter box tasks, earliest end first; empty for other roles."""
    if "worker" not in actor.roles:
        return []
    return [AtBoard(row[0], row[1]) for row in db.session.execute(*_at_board(actor, now))]


@built_once
def _at_board(actor: Actor, now: datetime) -> Executable:
    """Build the query for a community worker's (notice, task) rows.

    The task is `look` (check a reported copy), `post`, `new` (replace the paper after an extension) or `box` (empty
    the letter box).
    """
    waiting = exists().where(NoticeSubject.notice_id == Notice.id, NoticeSubject.released_at.is_(None))
    place_ids = select(Place.id).where(in_or_below(Place.path, actor.paths("worker")))
    to_post = (Notice.ends_at > now) & ~down_queries.hangs()
    to_look = (Notice.ends_at > now) & down_queries.hinted()
    to_renew = (Notice.ends_at > now) & down_queries.hangs() & _outdated()
    to_empty = (Notice.ends_at <= now) & Notice.letter_box_at.is_(None) & waiting
    return (
        select(Notice, case((to_look, "look"), (to_post, "post"), (to_renew, "new"), else_="box"))
        .where(Notice.place_id.in_(place_ids), or_(to_look, to_post, to_renew, to_empty))
        .order_by(Notice.ends_at, Notice.id)
        .limit(MOST)
    )


def _outdated() -> ColumnElement[bool]:
    """Return the SQL condition that a `Notice` was extended after its last posting, so the paper is out of date."""
    last_posted_at = select(func.max(PostingReport.at)).where(PostingReport.notice_id == Notice.id)
    return exists().where(
        NoticeExtension.notice_id == Notice.id,
        NoticeExtension.at >= last_posted_at.correlate(Notice).scalar_subquery(),
    )


def _wanted() -> ColumnElement[bool]:
    """Return the SQL condition that a random draw (`Lot`) is still needed, according to the hook for its purpose;
    true if there is no hook.
    """
    purposes = disclosure_hooks.select_lot_needed.kinds()
    return case(
        *((Lot.purpose == purpose, disclosure_hooks.select_lot_needed(purpose)) for purpose in purposes),
        else_=true(),
    )


def is_wanted(lot: Lot) -> bool:
    """Return whether the random draw is still needed for its purpose."""
    return bool(db.session.scalar(select(_wanted()).where(Lot.id == lot.id)))


def lots_without_number(actor: Actor) -> Sequence[Lot]:
    """Return the draws whose public number the actor can enter, excluding those where they made the first entry."""
    if not actor.paths(*ENTER_NUMBERS):
        return []
    return db.session.scalars(*_lots_without_number(actor)).all()


@built_once
def _lots_without_number(actor: Actor) -> Executable:
    """Build the query for the pending random draws whose public seed number the actor can enter, earliest due
    first.
    """
    query = select(Lot).where(
        in_or_below(Lot.path, actor.paths(*ENTER_NUMBERS)),
        Lot.drawn_at.is_(None),
        Lot.second_entered_by.is_(None),
        # listed in the council's own task, with the deadline for signing the minutes
        Lot.purpose != "signers",
        _wanted(),
        or_(Lot.first_entered_by.is_(None), Lot.first_entered_by != actor.person_id),
    )
    return query.order_by(Lot.number_due_at, Lot.id)
