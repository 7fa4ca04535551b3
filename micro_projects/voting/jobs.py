"""Scheduled jobs that move a round along: freeze, open, close, count and post D3.

They make no discretionary decisions.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from sqlalchemy import ColumnElement, and_, exists, select

from micro_projects.community.audit_trail.queries import watch_recent_transitions
from micro_projects.community.audit_trail.time_placeholders import NOW, any_of
from micro_projects.cycles import queries as cycle_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job
from micro_projects.voting import hookspecs
from micro_projects.voting.decryption import actions as decryption_actions
from micro_projects.voting.decryption import queries as decryption_queries
from micro_projects.voting.freezing import actions as freezing_actions
from micro_projects.voting.freezing import queries as freezing_queries
from micro_projects.voting.freezing import shortfall
from micro_projects.voting.reconciliation import jobs as reconciliation_jobs
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.results import files as result_files
from micro_projects.voting.rounds import actions, announcements, enrolment, queries, roots
from micro_projects.voting.rounds import keys as round_keys
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.rules import ANNOUNCED, COUNTED
from micro_projects.voting.samples import check_actions
from micro_projects.voting.samples.check_models import VoteCheck
from micro_projects.voting.trustees import jobs as trustee_jobs

Step = Callable[..., object]
"""A job step, called with (actor, round, now) and the precomputed value if the job has `ahead`."""
UNFUNDED = "unfunded"
EXCLUDED = "excluded"
UNREADY = "unready"
SPENT = "spent"
SIMPLIFIED = "simplified"
_HAS_CHECK = exists().where(VoteCheck.round_id == Round.id)
_IS_CHECKING = _HAS_CHECK.where(VoteCheck.outcome.is_(None))


def to_freeze(now: datetime) -> Iterator[Due]:
    """Yield the cycles that are due to freeze a round (P10) or to end proposals that will get none."""
    simplified_dues = {due.key.partition(":")[0]: due for due in _list_due_freezes(now, simplified=True)}
    for due in simplified_dues.values():
        yield Due(f"{due.key}:{SIMPLIFIED}", due.due_at)
    for due in _list_due_freezes(now, simplified=False):
        if due.key.partition(":")[0] not in simplified_dues:  # a cycle has one round at a time
            yield due


def _list_due_freezes(now: datetime, simplified: bool) -> Iterator[Due]:
    due_cycles = freezing_queries.without_round(now + ANNOUNCED, simplified)
    if not due_cycles:
        return
    candidates_by_cycle = freezing_queries.candidates([due.cycle_id for due in due_cycles], simplified)
    cycles = freezing_queries.load_cycles([key for key, found in candidates_by_cycle.items() if found])
    for due in due_cycles:
        candidates = candidates_by_cycle.get(due.cycle_id, [])
        if not candidates or (due.number > 1 and freezing_queries.awaits_approval(due.cycle_id)):
            continue
        cycle = cycles[due.cycle_id]
        earlier = queries.list_by_procedure(cycle.id, simplified) if due.number > 1 else []
        to_repeat = earlier[-1] if earlier and earlier[-1].needs_repeat else None
        if not freezing_actions.may_freeze(cycle, candidates, now):
            if any(candidate.standing.back_in_vain for candidate in candidates):
                yield Due(f"{cycle.id}:{EXCLUDED}:{due.number}", now)
            elif earlier and (overdue := freezing_actions.list_unready_past_deadline(cycle, candidates, now)):
                first = overdue[0].proposal
                yield Due(f"{cycle.id}:{UNREADY}:{first.id}:{first.state_since.isoformat()}", now)
            continue
        if to_repeat and freezing_actions.must_repeat_wait(to_repeat, now):
            continue
        lacks_money = shortfall.funds_nothing(cycle, candidates)
        if lacks_money and hookspecs.check_budget_held_elsewhere(cycle.id):
            continue
        if not lacks_money:
            yield Due(f"{cycle.id}:{due.number}", now)
        else:  # The round number stays free: money and proposals may still come.
            since = max(candidate.proposal.state_since for candidate in candidates)
            yield Due(f"{cycle.id}:{UNFUNDED if to_repeat else SPENT}:{since.isoformat()}", now)


def _read_roll(due: Due) -> enrolment.RollSnapshot:
    cycle = cycle_queries.by_id(int(due.key.split(":")[0]))
    return enrolment.read(cycle.pack.unit, cycle.place_id)


def freeze(due: Due, now: datetime, roll: enrolment.RollSnapshot | None = None) -> None:
    """Freeze the ballot or, depending on the job's key, end unfunded, excluded or unready proposals."""
    cycle_id, action, *_ = due.key.split(":")
    cycle = cycle_queries.by_id(int(cycle_id))
    simplified = due.key.endswith(SIMPLIFIED)
    if action == UNFUNDED:
        freezing_actions.leave_unfunded(CLOCK_ACTOR, cycle, now, simplified=simplified)
    elif action == SPENT:
        shortfall.defer_unfunded(CLOCK_ACTOR, cycle, now, simplified=simplified)
    elif action == EXCLUDED:
        freezing_actions.leave_excluded(CLOCK_ACTOR, cycle, now, simplified=simplified)
    elif action == UNREADY:
        freezing_actions.leave_unready(CLOCK_ACTOR, cycle, now, simplified=simplified)
    else:
        freezing_actions.freeze(CLOCK_ACTOR, cycle, now, roll, simplified=simplified)


