"""Small reads that several tests need and the application does not."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from pathlib import Path

from flask import current_app
from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import DueWork
from micro_projects.community.files import decoder_sandbox, exif
from micro_projects.community.files.storage_backends import Folder
from micro_projects.community.inbox.models import Notification
from micro_projects.community.next_steps.collector import collect_steps
from micro_projects.community.next_steps.rules import is_task_of
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places.models import Place
from micro_projects.deliberation.discussion.opinions import price_rows
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.deliberation.viewpoints.models import Statement
from micro_projects.disclosure.log.models import LogEntry, Notice, NoticeSubject
from micro_projects.execution.money.bank.statements.queries import BankRow, undecided_of
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import NextStep
from micro_projects.portal.task_queries import list_own_places
from micro_projects.tables.workbook import pasted


def read_exif(photo):
    return exif.parse_tags(decoder_sandbox.decode_photo(photo).exif)


def read_items(typed):
    """Parse pasted price lines; return the items and the numbers of the invalid lines."""
    found = price_rows.read_prices(pasted(typed))
    return [row.cells["row"] for row in found.rows], [fault.line for fault in found.faults]


def may_advance(proposal):
    return opinion_queries.blocked(proposal) is None and not opinion_queries.held(proposal)


def get_statement(conversation_id, number):
    """Return a statement even if it is hidden."""
    query = db.select(Statement).filter_by(conversation_id=conversation_id, number=number)
    return db.session.scalars(query).one()


def list_latest_entries(path: str, limit: int) -> Sequence[LogEntry]:
    """Return log entries for an area and its subareas, newest first."""
    query = select(LogEntry).where(LogEntry.path.startswith(path, autoescape=True))
    return db.session.scalars(
        query.order_by(LogEntry.log_id.desc(), LogEntry.index.desc()).limit(limit)
    ).all()


def list_own_steps(actor: Actor, now: datetime, packages: Collection[str] | None = None) -> list[NextStep]:
    """Return the steps that the actor is to take, now or later, and the stuck ones that they can remedy."""
    return list_own_steps_in(list_own_places(actor), actor, now, packages)


def list_own_steps_in(
    places: Sequence[Place], actor: Actor, now: datetime, packages: Collection[str] | None = None
) -> list[NextStep]:
    scope = Scope({place.id: place.path for place in places}, now, actor)
    return [step for step in collect_steps(scope, packages) if is_task_of(step, actor, now)]


def list_done_work(job: str) -> list[DueWork]:
    return list(db.session.scalars(select(DueWork).where(DueWork.job == job).order_by(DueWork.done_at)))


def list_roll_entries(place_id: int) -> Sequence[RollEntry]:
    query = select(RollEntry).where(RollEntry.place_id == place_id, RollEntry.removed_at.is_(None))
    return db.session.scalars(query.order_by(RollEntry.id)).all()


def count_unread(person_id: int) -> int:
    is_unread = (Notification.person_id == person_id) & Notification.read_at.is_(None)
    return db.session.scalars(select(func.count()).where(is_unread)).one()


def list_undecided_lines(account_id: int) -> Sequence[BankRow]:
    return undecided_of([account_id])


def find_result_notice(round_id: int) -> Notice | None:
    query = select(Notice).join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
    query = query.where(NoticeSubject.subject_id == round_id, Notice.kind == "D3")
    return db.session.scalar(query.order_by(Notice.id.desc()).limit(1))


def locate_folder(token: str) -> Path:
    """Return an upload's directory in local storage."""
    return Folder(Path(current_app.extensions["settings"].storage_url)).place(token)


def locate_part(token: str, name: str) -> Path:
    return locate_folder(token) / name
