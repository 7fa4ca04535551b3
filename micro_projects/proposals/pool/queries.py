"""Queries for the project pool and the batches that take proposals from it."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import ColumnElement, Select, SQLColumnExpression, Text, cast, exists, func, literal, select

from micro_projects.community.audit_trail.models import DueWork, SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.db.query_cache import get_alias
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.log.queries import holding
from micro_projects.extensions import db
from micro_projects.proposals.cycle_postponement import is_ruleset_in_effect
from micro_projects.proposals.pool import rules
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.formatting import ZONE

ADMIT_JOB = "proposal.admit"
_BATCH = get_alias(SubjectRow, "taking batch")


def _select_batches() -> Select[Cycle, Phase]:
    query = (
        select(Cycle, Phase)
        .select_from(Cycle)
        .join(_BATCH, (_BATCH.id == Cycle.id) & (_BATCH.kind == Cycle.KIND))
    )
    query = query.join(Phase, (Phase.cycle_id == Cycle.id) & (Phase.name == "proposing"))
    return query.order_by(Phase.ends_at, Cycle.id)


def _has_rules_in_force() -> ColumnElement[bool]:
    """Return the SQL condition that a `Cycle` is open and the notice of its rules no longer holds it."""
    return (Cycle.state == "open") & is_ruleset_in_effect() & ~holding("C1", Cycle.id)


def _is_upcoming(now: datetime) -> ColumnElement[bool]:
    """Return the SQL condition that a planned or open `Cycle` has its cut-off ahead."""
    return Cycle.state.in_(("planned", "moved", "open")) & (Phase.ends_at > now)


def _was_passed_over(proposal_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    """Return the SQL condition that a `Cycle` has already considered the proposal."""
    key = cast(proposal_id, Text) + ":" + cast(Cycle.id, Text)
    return exists().where(DueWork.job == ADMIT_JOB, DueWork.key == key)


def find_accepting_batch(own: Cycle, now: datetime) -> Cycle | None:
    """Return a batch of the community that accepts proposals now, preferably `own`; None between batches."""
    query = _select_batches().where(
        _BATCH.place_id == own.place_id, cycle_queries.is_phase_running(now), _has_rules_in_force()
    )
    batches = db.session.scalars(query).all()
    return own if own in batches else next(iter(batches), None)


def find_next_batch(place_id: int, now: datetime, proposal_id: int = 0) -> tuple[Cycle, Phase] | None:
    """Return the batch that will next take proposals (or this one) from the pool, with its proposing phase."""
    query = _select_batches().where(
        _BATCH.place_id == place_id, _is_upcoming(now), ~_was_passed_over(literal(proposal_id))
    )
    row = db.session.execute(query.limit(1)).first()
    return (row[0], row[1]) if row else None


def predict_next_batch(place_id: int, now: datetime) -> tuple[int, int]:
    """Return the year and number that a batch would have if it were opened now."""
    return predict_next_batches([place_id], now)[place_id]


def predict_next_batches(place_ids: Sequence[int], now: datetime) -> dict[int, tuple[int, int]]:
    if not place_ids:
        return {}
    query = select(Cycle).join(_BATCH, (_BATCH.id == Cycle.id) & (_BATCH.kind == Cycle.KIND))
    query = query.where(_BATCH.place_id.in_(place_ids), Cycle.state != "dropped").order_by(Cycle.ordinal)
    latest = {cycle.place_id: cycle for cycle in db.session.scalars(query)}
    return {place_id: _number_next_batch(latest.get(place_id), now) for place_id in place_ids}


def _number_next_batch(latest: Cycle | None, now: datetime) -> tuple[int, int]:
    this_year = now.astimezone(ZONE).year
    if latest is None:
        return this_year, 1
    if cycle_queries.is_year_over(latest, now):
        return max(this_year, latest.year + 1), 1
    return latest.year, latest.batch + 1


def _is_admitting() -> ColumnElement[bool]:
    """Return the SQL condition that a `Cycle` has its rules in force and has not published its proposals (D1)."""
    return _has_rules_in_force() & ~exists().where(Notice.cycle_id == Cycle.id, Notice.kind == "D1")


def may_admit(cycle_id: int) -> bool:
    """Return whether a batch can still take proposals from the pool."""
    return db.session.scalar(select(Cycle.id).where(Cycle.id == cycle_id, _is_admitting())) is not None


def list_admissions(now: datetime) -> list[tuple[int, int, datetime]]:
    """Return (proposal id, cycle id, due since) for pooled proposals that a batch can take now.

    After downtime the cut-off may have passed; the batch still takes them until it publishes its proposals (D1).
    """
    query = (
        _select_batches()
        .join(SubjectRow, SubjectRow.place_id == _BATCH.place_id)
        .join(Proposal, Proposal.id == SubjectRow.id)
        .with_only_columns(Proposal.id, Cycle.id, Phase.starts_at)
        .where(Proposal.state == "pooled", Proposal.state_since < Phase.ends_at, Phase.starts_at <= now)
        .where(_is_admitting(), ~_was_passed_over(Proposal.id))
        .order_by(Proposal.pool_number)
    )
    return [(row[0], row[1], row[2]) for row in db.session.execute(query)]


def _select_proposals(place_id: int) -> Select[Proposal]:
    query = select(Proposal).join(SubjectRow, SubjectRow.id == Proposal.id)
    return query.where(SubjectRow.place_id == place_id, SubjectRow.kind == Proposal.KIND)


def list_pooled(place_id: int, after: int, limit: int) -> Sequence[Proposal]:
    query = _select_proposals(place_id).where(Proposal.state == "pooled", Proposal.pool_number > after)
    return db.session.scalars(query.order_by(Proposal.pool_number).limit(limit)).all()


def count_pooled(place_id: int, author_id: int) -> int:
    query = _select_proposals(place_id).where(
        Proposal.state == "pooled", Proposal.author_id == author_id, ~Proposal.by_committee
    )
    return db.session.scalar(query.with_only_columns(func.count(Proposal.id))) or 0


def count_waiting(place_id: int) -> int:
    # With a join, SQLite would read every proposal of the community instead of only the pooled ones.
    own_place_id = select(SubjectRow.place_id).where(SubjectRow.id == Proposal.id).scalar_subquery()
    query = select(func.count(Proposal.id)).where(Proposal.state == "pooled", own_place_id == place_id)
    return db.session.scalar(query) or 0


def get_next_number(place_id: int) -> int:
    """Return the next number in a community's pool. Numbers are never reused."""
    return (
        db.session.scalar(_select_proposals(place_id).with_only_columns(func.max(Proposal.pool_number))) or 0
    ) + 1


def find_current_code(pool_code: str) -> str | None:
    """Return the present code of the proposal that had this code in the pool, or None."""
    if not (match := rules.CODE.fullmatch(pool_code)):
        return None
    query = (
        select(SubjectRow.code)
        .join(Proposal, Proposal.id == SubjectRow.id)
        .join(Place, Place.id == SubjectRow.place_id)
    )
    return db.session.scalar(query.where(Place.code == match[1], Proposal.pool_number == int(match[2])))
