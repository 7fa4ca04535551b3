"""The people, sites and pictures that a person checks in a community.

Each list is drawn anew, so that nobody can work it out beforehand, even from a copy of the server.
"""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from datetime import date, datetime

from sqlalchemy import Row, exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.sessions.models import AgendaItem, Attendance, CouncilSession
from micro_projects.disclosure.log.models import Notice, PostingReport
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db

_MEMBERS = 3
_RESIDENTS = 5
_SITES = 2


def pick_members(
    place_id: int, span: tuple[datetime, datetime], asker_id: int
) -> list[Row[int, str, str, datetime | None]]:
    """Return members to ask, each with their last meeting; one that voted on proposals if there is any."""
    session = CouncilSession
    has_proposals = exists().where(AgendaItem.session_id == session.id, AgendaItem.subject_id.is_not(None))
    attendance = db.session.execute(
        select(Person.id, Person.public_name, SubjectRow.code, session.opened_at)
        .where(Person.id == Attendance.person_id, Attendance.session_id == session.id)
        .where(SubjectRow.id == session.id, SubjectRow.place_id == place_id, Person.id != asker_id)
        .where(session.opened_at.between(*span), Person.id.is_distinct_from(session.chair_id))
        .order_by(has_proposals, session.opened_at, Person.id)
    )
    return _pick_evenly(list({row.id: row for row in attendance}.values()), _MEMBERS)


def pick_newcomers(place_id: int, span: tuple[datetime, datetime]) -> list[Row[str, str, datetime]]:
    """Return residents to visit, from those added after the community's first notice."""
    first_notice = select(func.min(Notice.posted_at)).where(Notice.place_id == place_id)
    newcomers = db.session.execute(
        select(Person.public_name, RollEntry.household, RollEntry.added_at)
        .where(Person.id == RollEntry.person_id, RollEntry.place_id == place_id)
        .where(RollEntry.added_at.between(*span), RollEntry.added_at > first_notice.scalar_subquery())
        .order_by(RollEntry.id)
    )
    return _pick_evenly(newcomers.all(), _RESIDENTS)


def pick_sites(place_id: int, span: tuple[datetime, datetime]) -> Sequence[Project]:
    """Draw finished projects, and others only if there are too few. Dearer ones are likelier, and none is safe."""
    query = select(Project).where(SubjectRow.id == Project.id, SubjectRow.place_id == place_id)
    projects = db.session.scalars(query.where(Project.born_at.between(*span)))
    draw = secrets.SystemRandom().expovariate
    return sorted(projects, key=lambda row: (not row.in_use_on, draw(max(row.approved.fen, 1))))[:_SITES]


def list_sheets(place_id: int, span: tuple[datetime, datetime]) -> list[Row[str, datetime, File]]:
    """Return each meeting's code, start and newest scan."""
    query = select(SubjectRow.code, PaperRecord.started_at, File).order_by(PaperRecord.id)
    query = query.where(SubjectRow.id == PaperRecord.session_id, SubjectRow.place_id == place_id)
    query = query.where(File.id == PaperRecord.scan_id, PaperRecord.started_at.between(*span))
    return list({row.code: row for row in db.session.execute(query)}.values())


def list_board_photos(place_id: int, span: tuple[datetime, datetime]) -> Sequence[Row[str, datetime, File]]:
    """Return the public photos of postings, each with its notice's code and time."""
    query = select(Notice.code, Notice.posted_at, File).order_by(PostingReport.id)
    query = query.where(PostingReport.notice_id == Notice.id, File.id == PostingReport.file_id, File.public)
    query = query.where(Notice.place_id == place_id, Notice.posted_at.between(*span))
    return db.session.execute(query).all()


def list_covered_projects(place_id: int, today: date) -> Sequence[Project]:
    query = select(Project).where(SubjectRow.id == Project.id, SubjectRow.place_id == place_id)
    query = query.where(Project.in_use_on.is_not(None), Project.retention_until > today)
    return db.session.scalars(query.order_by(Project.id)).all()


def _pick_evenly[Record](rows: Sequence[Record], most: int) -> list[Record]:
    """Draw one row from each of `most` equal runs, so that a large group that was added together cannot be missed."""
    count = min(most, len(rows))
    return [
        secrets.choice(rows[step * len(rows) // count : (step + 1) * len(rows) // count])
        for step in range(count)
    ]
