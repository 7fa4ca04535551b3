"""Scheduled jobs that release and extend notices and escalate or close objections. They never decide one."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from datetime import datetime

from flask import current_app

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.audit_trail.queries import newest_act
from micro_projects.community.audit_trail.time_placeholders import NOW, any_of
from micro_projects.disclosure.boards import proof_actions
from micro_projects.disclosure.boards import queries as board_queries
from micro_projects.disclosure.extensions import actions as extension_actions
from micro_projects.disclosure.extensions import queries as extension_queries
from micro_projects.disclosure.extensions.uptime_models import Outage
from micro_projects.disclosure.log import draw_completion, queries
from micro_projects.disclosure.log.models import Notice, PostingReport
from micro_projects.disclosure.notices import actions, reminder_jobs
from micro_projects.disclosure.objections import conflict_queries, handler_assignment
from micro_projects.disclosure.objections import decision_actions as objection_decision_actions
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.redactions.jobs import JOBS as REDACTION_JOBS
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.kernel.subject import Subject

HANDLERS_IN_A_TICK = 3
"""How many handlers are checked per scheduler run; each check is an expensive query."""


def find_releasable_holds(now: datetime) -> Iterator[Due]:
    """Yield an item for each subject whose public notice has run out unopposed."""
    for release in queries.releasable(now):
        yield Due(f"{release.notice_id}:{release.subject_id}", release.due_at)


def open_gate(due: Due, now: datetime) -> None:
    """Release a subject from its notice hold. Raises `Refused` if an objection or newer notice arrived meanwhile."""
    notice_id, subject_id = map(int, due.key.split(":"))
    require_due(queries.is_releasable(notice_id, subject_id, now))
    subject = db.session.get_one(SubjectRow, subject_id)
    actions.release(
        CLOCK_ACTOR, db.session.get_one(Notice, notice_id), Subject(subject.kind, subject.id), now
    )


@dataclass(slots=True)
class _ConflictCheckQueue:
    """The queue of objection handlers to check for conflicts of interest.

    It is refilled after each audited action and every hour. Each scheduler run checks a few; a process's first run
    checks all.
    """

    since: object = None
    left: list[int] = field(default_factory=list)
    asked: int = 0

    def set_aside(self, now: datetime) -> list[Objection]:
        """Check the next few queued objection handlers for conflicts of interest and return the objections they
        must be recused from.

        The queue is refilled hourly and after each audited action. A handler stays in it until no such objection is
        left.
        """
        is_first_run = self.since is None
        since = (now.date(), now.hour, newest_act(now))
        if since != self.since:
            self.since = since
            self.left = [*dict.fromkeys([*self.left, *conflict_queries.handlers()])]
        conflicts = {
            handler_id: conflict_queries.list_conflicted_objections(handler_id)
            for handler_id in self.left[: None if is_first_run else HANDLERS_IN_A_TICK]
        }
        self.left = [
            *self.left[len(conflicts) :],
            *(handler for handler, objections in conflicts.items() if objections),
        ]
        self.asked += len(conflicts)
        return [objection for objections in conflicts.values() for objection in objections]


def _get_conflict_check_queue() -> _ConflictCheckQueue:
    queue: _ConflictCheckQueue = current_app.extensions.setdefault("handlers_asked", _ConflictCheckQueue())
    return queue


def overdue(now: datetime) -> Iterator[Due]:
    """Yield a job item for each objection that is overdue or whose handler must be replaced."""
    deserted = handler_assignment.list_with_departed_handler(now)
    # Nobody is published as late who could not act.
    late = [objection for objection in objection_queries.overdue(now) if objection not in deserted]
    yield from _to_due_items(late)
    for objection in dict.fromkeys([*deserted, *_get_conflict_check_queue().set_aside(now)]):
        if objection not in late:
            holder = objection.handler_id or f"panel{objection.panel_lot_id}"
            yield Due(f"{objection.id}:{objection.level}:{holder}:{objection.due_at}:aside", now)


def escalate(due: Due, now: datetime) -> None:
    """Escalate an overdue objection, or replace its handler if the item's key ends in `:aside`."""
    reassign = (
        objection_decision_actions.replace_handler
        if due.key.endswith(":aside")
        else objection_decision_actions.escalate
    )
    reassign(CLOCK_ACTOR, _load_objection(due), now)


