"""Queries for awards made elsewhere."""

from __future__ import annotations

from sqlalchemy import select

from micro_projects.community.files.models import File
from micro_projects.execution.on_screen.external_awards.models import ExternalAward
from micro_projects.extensions import db


def get_record(procurement_id: int) -> tuple[ExternalAward, File]:
    query = select(ExternalAward, File).join(File, File.id == ExternalAward.file_id)
    record, scan = db.session.execute(query.where(ExternalAward.procurement_id == procurement_id)).one()
    return record, scan
