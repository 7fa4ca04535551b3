"""Queries on petitions to convene a session (`Petition`)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement, Select, func, select

from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.petitions.models import Petition, PetitionSignature
from micro_projects.deliberation.council.sessions.models import (
    CouncilSession,
)
from micro_projects.extensions import db


def requirements(place_id: int) -> list[tuple[Petition, int]]:
    """Return (petition, signature count) for a community's current petitions for a council session: the latest that
    is collecting signatures or awaiting the session, one each for members and residents.
    """
    newest: dict[str, tuple[Petition, int]] = {}
    for row in db.session.execute(*_select_requirements(place_id)):
        newest.setdefault(row[0].by, (row[0], row[1]))
    return [newest[by] for by in sorted(newest)]


@built_once
def _select_requirements(place_id: int) -> Select[*tuple[Any, ...]]:
    signed = (
        select(func.count())
        .where(PetitionSignature.requirement_id == Petition.id)
        .correlate(Petition)
        .scalar_subquery()
    )
    query = select(Petition, signed).where(
        Petition.place_id == place_id, Petition.state.in_(("open", "reached"))
    )
    return query.order_by(Petition.id.desc())


def requirement(place_id: int, by: str = "members") -> tuple[Petition, int] | None:
    """Return the current (petition, signature count) of `members` or `residents` (`by`), or None."""
    return next((line for line in requirements(place_id) if line[0].by == by), None)


def unmet(place_id: int) -> Sequence[Petition]:
    """Return a community's successful petitions for which a session still has to be convened."""
    query = select(Petition).where(Petition.place_id == place_id, is_unmet())
    return db.session.scalars(query.order_by(Petition.id)).all()


def is_unmet() -> ColumnElement[bool]:
    """Match a petition with enough signatures but no session, or only a cancelled or adjourned one."""
    not_held = select(CouncilSession.id).where(
        CouncilSession.id == Petition.session_id, CouncilSession.state.in_(("cancelled", "adjourned"))
    )
    return (Petition.state == "reached") | not_held.exists()


def has_signed(requirement_id: int, person_id: int) -> bool:
    return db.session.get(PetitionSignature, (requirement_id, person_id)) is not None


def signed_by(person_id: int | None, requirement_ids: Sequence[int]) -> set[int]:
    query = select(PetitionSignature.requirement_id).where(
        PetitionSignature.person_id == person_id,
        PetitionSignature.requirement_id.in_(requirement_ids),
    )
    return set(db.session.scalars(query)) if requirement_ids else set()


def signatures(requirement_id: int) -> int:
    query = select(func.count()).where(PetitionSignature.requirement_id == requirement_id)
    return db.session.scalar(query) or 0


def requirements_overdue(now: datetime) -> Sequence[Petition]:
    """Return fully signed petitions with no session by their deadline, not yet published as overdue."""
    query = select(Petition).where(
        Petition.state == inline_literal("reached"),
        Petition.due_at <= now,
        Petition.overdue_at.is_(None),
    )
    return db.session.scalars(query.order_by(Petition.due_at)).all()


def requirements_open(before: datetime) -> Sequence[Petition]:
    """Return the petitions started at or before `before` that are still collecting signatures."""
    query = select(Petition).where(Petition.state == inline_literal("open"), Petition.started_at <= before)
    return db.session.scalars(query.order_by(Petition.id)).all()
