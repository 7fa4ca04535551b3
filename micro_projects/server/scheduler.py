"""The scheduler: each pass (tick) finds the due items of all jobs and runs each once, oldest first.

Work missed during downtime is done on the next pass, recording both due and actual times. Concurrent passes are
safe: each item is claimed by a `due_work` row written in its own transaction.
"""

from __future__ import annotations

import logging
import time
from bisect import bisect_left
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from functools import cache, partial
from threading import Event
from typing import Any

from flask import Flask, current_app
from sqlalchemy import Exists, Select, TextClause, exists, select, text
from sqlalchemy.exc import IntegrityError
from sqlalchemy.sql import visitors

from micro_projects import registry
from micro_projects.community.audit_trail import time_placeholders
from micro_projects.community.audit_trail.models import DueWork
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.extensions import uptime_actions, uptime_watch
from micro_projects.disclosure.signing import succession
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import read_unmoved_time
from micro_projects.kernel.clock_jump import ClockJumpDetector
from micro_projects.kernel.jobs import Due, Job, meanwhile
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web import sole_community
from micro_projects.web.context import now
from micro_projects.web.transactions import CLOCK_LEAPT, begin_write, measure_clock_jump

log = logging.getLogger(__name__)
MOST_ROUNDS = 1000
PACE = 5.0
"""Seconds between heartbeats during a long pass."""
RELIED_ON = ("cycle.postpone", "notice.holidays", "notice.unposted", "objection.lapse", "notice.gate")
"""If one of these jobs cannot list its due items, the pass is aborted.

Otherwise a notice period could end early, a draft could lapse, or a ballot could be frozen incomplete.
"""
DESTROYING = (
    "files.sweep",
    "procurement.key",
    "secret_vote.key",
    "round.freeze",
    "round.give_up_key",
    "round.destroy_key",
)
"""Jobs that delete or replace files based on the database. They wait while it may be foreign or an older copy."""
WAITS = (
    "job %s is postponed because it deletes data: the database has no district, or its log may not match "
    "the last signed checkpoint; see micro-projects doctor"
)
LEAPT = (
    "the system clock jumped by %s seconds; the site is read-only and no jobs run. Correct the clock or, "
    "if it is right, run micro-projects clock --right"
)
Pending = list[tuple[Due, Job]]
Read = dict[Callable[[datetime], object], object]
"""Cache of `Job.turns_on` results within one round, for jobs that share the function."""


class JobListingError(Exception):
    """A job failed to list its due items; all other jobs were run."""


def jobs() -> list[Job]:
    """Return the scheduled jobs of all packages, lowest layer first."""
    return [job for module in registry.modules("jobs") for job in module.JOBS]


class ClockCheckedWork:
    def __init__(self, app: Flask, work: Callable[[], None]) -> None:
        self.app = app
        self.work = work
        self.stopped = False

    def __call__(self) -> None:
        """Run once, unless the system clock has jumped. Exceptions are logged, and the next call retries."""
        detector: ClockJumpDetector | None = self.app.extensions.get("steady")
        jump = measure_clock_jump(self.app)
        if jump is not None and not self.stopped:
            log.error(LEAPT, round(jump.total_seconds()))
        self.stopped = jump is not None
        if self.stopped:
            return
        if detector:
            with suppress(OSError):  # on a full disk, the previous reading is good enough
                detector.note(read_unmoved_time(self.app.extensions["clock"]))
        try:
            self.work()
        except Exception:
            log.exception("a scheduler pass failed; the next pass retries")


def run(beat: Callable[[], None], seconds: float, stop: Event) -> None:
    """Call `beat` immediately and then every `seconds`, never concurrently, until `stop` is set."""
    from apscheduler.schedulers.background import BackgroundScheduler  # only `serve` needs it

    scheduler = BackgroundScheduler(timezone=UTC)
    job = scheduler.add_job(
        beat,
        "interval",
        seconds=seconds,
        next_run_time=datetime.now(UTC),
        misfire_grace_time=None,
        coalesce=True,
        max_instances=1,
    )
    scheduler.start()
    while not stop.wait(seconds):
        keep_pace(job, seconds)
    scheduler.shutdown()