def unappealed(now: datetime) -> Iterator[Due]:
    """Yield a job item for each rejected objection whose appeal period has expired."""
    return _to_due_items(objection_queries.unappealed(now))


def lapse(due: Due, now: datetime) -> None:
    """Close a rejected objection that was not appealed in time."""
    objection_decision_actions.lapse(CLOCK_ACTOR, _load_objection(due), now)


def _to_due_items(objections: Sequence[Objection]) -> Iterator[Due]:
    for objection in objections:
        assert objection.due_at is not None
        yield Due(f"{objection.id}:{objection.due_at.isoformat()}", objection.due_at)


def _load_objection(due: Due) -> Objection:
    return db.session.get_one(Objection, int(due.key.split(":")[0]))


def outages(now: datetime) -> Iterator[Due]:
    """Yield notices to extend for an outage, dated so that they run before any hold is released."""
    for extension in extension_queries.owed():
        yield Due(f"{extension.notice.id}:{extension.outage.id}", extension.outage.starts_at)


def after_outage(due: Due, now: datetime) -> None:
    notice_id, outage_id = map(int, due.key.split(":"))
    notice = db.session.get_one(Notice, notice_id)
    outage = db.session.get_one(Outage, outage_id)
    extension_actions.after_outage(CLOCK_ACTOR, notice, outage, now)


def holidays(now: datetime) -> Iterator[Due]:
    """Yield notices to extend for new holidays, dated so that they run before any hold is released."""
    for notice in extension_queries.over_holidays():
        yield Due(f"{notice.id}:{notice.calendar_version}", notice.posted_at)


def after_holidays(due: Due, now: datetime) -> None:
    extension_actions.after_holidays(CLOCK_ACTOR, db.session.get_one(Notice, int(due.key.split(":")[0])), now)


def never_posted(now: datetime) -> Iterator[Due]:
    for notice in extension_queries.never_posted(now):
        assert notice.ends_at is not None
        yield Due(str(notice.id), notice.ends_at)


def extend_unposted(due: Due, now: datetime) -> None:
    extension_actions.never_posted(CLOCK_ACTOR, db.session.get_one(Notice, int(due.key)), now)


def find_lapsed_proofs(now: datetime) -> Iterator[Due]:
    for report, ends_at in db.session.execute(board_queries.select_lapsed_proofs(now)).all():
        yield Due(str(report.id), max(filter(None, (report.proof_due_at, ends_at))))


def lapse_proof(due: Due, now: datetime) -> None:
    proof_actions.lapse_proof(CLOCK_ACTOR, db.session.get_one(PostingReport, int(due.key)), now)


JOBS = (
    Job("notice.after_outage", outages, after_outage, among=Outage.seconds.is_not(None)),
    Job(
        "notice.holidays",
        holidays,
        after_holidays,
        among=lambda: any_of(extension_queries.select_counted_before()),
    ),
    Job(
        "notice.unposted",
        never_posted,
        extend_unposted,
        among=any_of(extension_queries.select_never_posted(NOW)),
    ),
    Job(
        "notice.unproven",
        find_lapsed_proofs,
        lapse_proof,
        among=any_of(board_queries.select_lapsed_proofs(NOW)),
    ),
    Job("objection.lapse", unappealed, lapse, among=Objection.state == "rejected"),
    Job(
        "objection.escalate",
        overdue,
        escalate,
        among=Objection.state.in_(("received", "acknowledged")),
        turns_on=lambda now: (newest_act(now), _get_conflict_check_queue().asked),
    ),
    Job("notice.gate", find_releasable_holds, open_gate, among=any_of(queries.select_releasable(NOW))),
    draw_completion.JOB,
    *reminder_jobs.JOBS,
    *REDACTION_JOBS,
)
