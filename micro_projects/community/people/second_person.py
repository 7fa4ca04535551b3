"""Who may confirm what a colleague entered.

Money and corrections follow `require_independent`, whose tasks use `keep_signers`. Payments and papers apply the same
tests of household and account to more people, such as payees. Removals from the roll and entered ratings follow
`find_involved` and `require_proven`, like appointments.
"""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from micro_projects.community.people.actions import require_independent_signer
from micro_projects.community.people.appointments.queries import load_unproven
from micro_projects.community.people.household_queries import with_households
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, Refused, require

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
_SAME_HOUSEHOLD = Refusal(
    "same_household",
    N_("该事项由您的同住人经办，须由其他人确认。"),
    N_("请由其他有权限的人员办理；如无其他人员，请管理员在“待办”中指定代理人。"),
    403,
)


def require_independent(
    by: Actor, first_ids: Collection[int | None], now: datetime, own_work: Refusal
) -> None:
    """Raise `Refused` unless `by` is really a second person to those who have had a part so far.

    That excludes these people, who get `own_work`, their households, and any account that one of them could be using.
    """
    require(by.id not in first_ids, own_work)
    require(by.id not in with_households(list(filter(None, first_ids))), _SAME_HOUSEHOLD)
    require_independent_signer(by, now)


def find_obstacle(
    by: Actor, first_ids: Collection[int | None], now: datetime, own_work: Refusal
) -> Refused | None:
    """Return what `require_independent` would raise, for a page to show instead of its button."""
    try:
        require_independent(by, first_ids, now, own_work)
    except Refused as refused:
        return refused
    return None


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
