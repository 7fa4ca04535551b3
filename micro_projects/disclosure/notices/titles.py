"""The titles of notices and objections in tasks and notifications."""

from __future__ import annotations

from collections.abc import Collection

from flask_babel import gettext as _
from sqlalchemy import Nullable, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.notices import display, page_queries
from micro_projects.disclosure.objections.models import Objection
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject, SubjectLink


def format_objection_title(notice: Notice, target: SubjectLink | None) -> str:
    """Name an objection after what it is against: one subject, or else the whole notice."""
    return str(_("对“%(title)s”的异议", title=target.title if target else display.title(notice)))


def find_titles(codes: Collection[str]) -> dict[str, str]:
    query = (
        select(Notice, Objection.code, Nullable(SubjectRow))
        .select_from(Notice)
        .outerjoin(Objection, (Objection.notice_id == Notice.id) & Objection.code.in_(codes))
        .outerjoin(SubjectRow, SubjectRow.id == Objection.subject_id)
        .where(Notice.code.in_({*codes, *(code.rpartition("-O")[0] for code in codes)}))
    )
    rows = db.session.execute(query).all()
    links = page_queries.described(
        Subject(subject.kind, subject.id) for *_case, subject in rows if subject is not None
    )
    titles = {}
    for notice, objection_code, subject in rows:
        titles[notice.code] = display.title(notice)
        if objection_code:
            titles[objection_code] = format_objection_title(
                notice, links.get(subject.id) if subject is not None else None
            )
    return titles
