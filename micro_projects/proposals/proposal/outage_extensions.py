"""Deadline extensions granted after an outage, as recorded in the audit trail."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping
from datetime import datetime

from sqlalchemy import ScalarSelect, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal


def load_extended_deadlines(ids: Collection[int]) -> dict[int, datetime]:
    """Return the latest extended deadline, by id, of those proposals that were given extra days after an outage."""
    query = select(AuditEntry.subject_id, AuditEntry.facts).order_by(AuditEntry.id)
    query = query.where(AuditEntry.subject_id.in_(ids), AuditEntry.act == "proposal.extend")
    rows = db.session.execute(query).all() if ids else []
    return {row[0] or 0: until_in(row[1]) for row in rows}


def end_of(proposal_id: int, until: datetime) -> datetime:
    """Return the deadline `until` for amending or referring a proposal, extended if an outage added days."""
    return ends_of({proposal_id: until})[proposal_id]


def ends_of(first_given: Mapping[int, datetime]) -> dict[int, datetime]:
    """Return the given deadlines by proposal id, each extended if an outage added days."""
    extensions = load_extended_deadlines(list(first_given))
    return {
        proposal_id: max(until, extensions.get(proposal_id, until))
        for proposal_id, until in first_given.items()
    }


def newest() -> ScalarSelect[str]:
    """Build a subquery for the facts of a `Proposal`'s latest deadline extension."""
    query = select(AuditEntry.facts).order_by(AuditEntry.id.desc()).limit(1).correlate(Proposal)
    query = query.where(AuditEntry.subject_id == Proposal.id, AuditEntry.act == "proposal.extend")
    return query.scalar_subquery()


def until_in(facts: str) -> datetime:
    return datetime.fromisoformat(json.loads(facts)["until"])
