"""What the clock does here: finds groups anew when answers changed, closes conversations. It decides nothing."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from micro_projects.community.journal.queries import moved_lately
from micro_projects.deliberation.viewpoints import closing_actions, queries, rules
from micro_projects.deliberation.viewpoints.groups import queries as group_queries
from micro_projects.deliberation.viewpoints.groups import results
from micro_projects.deliberation.viewpoints.groups.results import Result
from micro_projects.deliberation.viewpoints.models import Conversation
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due

Found = tuple[int, Result, dict[int, int | None]]
"""A version of the answers, its groups, and whose group is which."""


def changed(now: datetime) -> Iterator[Due]:
    """Conversations in which enough people more took part, each at most every ten minutes."""
    for conversation, version, last in queries.to_group(now):
        since = last + rules.AGAIN if last else now
        if since <= now:
            yield Due(f"{conversation}:{version}", since)


def find(due: Due) -> Found:
    """Figure the groups, ahead of the act: the lock is not held meanwhile."""
    conversation = int(due.key.partition(":")[0])
    version = group_queries.version(conversation)  # read first: newer answers only make it due again
    answers = group_queries.but_the_last(conversation, rules.MORE)
    found, of = results.figure(answers.matrix, answers.numbers)
    clusters = {
        int(entry): int(group) if group >= 0 else None
        for entry, group in zip(answers.who, of, strict=True)
        if isinstance(entry, int)
    }
    return version, found, clusters


def keep(due: Due, now: datetime, found: Found) -> None:
    """Keep them."""
    conversation = queries.by_id(int(due.key.partition(":")[0]))
    closing_actions.keep_groups(CLOCK_ACTOR, conversation, *found, now)


def over(now: datetime) -> Iterator[Due]:
    """Conversations whose time is over."""
    for conversation, since in queries.to_close(now):
        yield Due(str(conversation), since)


def find_last(due: Due) -> Result:
    """The last groups."""
    answers = group_queries.of_open(int(due.key))
    return results.figure(answers.matrix, answers.numbers)[0]


def close(due: Due, now: datetime, found: Result) -> None:
    """Close one."""
    closing_actions.close(CLOCK_ACTOR, queries.by_id(int(due.key)), found, now)


def _find_last(due: Due) -> tuple[int, Result]:
    return group_queries.version(int(due.key)), find_last(due)


def _close_unchanged(due: Due, now: datetime, read: tuple[int, Result]) -> None:
    """An answer of the last second may have come in, or a statement been hidden: then they are figured again."""
    version, found = read
    require_due(version == group_queries.version(int(due.key)))
    require_due(found.numbers == group_queries.numbers(int(due.key)))
    close(due, now, found)


def being_cut(now: datetime) -> Iterator[Due]:
    """Conversations with too many answers for the act that closed them."""
    for conversation, since in queries.being_cut():
        yield Due(str(conversation), since)


def disclose(due: Due, now: datetime, answers_hash: str) -> None:
    """Once all of one's are cut."""
    closing_actions.disclose_closed(queries.by_id(int(due.key)), answers_hash, now)


JOBS = (
    Job("conversation.group", changed, keep, ahead=find, among=Conversation.state == "open"),
    Job("conversation.close", over, _close_unchanged, ahead=_find_last, among=Conversation.state == "open"),
    Job(
        "conversation.cut",
        being_cut,
        disclose,
        piece=lambda due, now: closing_actions.cut_some(int(due.key)),
        ahead=lambda due: closing_actions.commitment(int(due.key)),
        among=Conversation.state == "closed",
        turns_on=moved_lately(Conversation),
    ),
)
