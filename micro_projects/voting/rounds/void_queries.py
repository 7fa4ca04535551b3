"""Queries for motions to void a round and the consent they need."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import (
    func,
    select,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.voting.rounds.models import (
    Round,
    VoidRequest,
)
from micro_projects.voting.rounds.rules import NO_VOID_REQUEST, RUNNING


def open_void_request(round_id: int) -> VoidRequest | None:
    query = select(VoidRequest).where(VoidRequest.round_id == round_id, VoidRequest.carried.is_(None))
    return db.session.scalar(query.order_by(VoidRequest.id).limit(1))


def request_or_refuse(round_id: int) -> VoidRequest:
    return require_found(open_void_request(round_id), NO_VOID_REQUEST)


def voided_before(cycle_id: int | None) -> int:
    query = select(func.count()).select_from(Round).join(SubjectRow, SubjectRow.id == Round.id)
    return db.session.scalar(query.where(SubjectRow.cycle_id == cycle_id, Round.state == "void")) or 0


def needs_consent(round_: Round, request: VoidRequest) -> bool:
    """A motion to void needs the district's consent if the cycle already has a void round."""
    return request.consented_at is None and voided_before(round_.cycle_id) > 0


def void_requests(place_id: int) -> Sequence[tuple[VoidRequest, Round]]:
    query = (
        select(VoidRequest, Round)
        .join(Round, Round.id == VoidRequest.round_id)
        .join(SubjectRow, SubjectRow.id == Round.id)
        .where(SubjectRow.place_id == place_id, VoidRequest.carried.is_(None), Round.state.in_(RUNNING))
    )
    return [(row[0], row[1]) for row in db.session.execute(query.order_by(VoidRequest.id))]
