"""Scheduled jobs for discussion: flag late opinions, record the committee's silence and end stale merge offers."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.audit_trail.time_placeholders import NOW, any_of
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.community.places.queries import calendar
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.discussion import actions, due_queries, queries, rules
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.deliberation.discussion.models import Merge
from micro_projects.deliberation.discussion.opinions import actions as opinion_actions
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.deliberation.discussion.questions import jobs as question_jobs
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.proposals.overdue_queries import MissedDeadline, filter_overdue
from micro_projects.proposals.proposal import queries as proposal_queries

OPINION = "deliberation.opinion_overdue"
SILENCE = "deliberation.silence"
MERGES = "deliberation.merge_over"
_SUFFIX = {"opinion": "", "legality": "/legality"}
"""Suffix of the job key for each kind of overdue opinion."""


def late_opinions(now: datetime) -> Iterator[Due]:
    """Yield a job per proposal version for overdue feasibility and price opinions, and one for legality (P7)."""
    working_days = calendar()
    done = proposal_queries.done_keys(OPINION)
    missed = []
    for pending in opinion_queries.awaited():
        until = add_working_days(pending.since, pending.cycle.pack.opinion_days, working_days)
        for kind in pending.lacking:
            key = f"{pending.proposal.id}:{pending.since.isoformat()}" + _SUFFIX[kind]
            if until <= now and key not in done:
                missed.append(MissedDeadline(key, pending.proposal.id, pending.since, until))
    yield from filter_overdue(missed, now)


def note_opinion(due: Due, now: datetime) -> None:
    """Publish that the professional opinion on a proposal named by `due` is overdue, if it is still missing."""
    proposal = proposal_queries.by_id(int(due.key.partition(":")[0]))
    kind = "legality" if due.key.endswith(_SUFFIX["legality"]) else "opinion"
    opinions = opinion_queries.get_current_opinions(proposal)
    require_due("legality" not in opinions.of if kind == "legality" else opinions.assessed is None)
    require_due(proposal.state == "deliberating" and opinion_queries.get_deadline(proposal) <= now)
    opinion_actions.note_overdue(CLOCK_ACTOR, proposal, kind, due.due_at, now)


def silent_committees(now: datetime) -> Iterator[Due]:
    """Yield a job for each cycle whose committee gave no agenda opinion within five working days (P7)."""
    working_days = calendar()
    for cycle_id, since in due_queries.without_agenda_opinion():
        until = add_working_days(since, rules.AGENDA_DAYS, working_days)
        if until <= now:
            yield Due(str(cycle_id), until)


def note_silence(due: Due, now: datetime) -> None:
    actions.note_silence(CLOCK_ACTOR, cycle_queries.by_id(int(due.key)), now)


def merges_over(now: datetime) -> Iterator[Due]:
    """Yield a job for each open merge offer that has expired or whose proposals have changed."""
    for merge_id, since in due_queries.merges_over(now):
        yield Due(str(merge_id), since)


def end_merge(due: Due, now: datetime) -> None:
    amendment_actions.end_merge(CLOCK_ACTOR, queries.merge_by_id(int(due.key)), now)


JOBS = (
    Job(OPINION, late_opinions, note_opinion, among=any_of(opinion_queries.unassessed())),
    Job(
        SILENCE,
        silent_committees,
        note_silence,
        among=any_of(
            due_queries.select_without_agenda_opinion().where(
                AuditEntry.at <= NOW - timedelta(days=rules.AGENDA_DAYS)
            )
        ),
    ),
    Job(MERGES, merges_over, end_merge, among=Merge.outcome == "open"),
    *question_jobs.JOBS,
)
