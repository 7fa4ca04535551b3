"""Who invited a provider, and who gave it its activation code, as the audit trail records."""

from __future__ import annotations

from collections.abc import Collection
from typing import NamedTuple

from sqlalchemy import (
    ColumnElement,
    String,
    select,
)

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import get_alias
from micro_projects.execution.contractors.models import Contractor
from micro_projects.extensions import db


class Origin(NamedTuple):
    """The staff behind an invited provider's registration and first sign-in."""

    inviter_id: int
    inviter: str
    code_issuer: str | None


def is_invitation() -> ColumnElement[bool]:
    """Return the SQL condition that an `AuditEntry` records a `Contractor`'s invitation."""
    return (
        (AuditEntry.at == Contractor.registered_at)
        & (AuditEntry.act == "project.invite_provider")
        & AuditEntry.facts.startswith('{"contractor":' + Contractor.id.cast(String) + ",")
    )


def load_origins(contractor_ids: Collection[int]) -> dict[int, Origin]:
    """Return the origins of those of the providers that did not register themselves, by id."""
    issuer = get_alias(Person, "issuer")
    first_issuer = (
        select(issuer.public_name)
        .join(Activation, Activation.issued_by == issuer.id)
        .where(Activation.person_id == Contractor.person_id, Activation.used_at.is_not(None))
        .order_by(Activation.id)
        .limit(1)
    )
    query = (
        select(Contractor.id, Person.id, Person.public_name, first_issuer.scalar_subquery())
        .join_from(Contractor, AuditEntry, is_invitation())
        .join(Person, Person.id == AuditEntry.person_id)
        .where(Contractor.id.in_(contractor_ids))
    )
    return {
        key: Origin(inviter_id, inviter, name) for key, inviter_id, inviter, name in db.session.execute(query)
    }
