"""Commands with which contractors enter themselves in the public register."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.journal import actions as journal
from micro_projects.community.people import alike
from micro_projects.execution.firms import queries as firm_queries
from micro_projects.execution.firms import rules as firm_rules
from micro_projects.execution.firms.models import Contractor, FirmMark
from micro_projects.execution.firms.rules import Said
from micro_projects.execution.project import award_queries, refusals
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import NOT_ALLOWED, permit


def register_contractor(by: Actor, said: Said, now: datetime) -> Contractor:
    """Create or update the company that `by` represents, and return it. All but its shareholders is public.

    Raises `Refused` if the credit code is invalid or taken, or is changed after the company has quoted.
    """
    office = require_found(next((h for h in by.holdings if h.role == "contractor"), None), NOT_ALLOWED)
    permit(by, "project.register_contractor", office.place_id, office.path)
    firm = award_queries.contractor_of(by.id)
    unchanged = firm is not None and firm.credit_code == said.credit_code
    require(firm is None or firm.kind != "staff", NOT_ALLOWED)
    require(unchanged or firm_rules.is_credit_code(said.credit_code), refusals.WRONG_CREDIT_CODE)
    taken = db.session.scalar(select(Contractor.person_id).where(Contractor.credit_code == said.credit_code))
    require(taken in (None, by.id), refusals.CODE_TAKEN)
    if firm is None:
        firm = Contractor(person_id=by.id, registered_at=now)
    elif firm.credit_code != said.credit_code:
        require(not firm_queries.has_quoted(firm.id), refusals.CODE_FIXED)
    store_details(firm, said, now)
    journal.write_audit_entry(by, "project.register_contractor", None, now, contractor=firm.id)
    return firm


def store_details(firm: Contractor, said: Said, now: datetime) -> None:
    """Save a new or existing contractor's validated details and the hashes that detect related parties."""
    if said.credit_code.startswith(firm_rules.SOCIAL_PREFIX):
        firm.kind = "social"
    firm.name, firm.credit_code, firm.owner = said.name, said.credit_code, said.owner
    firm.address, firm.phone = said.address, said.phone
    firm.holders = firm_queries.sealed_holders(firm.person_id, said.holders)
    db.session.add(firm)
    db.session.flush()
    _mark(firm, said, now)


def mark_missing(now: datetime) -> None:
    """Add the hashes used to detect related companies to contractors registered before those existed."""
    marked = select(FirmMark.contractor_id)
    for firm in db.session.scalars(
        select(Contractor).where(Contractor.id.not_in(marked), Contractor.kind != "staff")
    ):
        _mark(firm, Said(firm.name, firm.credit_code, firm.address, firm.phone, firm.owner), now)


def _mark(firm: Contractor, said: Said, now: datetime) -> None:
    """Update a contractor's hashed names, phone and address; former values are end-dated and still compared."""
    wanted = {(kind, alike.mark(kind, value)) for kind, value in said.marked()}
    running = db.session.scalars(
        select(FirmMark).where(FirmMark.contractor_id == firm.id, FirmMark.until.is_(None))
    ).all()
    for row in running:
        if (row.kind, row.mark) not in wanted:
            row.until = now
    known = {(row.kind, row.mark) for row in running}
    db.session.add_all(
        FirmMark(contractor_id=firm.id, kind=kind, mark=mark, since=now, until=None)
        for kind, mark in sorted(wanted - known)
    )
    db.session.flush()