def _build_round_job(
    name: str,
    states: tuple[str, ...],
    due_at: Callable[[Round], datetime | None],
    step: Step,
    load_rounds: Callable[..., Sequence[Round]] = queries.in_states,
    prepare: Callable[[Round], object] | None = None,
    conditions: Sequence[ColumnElement[bool]] = (),
    batch_step: Callable[[Round], bool] | None = None,
) -> Job:
    """Build a scheduled job that runs `step` on each voting round that `load_rounds` finds in `states`, once
    `due_at` has passed.

    `prepare` precomputes a value for `step` before the write lock is taken. `conditions` holds SQL conditions that
    every due round meets. `batch_step` does one batch of the work in its own transaction.
    """

    def list_due(now: datetime) -> Iterator[Due]:
        for round_ in load_rounds(*states):
            at = due_at(round_)
            if at is not None and at <= now:
                # The key includes the time, because an extended round closes twice.
                yield Due(f"{round_.id}:{at.isoformat()}", at)

    def load_round(due: Due) -> Round:
        return queries.by_id(int(due.key.split(":")[0]))

    def run_step(due: Due, now: datetime, *prepared: object) -> None:
        round_ = load_round(due)
        at = due_at(round_)
        if round_.state in states and at is not None and at <= now:
            step(CLOCK_ACTOR, round_, now, *prepared)

    prepare_due = None if prepare is None else lambda due: prepare(load_round(due))
    run_batch = None if batch_step is None else lambda due, _now: batch_step(load_round(due))
    return Job(
        name,
        list_due,
        run_step,
        prepare_due,
        among=and_(Round.state.in_(states), *conditions),
        piece=run_batch,
    )


def _build_check_job(
    name: str,
    condition: ColumnElement[bool],
    due_at: Callable[[Round], datetime | None],
    step: Step,
    prepare: Callable[[Round], object] | None = None,
) -> Job:
    """Build a job of the vote check, for the counted rounds that meet `condition`."""

    def load_rounds(state: str) -> Sequence[Round]:
        return db.session.scalars(
            select(Round).where(Round.state == state, condition).order_by(Round.id)
        ).all()

    return _build_round_job(name, ("counted",), due_at, step, load_rounds, prepare, [condition])


def _get_opening_time(round_: Round) -> datetime | None:
    """Return when to open voting, or None if the council decides or key trustees have yet to take the key."""
    if round_.keepers and round_keys.has_private_key(round_.code):
        return None  # The key trustees must first take the key off the server (keepers.jobs).
    return round_.opens_at if round_.resolve_by == "residents" else None


def _get_decryption_time(round_: Round) -> datetime | None:
    """Return when to decrypt the ballots, or None if the key is unavailable or there is nothing to decrypt."""
    if not round_keys.has_private_key(round_.code) or round_keys.is_lost(round_):
        return None  # Wait until two trustees return their shares, or the round is voided.
    by_residents = round_.resolve_by == "residents" and round_.ballots is None
    return round_.state_since if by_residents else None


def _get_ballot_cleanup_time(round_: Round) -> datetime | None:
    """Return when to finish deleting encrypted ballots whose records are stored; None if not pending."""
    return round_.state_since if round_.ballots is not None and round_.opened_at is None else None


