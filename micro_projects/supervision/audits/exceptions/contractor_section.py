"""The exceptions on a contractor's public page."""

from __future__ import annotations

from flask import render_template
from markupsafe import Markup
from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.extensions import db
lazy from micro_projects.supervision.audits.exceptions.queries import load_exceptions
lazy from micro_projects.supervision.audits.exceptions.rows import ExceptionRecord


def render_contractor_exceptions(contractor_id: int) -> Markup:
    query = select(Contract, SubjectRow.path).join(SubjectRow, SubjectRow.id == Contract.project_id)
    contracts = db.session.execute(query.where(Contract.contractor_id == contractor_id)).all()
    rows = [
        record
        for record in load_exceptions(sorted({path for _contract, path in contracts}))
        if any(_concerns(record, contract) for contract, _path in contracts)
    ]
    page = render_template("supervision/audits/exceptions/_contractor.html", rows=rows)
    return Markup(page)  # nosec B704 - the template escapes its values


def _concerns(record: ExceptionRecord, contract: Contract) -> bool:
    """Return whether an exception is about this contract, rather than the office or another contractor."""
    if record.contract_id or record.project_id != contract.project_id:
        return record.contract_id == contract.id
    is_during = contract.at <= record.at <= (contract.ended_at or record.at)
    return record.kind == "urgent" or (record.kind == "correction" and is_during)
