"""Where a walk looks for PDFs, and what `doctor` says once it has ended."""

from __future__ import annotations

import re

from flask import Flask
from sqlalchemy import Select, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.log.models import Notice
from micro_projects.extensions import db
from micro_projects.ops.doctor import examine
from support import integrity_checks
from support.ballot import stamp_newest_migration

_SUBJECTS = select(SubjectRow).where(SubjectRow.kind.in_(("proposal", "project", "session", "round")))
_NO_FAULT = re.compile("the remedy is a task for|the calendar lacks the holidays")
"""`doctor` rightly lists steps that wait for the successor of somebody who resigned, and years without holidays."""


def list_record_pages(site: Flask) -> list[str]:
    """Return the page of every proposal, project, meeting, vote and notice."""
    return _list_pages(site, _SUBJECTS, select(Notice))


def list_pages_around(site: Flask, code: str) -> list[str]:
    """Return the pages of a record, of its corrections, and of the two notices that were corrected last."""
    corrected = select(Notice.id).where(Notice.corrected_at.is_not(None))
    latest = corrected.order_by(Notice.corrected_at.desc(), Notice.id.desc()).limit(2)
    notices = select(Notice).where((Notice.code == code) | Notice.id.in_(latest.correlate(None)))
    return [f"/corrections/{code}", *_list_pages(site, _SUBJECTS.filter_by(code=code), notices)]


def _list_pages(site: Flask, subjects: Select, notices: Select) -> list[str]:
    with site.app_context():
        return [
            *(f"/{row.kind}s/{row.code}" for row in db.session.scalars(subjects.order_by(SubjectRow.id))),
            *(f"/notices/{row.code}" for row in db.session.scalars(notices.order_by(Notice.id))),
        ]


def examine_installation(site: Flask) -> list[str]:
    stamp_newest_migration(site.extensions["settings"].database_url)
    with site.app_context():
        return [f"{row.check}: {row.what}" for row in examine(site) if not _NO_FAULT.search(row.what)]


def examine_data(site: Flask) -> list[str]:
    """Run only `doctor`'s checks of the data, which take a third of its time."""
    with site.app_context():
        return integrity_checks.findings()
