"""What only a person can check in a community's year: whom to ask, where to go, and pictures side by side."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import TypeVar

from flask import render_template, request
from sqlalchemy import exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.files.rules import READERS
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.sessions.models import AgendaItem, Attendance, CouncilSession
from micro_projects.disclosure.log.models import Notice, PostingReport
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.supervision.audits.blueprint import bp
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.formatting import ZONE

_MEMBERS = 3
_RESIDENTS = 5
_SITES = 2
_Row = TypeVar("_Row")


@bp.get("/c/<place>/calls")
@allow("audit.read")
def show_calls(place: str) -> str:
    """Show the printable list of people to ask and places to visit for a ``year``."""
    community, year, span = _read_year(place, "audit.read")
    session = CouncilSession
    has_proposals = exists().where(AgendaItem.session_id == session.id, AgendaItem.subject_id.is_not(None))
    attendance = db.session.execute(
        select(Person.id, Person.public_name, SubjectRow.code, session.opened_at)
        .where(Person.id == Attendance.person_id, Attendance.session_id == session.id)
        .where(SubjectRow.id == session.id, SubjectRow.place_id == community.id)
        .where(session.opened_at.between(*span), Person.id.is_distinct_from(session.chair_id))
        .where(Person.id != get_actor().id)
        .order_by(has_proposals, session.opened_at, Person.id)
    )
    first_notice = select(func.min(Notice.posted_at)).where(Notice.place_id == community.id)
    newcomers = db.session.execute(
        select(Person.public_name, RollEntry.household, RollEntry.added_at)
        .where(Person.id == RollEntry.person_id, RollEntry.place_id == community.id)
        .where(RollEntry.added_at.between(*span), RollEntry.added_at > first_notice.scalar_subquery())
        .order_by(RollEntry.id)
    )
    sites = select(Project).where(SubjectRow.id == Project.id, SubjectRow.place_id == community.id)
    sites = sites.where(Project.born_at.between(*span))
    sites = sites.order_by(Project.in_use_on.is_(None), Project.approved.desc(), Project.id)
    return render_template(
        "supervision/audits/calls.html",
        place=community,
        year=year,
        members=_pick_evenly(list({row.id: row for row in attendance}.values()), _MEMBERS),
        residents=_pick_evenly(newcomers.all(), _RESIDENTS),
        sites=db.session.scalars(sites.limit(_SITES)).all(),
    )


@bp.get("/c/<place>/pictures")
@allow("audit.compare_pictures")
def compare_pictures(place: str) -> str:
    """Show a ``year``'s signed sheets and board photos, each with the date that it should bear."""
    community, year, span = _read_year(place, "audit.compare_pictures")
    sheets = (
        select(SubjectRow.code, PaperRecord.started_at, File)
        .where(SubjectRow.id == PaperRecord.session_id, SubjectRow.place_id == community.id)
        .where(File.id == PaperRecord.scan_id, PaperRecord.started_at.between(*span))
        .order_by(PaperRecord.id)
    )
    photos = (
        select(Notice.code, Notice.posted_at, File)
        .where(PostingReport.notice_id == Notice.id, File.id == PostingReport.file_id, File.public)
        .where(Notice.place_id == community.id, Notice.posted_at.between(*span))
        .order_by(PostingReport.id)
    )
    return render_template(
        "supervision/audits/pictures.html",
        place=community,
        year=year,
        sheets={row.code: row for row in db.session.execute(sheets)}.values(),  # a meeting's newest counts
        photos=db.session.execute(photos).all(),
        opens_scans=get_actor().holds(READERS | {"council_member"}, community.path),
    )


def _read_year(place: str, permission: str) -> tuple[Place, int, list[datetime]]:
    """Return the permitted community and the requested year, by default this one, with its start and end."""
    community = place_queries.community(place)
    permit(get_actor(), permission, community.id, community.path)
    this_year = now().astimezone(ZONE).year
    year = min(max(request.args.get("year", this_year, type=int), 2000), this_year)
    return community, year, [midnight(date(number, 1, 1), ZONE) for number in (year, year + 1)]


def _pick_evenly(rows: Sequence[_Row], most: int) -> list[_Row]:
    """Return rows at equal steps, so that a large group that was added together cannot be missed."""
    count = min(most, len(rows))
    return [rows[(2 * step + 1) * len(rows) // (2 * count)] for step in range(count)]
