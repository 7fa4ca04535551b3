"""Scheduled jobs for surveys: recompute opinion groups, close surveys and anonymise their answers."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from micro_projects.community.audit_trail.queries import watch_recent_transitions
from micro_projects.deliberation.viewpoints import closing_actions, queries, rules
from micro_projects.deliberation.viewpoints.groups import queries as group_queries
from micro_projects.deliberation.viewpoints.groups import results
from micro_projects.deliberation.viewpoints.groups.results import Result
from micro_projects.deliberation.viewpoints.models import Conversation
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due

Found = tuple[int, Result, dict[int, int | None]]
"""(version of the answers, grouping result, group by roll entry id)."""


def find_surveys_to_regroup(now: datetime) -> Iterator[Due]:
    """Yield a job for each open survey with enough new participants to regroup, at most every ten minutes."""
    for conversation, version, last in queries.to_group(now):
        since = last + rules.AGAIN if last else now
        if since <= now:
            yield Due(f"{conversation}:{version}", since)


def compute_groups(due: Due) -> Found:
    """Compute the opinion groups of the survey named by `due`, leaving out its latest participants for privacy;
    return (version of the answers, result, group by roll entry id). Runs before the write lock is taken.
    """
    conversation = int(due.key.partition(":")[0])
    version = group_queries.version(conversation)  # read first: later answers only make the job due again
    answers = group_queries.load_answers_except_latest(conversation, rules.MORE)
    result, labels = results.compute_result(answers.matrix, answers.numbers)
    clusters = {
        int(entry): int(group) if group >= 0 else None
        for entry, group in zip(answers.who, labels, strict=True)
        if isinstance(entry, int)
    }
    return version, result, clusters


def store_groups(due: Due, now: datetime, found: Found) -> None:
    """`found` is the precomputed (version of the answers, result, group by roll entry)."""
    conversation = queries.by_id(int(due.key.partition(":")[0]))
    closing_actions.keep_groups(CLOCK_ACTOR, conversation, *found, now)


def find_ended_surveys(now: datetime) -> Iterator[Due]:
    """Yield a job for each open survey whose period or proposal has ended."""
    for conversation, since in queries.to_close(now):
        yield Due(str(conversation), since)


def compute_final_groups(due: Due) -> Result:
    answers = group_queries.load_open_answers(int(due.key))
    return results.compute_result(answers.matrix, answers.numbers)[0]


def close(due: Due, now: datetime, found: Result) -> None:
    closing_actions.close(CLOCK_ACTOR, queries.by_id(int(due.key)), found, now)


def _compute_versioned_groups(due: Due) -> tuple[int, Result]:
    return group_queries.version(int(due.key)), compute_final_groups(due)


def _close_if_unchanged(due: Due, now: datetime, precomputed: tuple[int, Result]) -> None:
    """Close the survey. Retry later if the answers or visible statements have changed since `precomputed`."""
    version, result = precomputed
    require_due(version == group_queries.version(int(due.key)))
    require_due(result.numbers == group_queries.numbers(int(due.key)))
    close(due, now, result)


def find_surveys_to_anonymise(now: datetime) -> Iterator[Due]:
    """Yield the closed, unpublished surveys that were too large to anonymise in one transaction."""
    for conversation, since in queries.list_being_anonymised():
        yield Due(str(conversation), since)


def disclose(due: Due, now: datetime, answers_hash: str) -> None:
    """Publish the result of the survey named by `due`, once all its answers are anonymised."""
    closing_actions.disclose_closed(queries.by_id(int(due.key)), answers_hash, now)


JOBS = (
    Job(
        "conversation.group",
        find_surveys_to_regroup,
        store_groups,
        ahead=compute_groups,
        among=Conversation.state == "open",
    ),
    Job(
        "conversation.close",
        find_ended_surveys,
        _close_if_unchanged,
        ahead=_compute_versioned_groups,
        among=Conversation.state == "open",
    ),
    Job(
        "conversation.cut",
        find_surveys_to_anonymise,
        disclose,
        piece=lambda due, now: closing_actions.anonymise_batch(int(due.key)),
        ahead=lambda due: closing_actions.commitment(int(due.key)),
        among=Conversation.state == "closed",
        turns_on=watch_recent_transitions(Conversation),
    ),
)
