"""Postpone a cycle's dates while the notice of its rules (C1) blocks proposals, so no proposal time is lost."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from sqlalchemy import ColumnElement, Select, case, exists, false, func, select

from micro_projects.community.audit_trail.time_placeholders import NOW, Moment, any_of
from micro_projects.cycles import actions as cycle_actions
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.cycles.rules import LEAST_LEFT, days_late
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.log.queries import holding
from micro_projects.disclosure.objections.models import Objection
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.jobs import Due, Job
from micro_projects.proposals.listing.models import SOME, ProposalCount
from micro_projects.web.formatting import ZONE

_IS_RULESET_NOTICE = (Notice.cycle_id == Cycle.id) & (Notice.kind == "C1")
_NOT_BY_RESIDENTS = ("urgent", "ratified", "not_ratified", "withdrawn")
"""States of urgent orders, which do not wait for C1; a stopped one is ``withdrawn``."""


def is_ruleset_in_effect() -> ColumnElement[bool]:
    """Match cycles whose rules notice has released them or needed no period, which allows proposals."""
    has_no_period = exists().where(
        Notice.id == NoticeSubject.notice_id, Notice.kind == "C1", Notice.ends_at.is_(None)
    )
    is_released = NoticeSubject.released_at.is_not(None) | has_no_period.correlate(NoticeSubject)
    return exists().where(NoticeSubject.subject_id == Cycle.id, is_released).correlate(Cycle)


def _has_no_submissions() -> ColumnElement[bool]:
    submitted = exists().where(
        ProposalCount.cycle_id == Phase.cycle_id,
        ProposalCount.in_state.not_in(_NOT_BY_RESIDENTS),
        SOME,
    )
    return ~submitted.correlate(Phase)


def _is_before_proposals_notice() -> ColumnElement[bool]:
    """Build the SQL condition that a cycle is open and has not yet posted its notice of proposals (D1)."""
    disclosed = exists().where(Notice.cycle_id == Cycle.id, Notice.kind == "D1").correlate(Cycle)
    return (Cycle.state == "open") & ~disclosed


def _is_proposing_blocked() -> ColumnElement[bool]:
    """Match cycles whose rules notice (C1) still blocks proposals, or again after a late objection."""
    too_late = exists().where(
        Objection.notice_id == Notice.id, _IS_RULESET_NOTICE, Objection.entered_at >= Phase.ends_at
    )
    blocked_again = holding("C1", Cycle.id) & ~too_late.correlate(Cycle, Phase)
    return (_has_no_submissions() & ~is_ruleset_in_effect()) | blocked_again


def _select_expiring_periods(now: Moment) -> Select[Phase, datetime | None, bool]:
    """Build a query for proposal periods about to end while the notice of the cycle's rules blocks them.

    Selects the phase, the notice's earliest release time and whether the period was open before.
    """
    opens = (
        select(func.max(Notice.gate_confirmed_at))
        .where(_IS_RULESET_NOTICE)
        .correlate(Cycle)
        .scalar_subquery()
    )
    return (
        select(Phase, opens, is_ruleset_in_effect())
        .join(Cycle, Cycle.id == Phase.cycle_id)
        .where(Phase.name == "proposing", Phase.starts_at <= now)
        .where(Phase.ends_at < now + LEAST_LEFT, Cycle.state == "open")
        .where(
            case((_is_before_proposals_notice(), _is_proposing_blocked()), else_=false())
        )  # in this order, or PostgreSQL reads all notices
    )


def running_out(now: datetime) -> Iterator[Due]:
    """Yield a scheduled job item for each proposal period that must be postponed because the notice of the cycle's
    rules still blocks it. Items fall due before the period ends, so its end is never acted on.
    """
    for window, opens, _again in db.session.execute(_select_expiring_periods(now)):
        if window.ends_at and days_late(window.starts_at, max(now, opens or now), ZONE):
            since = max(window.starts_at, window.ends_at - LEAST_LEFT)
            yield Due(f"{window.cycle_id}:{window.ends_at.isoformat()}", since)


def postpone(due: Due, now: datetime) -> None:
    """Postpone the proposal period of the cycle named by `due` to the earliest day the notice of its rules can end.
    A period that was open before gets only twice the minimum time left (`LEAST_LEFT`).
    """
    cycle = cycle_queries.by_id(int(due.key.partition(":")[0]))
    for window, opens, was_open in db.session.execute(
        _select_expiring_periods(now).where(Cycle.id == cycle.id)
    ).all():
        begins = max(now, opens or now)
        if was_open and window.ends_at:
            begins -= max(window.ends_at - window.starts_at - 2 * LEAST_LEFT, timedelta())
        cycle_actions.postpone(CLOCK_ACTOR, cycle, begins, now)


def gate_opened(cycle_id: int, notice_kind: str, by: Actor, now: datetime) -> None:
    """When the notice of a cycle's rules (C1) ends, restart its proposal period in full if there was an objection
    or little time remains. Does nothing once a resident has submitted a proposal.
    """
    objected = exists().where(Objection.notice_id == Notice.id, _IS_RULESET_NOTICE).correlate(Cycle)
    shortened = (
        select(Cycle)
        .join(Phase, (Phase.cycle_id == Cycle.id) & (Phase.name == "proposing"))
        .where(
            Cycle.id == cycle_id,
            objected | (Phase.ends_at < now + LEAST_LEFT),
            _has_no_submissions(),
            _is_before_proposals_notice(),
        )
    )
    if notice_kind == "C1" and (cycle := db.session.scalar(shortened)):
        cycle_actions.postpone(by, cycle, now, now)


JOB = Job("cycle.postpone", running_out, postpone, among=any_of(_select_expiring_periods(NOW)))
