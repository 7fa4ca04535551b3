"""Scheduled jobs for the council: adjourn stalled sessions, enforce deadlines and destroy leftover vote keys."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from micro_projects.community.people.leave.duty_roster import load_roster
from micro_projects.deliberation.council.convening.agenda_additions import items_of
from micro_projects.deliberation.council.live import queries as live_queries
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.minutes.models import Minutes
from micro_projects.deliberation.council.paper_records.queries import find_record
from micro_projects.deliberation.council.paper_records.rules import TIME_TO_RECORD
from micro_projects.deliberation.council.paper_records.timing_queries import (
    find_recordable_time,
    load_readiness,
)
from micro_projects.deliberation.council.petitions import actions as petition_actions
from micro_projects.deliberation.council.petitions.models import Petition
from micro_projects.deliberation.council.seats import jobs as seat_jobs
from micro_projects.deliberation.council.secret_votes import keys as secret_vote_keys
from micro_projects.deliberation.council.secret_votes import queries as secret_vote_queries
from micro_projects.deliberation.council.sessions import actions, petition_queries, queries, rules
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.extensions import db
from micro_projects.kernel import atomic_file
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due


def list_abandoned_sessions(now: datetime) -> Iterator[Due]:
    """Yield a job for each session that was left open, or whose paper record is overdue."""
    for session in queries.live_since(now - rules.FORGOTTEN):
        if (deadline := _find_deadline(session)) <= now:
            yield Due(f"{session.id}:{deadline.isoformat()}", deadline)  # a late record can lapse again


def _find_deadline(session: CouncilSession) -> datetime:
    """Return when the scheduler ends an unfinished session."""
    if session.opened_at is not None:
        return session.opened_at + rules.FORGOTTEN
    if record := find_record(session.id):
        return max(record.entered_at, session.starts_at) + TIME_TO_RECORD
    return (
        find_recordable_time(session.recordable_from, load_readiness(items_of(session)).values())
        + TIME_TO_RECORD
    )


def adjourn(due: Due, now: datetime) -> None:
    session = db.session.get_one(CouncilSession, int(due.key.partition(":")[0]))
    require_due(session.state in queries.LIVE and _find_deadline(session) <= now)
    actions.adjourn_forgotten(CLOCK_ACTOR, session, now)


def list_inquorate_sessions(now: datetime) -> Iterator[Due]:
    """Yield a job for each open session that lost its quorum and did not regain it within the recall period."""
    for session in live_queries.without_quorum():
        assert session.quorum_lost_at is not None
        due = session.quorum_lost_at + timedelta(minutes=session.recall_minutes)
        if due <= now:
            yield Due(f"{session.id}:{session.quorum_lost_at.isoformat()}", due)


def adjourn_unrecalled(due: Due, now: datetime) -> None:
    session_id = int(due.key.split(":")[0])
    actions.adjourn_unrecalled(CLOCK_ACTOR, db.session.get_one(CouncilSession, session_id), now)


def unsigned(now: datetime) -> Iterator[Due]:
    """Yield a job for each set of minutes still missing signatures at its deadline."""
    for minutes in queries.minutes_due(now):
        yield Due(f"{minutes.session_id}:{minutes.round}", minutes.due_at)


def minutes_deadline(due: Due, now: datetime) -> None:
    """Handle a missed signing deadline: redraw the signers the first time, then finalise the minutes as unsigned."""
    session = db.session.get_one(CouncilSession, int(due.key.split(":")[0]))
    minutes = minutes_actions.minutes_of(session)
    require_due(minutes.stood_at is None and minutes.due_at == due.due_at)
    minutes_actions.handle_missed_deadline(CLOCK_ACTOR, session, now)


def overdue(now: datetime) -> Iterator[Due]:
    for requirement in petition_queries.requirements_overdue(now):
        assert requirement.due_at is not None
        until = load_roster([requirement.path]).extend_deadline(
            requirement.path, ["moderator"], requirement.state_since, requirement.due_at, now
        )
        if until <= now:
            yield Due(str(requirement.id), until)


def disclose_overdue(due: Due, now: datetime) -> None:
    requirement = db.session.get_one(Petition, int(due.key))
    require_due(requirement.state == "reached")
    petition_actions.overdue(CLOCK_ACTOR, requirement, now)


def unsupported(now: datetime) -> Iterator[Due]:
    for requirement in petition_queries.requirements_open(now - rules.COLLECTING):
        yield Due(str(requirement.id), requirement.started_at + rules.COLLECTING)


def lapse(due: Due, now: datetime) -> None:
    petition_actions.lapse(CLOCK_ACTOR, db.session.get_one(Petition, int(due.key)), now)


def keys_left(now: datetime) -> Iterator[Due]:
    """Yield a job for each key file left behind by a finished secret vote, for example after a power failure."""
    if secret_vote_keys.pairs().empty():
        return
    for file in secret_vote_keys.pairs().left_behind(secret_vote_queries.public_keys()):
        yield Due(file.name, now)


def destroy_key(due: Due, now: datetime) -> None:
    """Shred a leftover key file.

    Recheck under the write lock, because a vote being called writes its key before it commits.
    """
    for file in secret_vote_keys.pairs().left_behind(secret_vote_queries.public_keys()):
        if file.name == due.key:
            atomic_file.shred(file)


JOBS = (
    Job("secret_vote.key", keys_left, destroy_key),
    *seat_jobs.JOBS,
    Job("session.forgotten", list_abandoned_sessions, adjourn, among=CouncilSession.state.in_(queries.LIVE)),
    Job(
        "session.unrecalled",
        list_inquorate_sessions,
        adjourn_unrecalled,
        among=CouncilSession.state == "open",
    ),
    Job("minutes.deadline", unsigned, minutes_deadline, among=Minutes.stood_at.is_(None)),
    Job("requirement.overdue", overdue, disclose_overdue, among=Petition.state == "reached"),
    Job("requirement.lapse", unsupported, lapse, among=Petition.state == "open"),
)
