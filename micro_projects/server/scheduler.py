"""The tick (时钟): finds due work in the database and does each thing once, in order.

However long the program was down, missed work is done at the next tick, oldest first, with both times
recorded. Two ticks at once do nothing twice: the row of `due_work` is the claim, taken in the act's own
transaction.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterator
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
from micro_projects.community.journal import waiting
from micro_projects.community.journal.models import DueWork
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.periods import uptime_actions, uptime_watch
from micro_projects.disclosure.signing import succession
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock_jump import Steady
from micro_projects.kernel.jobs import Due, Job, meanwhile
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.context import now
from micro_projects.web.transactions import CLOCK_LEAPT, begin_write, measure_clock_jump

log = logging.getLogger(__name__)
MOST_ROUNDS = 1000
PACE = 5.0
"""Seconds between two signs of life of a tick that takes long."""
RELIED_ON = ("cycle.postpone", "notice.holidays", "notice.unposted", "objection.lapse", "notice.gate")
"""While one of these cannot say what is due, nothing is done: a gate would open early, a draft lapse, or a ballot be
frozen without what still waits."""
DESTROYING = (
    "files.sweep",
    "procurement.key",
    "secret_vote.key",
    "round.freeze",
    "round.give_up_key",
    "round.destroy_key",
)
"""These remove or replace files on the database's word, so they wait while it is another's or an older copy."""
WAITS = (
    "%s is due and waits: the database has no district, or its log is not known to go on from what was signed; "
    "see micro-projects doctor"
)
LEAPT = (
    "the machine's clock leapt by %s seconds. Nothing is done, by people or by the clock, until it is right again, "
    "or somebody who compared it says that it is right now: micro-projects clock --right"
)
Read = dict[Callable[[datetime], object], object]
"""What kinds of work turn on, read once for all that share it."""


class Unasked(Exception):  # noqa: N818 - reads as what happened
    """A kind of work could not say what of it is due; all the others were done."""


def jobs() -> list[Job]:
    """Every package's kinds of due work, lowest package first."""
    return [job for module in registry.modules("jobs") for job in module.JOBS]


class Beat:
    """One beat of the clockwork: `work`, unless the machine's clock cannot be believed; the output says so once."""

    def __init__(self, app: Flask, work: Callable[[], None]) -> None:
        self.app, self.work, self.stopped = app, work, False

    def __call__(self) -> None:
        """A failure is no reason to stop: the next beat tries again."""
        steady: Steady | None = self.app.extensions.get("steady")
        by = measure_clock_jump(self.app)
        if by is not None and not self.stopped:
            log.error(LEAPT, round(by.total_seconds()))
        self.stopped = by is not None
        if self.stopped:
            return
        if steady:
            with suppress(OSError):  # a full disk: the note before serves as well
                steady.note(self.app.extensions["clock"].now())
        try:
            self.work()
        except Exception:
            log.exception("a tick failed; the next one tries again")


def run(beat: Callable[[], None], seconds: float, stop: Event) -> None:
    """`beat` at once and every few `seconds`, never two together, until `stop` is set."""
    from apscheduler.schedulers.background import BackgroundScheduler  # `serve` alone needs it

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
    """The scheduler reckons by the machine's time: when that is set back it would wait for as long."""
    now_ = datetime.now(UTC)
    if job.next_run_time > now_ + timedelta(seconds=2 * seconds):
        job.modify(next_run_time=now_)


def tick(app: Flask, alive: Callable[[], None] = lambda: None, pace: float = PACE) -> int:
    """Do all that is due; how many things were done. What one thing makes due is done in the same tick.

    Refused while the machine's clock cannot be believed. However long it takes, `alive` is called about every `pace`
    seconds; as often, one thing that takes long pauses for all work of other kinds. `Unasked` comes at its end.
    """
    require(measure_clock_jump(app) is None, CLOCK_LEAPT)
    going = _Going(app, alive, pace)
    done = _tick(going)
    for name, error in going.unasked.items():
        raise Unasked(name) from error
    return done


def by_hand(app: Flask) -> int:
    """A tick of the command line. Where no page was seen of late it asks for one, and notes an outage first."""
    with app.app_context():
        in_doubt = uptime_actions.in_doubt(now())
    if in_doubt:
        served = uptime_watch.is_served(app.extensions["settings"].port)
        with app.app_context(), begin_write() as at:
            uptime_actions.glance(CLOCK_ACTOR, served, at)
    return tick(app)


@dataclass(slots=True)
class _Going:
    """A tick under way; one within a pause is `without` the kind of work that pauses."""

    app: Flask
    alive: Callable[[], None]
    pace: float
    without: str = ""
    done: int = 0
    seen: float = field(default_factory=time.monotonic)
    unasked: dict[str, Exception] = field(default_factory=dict)

    def show_life(self) -> bool:
        """Whether it was time to."""
        if time.monotonic() - self.seen < self.pace:
            return False
        db.session.rollback()
        self.alive()
        self.seen = time.monotonic()
        return True

    def pause(self, job: Job) -> None:
        """Where it is time to, all that is due of other kinds."""
        if self.show_life() and not self.without and measure_clock_jump(self.app) is None:
            self.done += _tick(_Going(self.app, self.alive, self.pace, job.name, unasked=self.unasked))
            self.seen = time.monotonic()


_going: ContextVar[_Going] = ContextVar("tick")