def _get_counting_time(round_: Round) -> datetime | None:
    """Return when to count the round, or None if its ballots are not open or the council decides."""
    return round_.opened_at if round_.resolve_by == "residents" else None


def _list_due_counts(now: datetime) -> Iterator[Due]:
    """Yield rounds due for counting: once after decryption, and again after a tie-breaking draw."""
    for round_id, at in decryption_queries.uncounted():
        if at <= now:
            yield Due(f"{round_id}:{at.isoformat()}", at)


def _get_void_roots_time(round_: Round) -> datetime | None:
    """Return when to record a void round's missing Merkle roots, or None if none are missing."""
    return round_.state_since if result_actions.lacks_roots(round_) else None


def _get_key_destruction_time(round_: Round) -> datetime | None:
    """Return when to destroy the round's private key, or None if it is still needed or already destroyed."""
    still_needed = round_.state == "reconciled" and round_.resolve_by == "residents"
    return (
        None
        if still_needed or round_.key_destroyed_at or _get_void_roots_time(round_)
        else round_.state_since
    )


JOBS = (
    Job(
        "round.freeze",
        to_freeze,
        freeze,
        ahead=_read_roll,
        among=select(1)
        .where(
            any_of(freezing_queries.select_without_round(NOW + ANNOUNCED))
            | any_of(freezing_queries.select_without_round(NOW, simplified=True))
        )
        .exists(),
    ),
    _build_round_job(
        "round.enrol",
        ("frozen",),
        lambda round_: round_.state_since,
        lambda _by, round_, _now: enrolment.finish(round_),
        queries.enrolling,
        conditions=[queries.ENROLLING],
        batch_step=enrolment.write_next_batch,
    ),
    *trustee_jobs.JOBS,
    _build_round_job("round.open", ("frozen",), _get_opening_time, actions.open_round),
    announcements.JOB,
    _build_round_job(
        "round.close",
        ("open",),
        lambda round_: round_.closes_at,
        actions.close_round,
        prepare=roots.compute_roots,
        conditions=[Round.closes_at <= NOW],
    ),
    _build_round_job("round.enter", ("closed",), lambda round_: round_.state_since, actions.enter),
    *reconciliation_jobs.JOBS,
    _build_round_job(
        "round.unseal",
        ("reconciled",),
        _get_decryption_time,
        decryption_actions.unseal,
        prepare=decryption_actions.prepare_records,
    ),
    _build_round_job(
        "round.finish_opening",
        ("reconciled",),
        _get_ballot_cleanup_time,
        decryption_actions.finish_opening,
        conditions=[Round.ballots.is_not(None), Round.opened_at.is_(None)],
        batch_step=decryption_actions.delete_sealed_batch,
    ),
    replace(
        _build_round_job(
            "round.count",
            ("reconciled",),
            _get_counting_time,
            decryption_actions.count_round,
            prepare=decryption_actions.prepare_count,
        ),
        due=_list_due_counts,
    ),
    _build_check_job(
        "round.draw_check",
        ~Round.imported & ~_HAS_CHECK,
        check_actions.find_draw_time,
        check_actions.draw_check,
        check_actions.prepare_draw,
    ),
    _build_check_job(
        "round.call_checkers", _IS_CHECKING, check_actions.find_overdue_time, check_actions.call_checkers
    ),
    _build_check_job(
        "round.report_check",
        _IS_CHECKING,
        check_actions.find_report_time,
        check_actions.report_check,
        check_actions.prepare_report,
    ),
    _build_round_job(
        "round.fix_void",
        ("void",),
        _get_void_roots_time,
        result_actions.fix_void,
        queries.with_key,
        prepare=roots.compute_roots,
        conditions=[queries.HAS_KEY],
    ),
    _build_round_job(
        "round.destroy_key",
        ("reconciled", "void", *COUNTED),
        _get_key_destruction_time,
        decryption_actions.destroy_key,
        queries.with_key,
        prepare=decryption_actions.recounted,
        conditions=[queries.HAS_KEY],
        batch_step=decryption_actions.delete_sealed_batch,
    ),
    replace(
        _build_round_job(
            "round.result",
            ("adopted",),
            lambda round_: round_.state_since,
            result_actions.post_result,
            queries.without_notice,
            prepare=result_files.attachments,
        ),
        turns_on=watch_recent_transitions(Round),
    ),
)