def keep_pace(job: Any, seconds: float) -> None:
    """Reschedule the APScheduler `job` to run now if the system clock was set back, which would otherwise delay it."""
    now_ = datetime.now(UTC)
    if job.next_run_time > now_ + timedelta(seconds=2 * seconds):
        job.modify(next_run_time=now_)


def tick(app: Flask, alive: Callable[[], None] = lambda: None, pace: float = PACE) -> int:
    """Run all due items, including those that become due as a result, and return how many were done.

    About every `pace` seconds, `alive` is called and a slow item may pause for other jobs. Raises `Refused` (503)
    after a clock jump, and `JobListingError` at the end if a job failed to list its items.
    """
    require(measure_clock_jump(app) is None, CLOCK_LEAPT)
    tick_state = _TickState(app, alive, pace)
    done = _run_due_items(tick_state)
    for name, error in tick_state.unasked.items():
        raise JobListingError(name) from error
    return done


def tick_from_cli(app: Flask) -> int:
    """Run one pass and return the items done; if uptime is in doubt, first probe for an outage."""
    with app.app_context():
        in_doubt = uptime_actions.may_be_down(now())
    if in_doubt:
        served = uptime_watch.is_served(app.extensions["settings"], app.extensions["settings"].port)
        with app.app_context(), begin_write() as at:
            uptime_actions.record_probe(CLOCK_ACTOR, served, at)
    return tick(app)


@dataclass(slots=True)
class _TickState:
    """The state of a running pass. A pass nested in a pause skips the paused job, named by `without`."""

    app: Flask
    alive: Callable[[], None]
    pace: float
    without: str = ""
    done: int = 0
    seen: float = field(default_factory=time.monotonic)
    unasked: dict[str, Exception] = field(default_factory=dict)

    def show_life(self) -> bool:
        """End the read transaction and send a heartbeat if it is due; return whether one was sent."""
        if time.monotonic() - self.seen < self.pace:
            return False
        db.session.rollback()
        self.alive()
        self.seen = time.monotonic()
        return True

    def pause(self, job: Job) -> None:
        """While the slow `job` pauses, run the other jobs if the heartbeat interval has passed."""
        if self.show_life() and not self.without and measure_clock_jump(self.app) is None:
            self.done += _run_due_items(
                _TickState(self.app, self.alive, self.pace, job.name, unasked=self.unasked)
            )
            self.seen = time.monotonic()


_current_tick: ContextVar[_TickState] = ContextVar("tick")


def _run_due_items(tick_state: _TickState) -> int:
    """Run due items in rounds, oldest first, until none is left; return how many were done."""
    skipped: set[tuple[str, Due]] = set()  # items not done in this pass; a new due time makes a new item
    until: dict[str, datetime] = {}  # an item due "now" could return with a new key in every round

    def list_pending(at: datetime, names: set[str] | None = None) -> Pending:
        """Return the items that this pass should still try, of the named jobs or of all."""
        return [
            (due, job)
            for due, job in _list_due_items(tick_state, at, names)
            if (job.name, due) not in skipped
            and job.name != tick_state.without
            and due.due_at <= until.get(job.name, due.due_at)
        ]

    previous: Pending = []  # the last round's list, unless it is stale
    with (
        tick_state.app.app_context(),
        _set_context_var(_current_tick, tick_state),
        _set_context_var(meanwhile, None),
    ):
        sole_community.load()  # jobs prepare their work before the write transaction would load it
        for _ in range(MOST_ROUNDS):
            at = now()
            heartbeat = tick_state.seen
            pending = _list_next_round(previous, partial(list_pending, at))
            if not pending:
                break
            for due, job in _select_oldest(pending):
                done_before = tick_state.done
                done = _run_item(job, due)
                paused = tick_state.done > done_before
                tick_state.done += done
                if not done:
                    skipped.add((job.name, due))
                    if due.due_at == at:
                        until[job.name] = at
                tick_state.show_life()
                if paused:
                    break  # a nested pass ran, so the list is stale
            previous = pending if tick_state.seen == heartbeat else []  # ask every job after each heartbeat
    return tick_state.done