def _tick(going: _Going) -> int:
    left: set[tuple[str, Due]] = set()  # what was put off meanwhile is due anew, since another time
    until: dict[str, datetime] = {}  # what is due "now" and was left may come under a new key in each round
    with going.app.app_context(), _set(_going, going), _set(meanwhile, None):
        for _ in range(MOST_ROUNDS):
            at = now()
            waiting = [(due, job) for due, job in _due(going, at) if (job.name, due) not in left]
            waiting = [(due, job) for due, job in waiting if job.name != going.without]
            waiting = [(due, job) for due, job in waiting if due.due_at <= until.get(job.name, due.due_at)]
            if not waiting:
                break
            for due, job in waiting:
                if due.due_at > waiting[0][0].due_at:
                    break  # what was just done may have made something due before it
                before, done = going.done, _do(job, due)
                paused = going.done > before
                going.done += done
                if not done:
                    left.add((job.name, due))
                    if due.due_at == at:
                        until[job.name] = at
                going.show_life()
                if paused:
                    break  # some of what waited was done meanwhile
    return going.done


@contextmanager
def _set(variable: ContextVar[Any], value: object) -> Iterator[None]:
    token = variable.set(value)
    try:
        yield
    finally:
        variable.reset(token)


def _due(going: _Going, at: datetime) -> list[tuple[Due, Job]]:
    db.session.rollback()
    every = []
    read: Read = {}
    for job in awake():
        try:
            found = due_of(job, at, read)
            if found and not _must_wait(job):
                every += [(due, job) for due in found]
        except Exception as error:
            if job.name in RELIED_ON:
                raise
            db.session.rollback()
            going.unasked[job.name] = error
    return sorted(every, key=lambda pair: pair[0].due_at)


def _must_wait(job: Job) -> bool:
    """Whether it would destroy on the word of a database that may be another's; the output says so once."""
    said: set[str] = current_app.extensions.setdefault("waits_for_log", set())
    if job.name not in DESTROYING or succession.is_own(current_app.extensions["settings"]):
        said.discard(job.name)
        return False
    if job.name not in said:
        log.warning(WAITS, job.name)
        said.add(job.name)
    return True


def due_of(job: Job, at: datetime, read: Read | None = None) -> list[Due]:
    """What is due of one kind; nothing, without asking, while all is as it was when there was nothing."""
    if job.turns_on is None:
        return list(job.due(at))
    read = {} if read is None else read
    if job.turns_on not in read:
        read[job.turns_on] = job.turns_on(at)
    quiet = current_app.extensions.setdefault("nothing_due", {})
    state = at.replace(minute=0, second=0, microsecond=0), read[job.turns_on]
    found = [] if quiet.get(job.name) == state else list(job.due(at))
    if not found:
        quiet[job.name] = state
    return found


def awake() -> list[Job]:
    """The kinds of work of which anything may be due, whatever the time: one statement finds the others."""
    told, question, names = _among(db.engine.dialect.name)
    at = now()
    there = db.session.execute(question, {name: waiting.value(name, at) for name in names}).one()
    asleep = {job.name for job, found in zip(told, there, strict=True) if not found}
    return [job for job in jobs() if job.name not in asleep]


@cache
def _among(dialect: str) -> tuple[list[Job], TextClause, list[str]]:
    """The states are written into the statement: so SQLite takes a tenth of the time, and its partial indexes."""
    asked = [(job, _there(job)) for job in jobs() if job.among is not None]
    asked.sort(key=lambda pair: _turn(pair[1]))
    question = select(*(one.label(f"j{n}") for n, (_, one) in enumerate(asked)))
    said = text(str(question.compile(db.engine, compile_kwargs={"literal_binds": True})))
    names = [*said.compile().params]
    return [job for job, _ in asked], said.bindparams(*map(waiting.parameter, names)), names


def _there(job: Job) -> Exists:
    condition = job.among() if callable(job.among) else job.among
    return condition if isinstance(condition, Exists) else exists().where(condition)


def _turn(there: Exists) -> tuple[bool, bool, int]:
    """Those with inner questions first: those that go through all open cycles, and the shortest, before the others.

    SQLite opens an inner question's tables for each row, and then goes through all open ones.
    """
    parts = set(visitors.iterate(there))
    questions = sum(isinstance(one, Select) for one in parts)
    return questions <= 1, Cycle.__table__.c.state not in parts, questions


def _do(job: Job, due: Due) -> bool:
    going = _going.get()
    try:
        while _one_piece(job, due):
            going.show_life()
        if job.ahead and _is_done(job, due):
            return False
        with _set(meanwhile, partial(going.pause, job)):
            found = [job.ahead(due)] if job.ahead else []
        with begin_write() as at:
            if _is_done(job, due):
                return False
            _claim(DueWork(job=job.name, key=due.key, due_at=due.due_at, done_at=at))
            job.run(due, at, *found)
    except Refused as refused:
        log.info("not yet: %s %s: %s", job.name, due.key, refused.refusal.code)
        return False
    except _Claimed:
        log.info("done by another process: %s %s", job.name, due.key)
        return False
    except Exception:
        log.exception("due work failed: %s %s", job.name, due.key)
        return False
    return True


def _is_done(job: Job, due: Due) -> bool:
    return db.session.get(DueWork, (job.name, due.key)) is not None


def _one_piece(job: Job, due: Due) -> bool:
    if job.piece is None:
        return False
    with begin_write() as at:
        return job.piece(due, at)


class _Claimed(Exception):  # noqa: N818 - an answer, not an error
    """Another process took this work first."""


def _claim(work: DueWork) -> None:
    db.session.add(work)
    try:
        db.session.flush()
    except IntegrityError as taken:
        raise _Claimed from taken


def done_work(job: str) -> list[DueWork]:
    """What was done of a kind, oldest first."""
    return list(db.session.scalars(select(DueWork).where(DueWork.job == job).order_by(DueWork.done_at)))
