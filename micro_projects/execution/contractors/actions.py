"""Commands with which contractors enter themselves in the public register."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import matching
from micro_projects.execution.contractors import queries, rules
from micro_projects.execution.contractors.models import Contractor, ContractorMatchHash
from micro_projects.execution.contractors.rules import Registration
from micro_projects.execution.project import award_queries, refusals
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import NOT_ALLOWED, permit


def register_contractor(by: Actor, said: Registration, now: datetime) -> Contractor:
    """Create or update the company that `by` represents, and return it. All but its shareholders is public.

    Raises `Refused` if the credit code is invalid or taken, or is changed after the company has quoted.
    """
    office = require_found(
        next((holding for holding in by.holdings if holding.role == "contractor"), None), NOT_ALLOWED
    )
    permit(by, "project.register_contractor", office.place_id, office.path)
    contractor = award_queries.contractor_of(by.id)
    unchanged = contractor is not None and contractor.credit_code == said.credit_code
    require(contractor is None or contractor.kind != "staff", NOT_ALLOWED)
    require(unchanged or rules.is_credit_code(said.credit_code), refusals.WRONG_CREDIT_CODE)
    code_owner_id = db.session.scalar(
        select(Contractor.person_id).where(Contractor.credit_code == said.credit_code)
    )
    require(code_owner_id in (None, by.id), refusals.CODE_TAKEN)
    if contractor is None:
        contractor = Contractor(person_id=by.id, registered_at=now)
    elif contractor.credit_code != said.credit_code:
        require(not queries.has_quoted(contractor.id), refusals.CODE_FIXED)
    store_details(contractor, said, now)
    audit_trail.write_audit_entry(by, "project.register_contractor", None, now, contractor=contractor.id)
    return contractor


def store_details(firm: Contractor, said: Registration, now: datetime) -> None:
    """Save a new or existing contractor's validated details and the hashes that detect related parties."""
    if said.credit_code.startswith(rules.SOCIAL_PREFIX):
        firm.kind = "social"
    firm.name = said.name
    firm.credit_code = said.credit_code
    firm.owner = said.owner
    # An individual's are personal data: only their hashes are kept.
    firm.address, firm.phone = ("", "") if firm.kind == "individual" else (said.address, said.phone)
    firm.holders = queries.sealed_holders(firm.person_id, said.holders)
    db.session.add(firm)
    db.session.flush()
    _update_match_hashes(firm, said, now)


def backfill_match_hashes(now: datetime) -> None:
    """Add the hashes used to detect related companies to contractors registered before those existed."""
    hashed_ids = select(ContractorMatchHash.contractor_id)
    for contractor in db.session.scalars(
        select(Contractor).where(Contractor.id.not_in(hashed_ids), Contractor.kind != "staff")
    ):
        _update_match_hashes(
            contractor,
            Registration(
                contractor.name,
                contractor.credit_code,
                contractor.address,
                contractor.phone,
                contractor.owner,
            ),
            now,
        )


def _update_match_hashes(contractor: Contractor, registration: Registration, now: datetime) -> None:
    """Update a contractor's hashed names, phone and address; former values are end-dated and still compared."""
    wanted = {(kind, matching.mark(kind, value)) for kind, value in registration.marked()}
    current = db.session.scalars(
        select(ContractorMatchHash).where(
            ContractorMatchHash.contractor_id == contractor.id, ContractorMatchHash.until.is_(None)
        )
    ).all()
    for row in current:
        if (row.kind, row.mark) not in wanted:
            row.until = now
    existing = {(row.kind, row.mark) for row in current}
    db.session.add_all(
        ContractorMatchHash(contractor_id=contractor.id, kind=kind, mark=mark, since=now, until=None)
        for kind, mark in sorted(wanted - existing)
    )
    db.session.flush()