def _list_next_round(previous: Pending, list_pending: Callable[[set[str] | None], Pending]) -> Pending:
    """Return the items to try after the oldest of `previous`.

    Between a job's batches only `Job.affects` are asked; every job is asked before another runs.
    """
    tried = [job for _, job in _select_oldest(previous)]
    if not tried or any(job.affects is None for job in tried):
        return list_pending(None)
    affected = {name for job in tried for name in (job.name, *(job.affects or ()))}
    pending = list_pending(affected) + [(due, job) for due, job in previous if job.name not in affected]
    same_jobs = {job.name for _, job in _select_oldest(pending)} <= {job.name for job in tried}
    return pending if same_jobs else list_pending(None)


def _select_oldest(pending: Pending) -> Pending:
    """Return the items with the earliest due time. A round runs only these: they may make an earlier item due."""
    earliest = min((due.due_at for due, _ in pending), default=None)
    return [(due, job) for due, job in pending if due.due_at == earliest]


@contextmanager
def _set_context_var(variable: ContextVar[Any], value: object) -> Iterator[None]:
    token = variable.set(value)
    try:
        yield
    finally:
        variable.reset(token)


def _list_due_items(tick_state: _TickState, at: datetime, names: set[str] | None = None) -> Pending:
    db.session.rollback()
    items = []
    watched_values: Read = {}
    for job in list_candidate_jobs() if names is None else (job for job in jobs() if job.name in names):
        try:
            due_items = due_of(job, at, watched_values)
            if due_items and not _must_wait(job):
                items += [(due, job) for due in due_items]
        except Exception as error:
            if job.name in RELIED_ON:
                raise
            db.session.rollback()
            tick_state.unasked[job.name] = error
    return items


def add_due_times(stops: Iterable[datetime]) -> Iterator[datetime]:
    """Yield the stops of a moving clock, and before each the times at which work falls due.

    The caller moves the clock and runs a pass at each, since that work decides what falls due next.
    """
    for stop in stops:
        while due_at := _find_next_due_time(now(), stop):
            yield due_at
        yield stop


def _find_next_due_time(after: datetime, before: datetime) -> datetime | None:
    """Return the first time between the two at which work falls due, as things stand. It writes nothing."""
    db.session.rollback()
    times: list[datetime] = []
    for job in _list_candidate_jobs_at(before):
        with suppress(Exception):  # the next pass reports a job that cannot list its items
            times += [
                _find_first_listing(job, due.key, after, before) if due.due_at == before else due.due_at
                for due in list(job.due(before))
            ]
        db.session.rollback()
    return min((at for at in times if after < at < before), default=None)


def _find_first_listing(job: Job, key: str, after: datetime, before: datetime) -> datetime:
    """Return, to the second, when an item fell due whose job only says "now", such as a ballot's freezing.

    Returns `before` for an item that is new at that moment, or was already waiting at `after`.
    """

    def is_listed(at: datetime) -> bool:
        return any(due.key == key for due in job.due(at))

    seconds = range(int((before - after).total_seconds()))
    if not seconds or not is_listed(after + timedelta(seconds=seconds[-1])) or is_listed(after):
        return before
    first = bisect_left(seconds, True, key=lambda second: is_listed(after + timedelta(seconds=second)))
    return after + timedelta(seconds=first)


def _must_wait(job: Job) -> bool:
    """Return whether a destructive job must wait because the database may not match the signed log; warns once."""
    warned: set[str] = current_app.extensions.setdefault("waits_for_log", set())
    if job.name not in DESTROYING or succession.is_own(current_app.extensions["settings"]):
        warned.discard(job.name)
        return False
    if job.name not in warned:
        log.warning(WAITS, job.name)
        warned.add(job.name)
    return True


def due_of(job: Job, at: datetime, read: Read | None = None) -> list[Due]:
    """Return a job's due items.

    Skip the query if none were due last time and neither `turns_on` nor the hour has changed.
    """
    if job.turns_on is None:
        return list(job.due(at))
    read = {} if read is None else read
    if job.turns_on not in read:
        read[job.turns_on] = job.turns_on(at)
    idle_states = current_app.extensions.setdefault("nothing_due", {})
    state = at.replace(minute=0, second=0, microsecond=0), read[job.turns_on]
    due_items = [] if idle_states.get(job.name) == state else list(job.due(at))
    if not due_items:
        idle_states[job.name] = state
    return due_items


