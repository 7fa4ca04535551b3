"""Who may confirm a colleague's removals from the roll, or the ratings that they entered."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from micro_projects.community.people.appointments.queries import load_unproven
from micro_projects.community.people.household_queries import with_households
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require

NOTHING_CHOSEN = Refusal(
    "nothing_to_confirm",
    N_("没有勾选可由您确认的记录。"),
    N_("请至少勾选一条。本人或同住人经办的记录，须由其他人确认。"),
    422,
)
_UNPROVEN = Refusal(
    "unproven_second_person",
    N_("您的职务或密码最近有变动，暂时不能确认他人的记录。"),
    N_("请由其他工作人员确认。"),
    403,
)


def find_involved(by: Actor) -> set[int]:
    """Return the people whose work `by` cannot confirm: themselves and their household."""
    return with_households([by.id])


def require_proven(by: Actor, now: datetime) -> None:
    """Refuse an account that an administrator could have invented or taken over."""
    require(not load_unproven([by.id], now), _UNPROVEN)


def find_barred(recorder_ids: Collection[int | None], candidates: Collection[int], now: datetime) -> set[int]:
    """Return those who can confirm the work of none of these recorders. None is the server's operator."""
    households = [with_households([key]) if key else set() for key in set(recorder_ids)]
    return households[0].intersection(*households) | set(load_unproven(candidates, now))
