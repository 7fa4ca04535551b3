"""An administrator's setup tasks, in order: holidays, accounts, rolls and first cycles."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from micro_projects.community.people.activation import queries as activation
from micro_projects.community.places.queries import get_sole_community_code
from micro_projects.founding import queries, rules
from micro_projects.founding.queries import Begun
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.desk import DeskItem
from micro_projects.kernel.refusal import N_

HOLIDAYS = N_("导入%(year)s年的放假安排：现在的工作日历是暂定的")
ACCOUNTS = N_("%(count)s位任职的人还没有账号：发给他们激活码，或者打印激活单")
ROLL = N_("导入%(place)s的居民名册")
INVITE = N_("给%(place)s的居民发邀请码")
CYCLE = N_("%(place)s还没有年度：请召集人或者社区工作者规划第一个")
OTHERS = N_("另有%(count)s个社区也还没有")


def items(actor: Actor, now: datetime) -> list[DeskItem]:
    """Return an administrator's outstanding setup tasks; empty for anyone else."""
    top = min((h.path for h in actor.holdings if h.role == "admin"), key=len, default="")
    if not top:
        return []
    code = top.rstrip("/").rpartition("/")[2]
    made = []
    # only district administrators manage the calendar
    for year in queries.holidays_missing(now) if top == f"{code}/" else ():
        made.append(DeskItem(HOLIDAYS, "founding.holidays", {}, None, {"year": str(year)}))
    if waiting := activation.officials_without_code(top, now):
        made.append(DeskItem(ACCOUNTS, "people.slips", {"place": code}, None, {"count": str(waiting)}))
    begun = queries.begun(top)
    admit = (INVITE, "people.show_invitations") if get_sole_community_code() else (ROLL, "people.import_roll")
    made += _of(*admit, (one for one in begun if not one.roll))
    made += _of(CYCLE, "front.community", (one for one in begun if one.roll and not one.cycle))
    return made


def _of(what: str, endpoint: str, communities: Iterable[Begun]) -> list[DeskItem]:
    """Return a setup task list item with the text `what` for each of the first five communities, plus one that
    counts the rest.
    """
    every = list(communities)
    shown = [
        DeskItem(what, endpoint, {"place": one.code}, None, {"place": one.name})
        for one in every[: rules.SHOWN]
    ]
    more = len(every) - rules.SHOWN
    if more > 0:
        shown.append(DeskItem(OTHERS, "people.administration", {}, None, {"count": str(more)}))
    return shown
