"""Who receives a payment, and who signed it."""

from __future__ import annotations

from datetime import datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, exists, false, select

from micro_projects.community.people.leave.models import Substitution
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import starts_with
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE


class Signers(NamedTuple):
    """The invoice's issuer, the requester's public name, and whether the other two signed as substitutes."""

    issuer: Contractor | None
    requested_by: str
    verifier_was_acting: bool
    payer_was_acting: bool


def load_signers(payment: PaymentRequest, path: str) -> Signers:
    def was_acting(person_id: int | None, at: datetime | None, *roles: str) -> ColumnElement[bool]:
        if at is None:
            return false()
        return exists().where(
            Substitution.person_id == person_id,
            (Substitution.state == "acting") | (Substitution.state_since >= at),
            RoleHolding.id == Substitution.holding_id,
            RoleHolding.role.in_(roles),
            RoleHolding.from_on <= at.astimezone(ZONE).date(),
            Place.id == RoleHolding.place_id,
            starts_with(path, Place.path),
        )

    query = (
        select(Contractor, Person.public_name)
        .add_columns(
            was_acting(payment.verified_by, payment.verified_at, "worker", "officer").label("verifier")
        )
        .add_columns(was_acting(payment.released_by, payment.released_at, "finance").label("payer"))
        .outerjoin_from(Person, Contractor, Contractor.credit_code == payment.invoice_issuer)
        .where(Person.id == payment.requested_by)
    )
    return Signers(*db.session.execute(query).one())
