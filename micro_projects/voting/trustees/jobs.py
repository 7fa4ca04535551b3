"""Scheduled jobs for key trustees: destroy the key after three confirmations, restore it from two shares, remind."""

from __future__ import annotations

from collections.abc import Iterator, Set
from datetime import datetime

from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.proposals.proposal.queries import done_keys
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.trustees import actions
from micro_projects.voting.trustees import queries as trustee_queries
from micro_projects.voting.trustees.models import KeySplit

REMIND = "remind"
LATE = "late"
UNTAKEN = "round.keepers_wait"
UNRETURNED = "round.shares_wait"


def list_keys_to_destroy(now: datetime) -> Iterator[Due]:
    """Yield a scheduler item for each voting round whose ballot decryption key can now be deleted from the server.

    These rounds have not opened yet, and all three key trustees have confirmed that they hold their key share.
    """
    for round_ in trustee_queries.to_give_up():
        yield Due(str(round_.id), round_.state_since)


def give_up(due: Due, now: datetime) -> None:
    actions.destroy_server_key(CLOCK_ACTOR, queries.by_id(int(due.key)), now)


def list_keys_to_restore(now: datetime) -> Iterator[Due]:
    for round_ in trustee_queries.to_restore():
        yield Due(str(round_.id), round_.state_since)


def restore(due: Due, now: datetime) -> None:
    actions.restore(CLOCK_ACTOR, queries.by_id(int(due.key)), now)


def untaken(now: datetime) -> Iterator[Due]:
    """Yield the due reminders to take key shares: a day before opening, and a late notice at opening."""
    rounds = trustee_queries.untaken()
    finished_keys = done_keys(UNTAKEN) if rounds else frozenset()
    for round_ in rounds:
        at = actions.remind_at(round_)
        yield from _iter_due_steps(
            round_.id,
            {REMIND: at if now < round_.opens_at else None, LATE: round_.opens_at},
            finished_keys,
            now,
        )


def unreturned(now: datetime) -> Iterator[Due]:
    """Yield the due reminders to return key shares: at closing, and a late notice at the deadline."""
    rounds = trustee_queries.unreturned()
    if not rounds:
        return
    finished_keys = done_keys(UNRETURNED)
    working_days = place_queries.calendar()
    for round_ in rounds:
        deadline = actions.return_by(round_, working_days)
        yield from _iter_due_steps(round_.id, {REMIND: round_.closes_at, LATE: deadline}, finished_keys, now)


def _iter_due_steps(
    round_id: int, steps: dict[str, datetime | None], finished_keys: Set[str], now: datetime
) -> Iterator[Due]:
    for step, at in steps.items():
        if at is not None and at <= now and f"{round_id}:{step}" not in finished_keys:
            yield Due(f"{round_id}:{step}", at)


def ask_to_take(due: Due, now: datetime) -> None:
    round_, split = _load_round_and_split(due)
    require_due(round_.state == "frozen" and not (split and split.given_up_at))
    _remind_trustees(due, round_, "take", now)


def ask_back(due: Due, now: datetime) -> None:
    round_, split = _load_round_and_split(due)
    require_due(round_.state in trustee_queries.AFTER and round_.resolve_by == "residents")
    require_due(split and split.restored_at is None)
    _remind_trustees(due, round_, "return", now)


def _load_round_and_split(due: Due) -> tuple[Round, KeySplit | None]:
    round_id = int(due.key.partition(":")[0])
    return queries.by_id(round_id), trustee_queries.split_of(round_id)


def _remind_trustees(due: Due, round_: Round, step: str, now: datetime) -> None:
    """Remind the key trustees.

    `step` is to take or return a share; the overdue job also publishes which seats are late.
    """
    action = actions.report_late_trustees if due.key.endswith(LATE) else actions.remind
    action(CLOCK_ACTOR, round_, step, now)


JOBS = (
    Job("round.give_up_key", list_keys_to_destroy, give_up, among=Round.state == "frozen"),
    Job("round.restore_key", list_keys_to_restore, restore, among=KeySplit.restored_at.is_(None)),
    Job(UNTAKEN, untaken, ask_to_take, among=Round.state == "frozen"),
    Job(UNRETURNED, unreturned, ask_back, among=KeySplit.restored_at.is_(None)),
)