def list_candidate_jobs() -> list[Job]:
    return _list_candidate_jobs_at(now())


def _list_candidate_jobs_at(at: datetime) -> list[Job]:
    """Return the jobs whose SQL preconditions hold at a time, in one query."""
    checked_jobs, query, names = _compile_precondition_query(db.engine.dialect.name)
    results = db.session.execute(query, {name: time_placeholders.value(name, at) for name in names}).one()
    idle = {job.name for job, has_work in zip(checked_jobs, results, strict=True) if not has_work}
    return [job for job in jobs() if job.name not in idle]


@cache
def _compile_precondition_query(dialect: str) -> tuple[list[Job], TextClause, list[str]]:
    """Compile the scheduled jobs' SQL preconditions (`among`) into one query; return the jobs, the query and its
    parameter names.

    Constants are inlined so that SQLite uses its partial indexes, which is ten times faster.
    """
    preconditions = [(job, _build_precondition(job)) for job in jobs() if job.among is not None]
    preconditions.sort(key=lambda pair: _get_precondition_sort_key(pair[1]))
    query = select(*(condition.label(f"j{index}") for index, (_, condition) in enumerate(preconditions)))
    sql = text(str(query.compile(db.engine, compile_kwargs={"literal_binds": True})))
    names = [*sql.compile().params]
    return [job for job, _ in preconditions], sql.bindparams(*map(time_placeholders.parameter, names)), names


def _build_precondition(job: Job) -> Exists:
    condition = job.among() if callable(job.among) else job.among
    return condition if isinstance(condition, Exists) else exists().where(condition)


def _get_precondition_sort_key(precondition: Exists) -> tuple[bool, bool, int]:
    """Return the sort key of a scheduled job's SQL precondition: those with subqueries first, and among them those
    on cycles, then the shortest.

    SQLite reopens a subquery's tables for each row, which is slower the more cursors are already open.
    """
    parts = set(visitors.iterate(precondition))
    select_count = sum(isinstance(part, Select) for part in parts)
    return select_count <= 1, Cycle.__table__.c.state not in parts, select_count


def _run_item(job: Job, due: Due) -> bool:
    """Run the steps, preparation and write; return False if refused, failed or already done."""
    tick_state = _current_tick.get()
    try:
        while _run_incremental_step(job, due):
            tick_state.show_life()
        if job.ahead and _is_done(job, due):
            return False
        with _set_context_var(meanwhile, partial(tick_state.pause, job)):
            prepared = [job.ahead(due)] if job.ahead else []
        with begin_write() as at:
            if _is_done(job, due):
                return False
            _claim_item(DueWork(job=job.name, key=due.key, due_at=due.due_at, done_at=at))
            job.run(due, at, *prepared)
    except Refused as refused:
        log.info("job %s for %s is postponed: %s", job.name, due.key, refused.refusal.code)
        return False
    except _AlreadyClaimed:
        log.info("job %s for %s was done by another process", job.name, due.key)
        return False
    except Exception:
        log.exception("job %s failed for %s; it will be retried", job.name, due.key)
        return False
    return True


def _is_done(job: Job, due: Due) -> bool:
    return db.session.get(DueWork, (job.name, due.key)) is not None


def _run_incremental_step(job: Job, due: Due) -> bool:
    """Run one `piece` in its own transaction; return whether it did any work."""
    if job.piece is None:
        return False
    with begin_write() as at:
        return job.piece(due, at)


class _AlreadyClaimed(Exception):  # noqa: N818 - an answer, not an error
    """Another process claimed this item first."""


def _claim_item(work: DueWork) -> None:
    """Insert an item's completion record. Raises `_AlreadyClaimed` if another process already did."""
    db.session.add(work)
    try:
        db.session.flush()
    except IntegrityError as error:
        raise _AlreadyClaimed from error
