"""Queries for awards made elsewhere and their bidders."""

from __future__ import annotations

from sqlalchemy import select

from micro_projects.community.files.models import File
from micro_projects.community.people import matching
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.rules import PAYEE_KINDS, Registration
from micro_projects.execution.external_awards.models import ExternalAward
from micro_projects.extensions import db


def get_record(procurement_id: int) -> tuple[ExternalAward, File]:
    """Return the record of an award made elsewhere, with its scan."""
    query = select(ExternalAward, File).join(File, File.id == ExternalAward.file_id)
    record, scan = db.session.execute(query.where(ExternalAward.procurement_id == procurement_id)).one()
    return record, scan


def list_matching_contractors(bidder: Registration) -> list[Contractor]:
    """Return the contractor with the bidder's code, or else those with its name, however it is spaced."""
    query = select(Contractor).where(Contractor.kind.not_in(PAYEE_KINDS)).order_by(Contractor.id)
    if contractor := db.session.scalar(query.where(Contractor.credit_code == bidder.credit_code)):
        return [contractor]
    name = matching.bare(bidder.name)
    return [contractor for contractor in db.session.scalars(query) if matching.bare(contractor.name) == name]
