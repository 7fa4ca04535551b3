"""What a re-election records, and in which order duties pass. Pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta

from micro_projects.kernel.refusal import N_, Refusal
lazy from micro_projects.onboarding.wizard.rules import ALL_DUTIES, Member, list_separate_duties

RECORDERS = ("admin", "moderator", "worker", "committee")
CONFIRMERS = ("affairs", "district")
TIME_TO_CONFIRM = timedelta(days=7)
"""After this the reviewer may confirm too, so that an outgoing supervisor cannot sit on the result."""
TIME_TO_HAND_OVER = timedelta(days=10)
"""From the election, as in Article 25 of the Urban Residents' Committee Organisation Law."""
TIME_TO_ACTIVATE = timedelta(days=60)
_COMMUNITY_DUTIES = ("moderator", "worker", "affairs", "committee")

WRONG_DATES = Refusal(
    "handover_dates",
    N_("选举日期或任期有误。"),
    N_("选举日期不能晚于今天或任期开始日；任期结束日须晚于今天和任期开始日。"),
    422,
)
AWAITS_DECISION = Refusal(
    "handover_pending", N_("已有一份换届登记等待确认。"), N_("请先在“换届交接”页撤回，再重新登记。")
)
NOT_OPEN = Refusal("handover_not_open", N_("该换届登记的状态已变更。"), N_("请刷新页面后再试。"))
CLASH = Refusal(
    "handover_clash",
    N_("%(name)s不能同时担任“%(first)s”和“%(second)s”。"),
    N_("请为其中一项另填人选；留空的职务由现任继续担任。"),
    422,
)
LISTED_TWICE = Refusal(
    "handover_twice", N_("%(name)s在成员名单中出现了两次。"), N_("请删去重复的一行。"), 422
)
OUTSIDE_CONSTITUENCY = Refusal(
    "handover_constituency",
    N_("%(name)s不在“%(seat)s”的居民名册上。"),
    N_("请按席位顺序填写成员，或先将该人员列入名册。"),
    422,
)
NOT_CONFIRMER = Refusal(
    "handover_confirmer",
    N_("登记人、新任管理员、新任资金岗位人员，以及新近任职或刚重设密码的人员，不得确认换届。"),
    N_("请由现任居务监督确认；如其无法办理或七天内未办理，由复核人确认。"),
    403,
)
TOO_EARLY = Refusal(
    "handover_early", N_("新任期尚未开始，或上一届议事会今天召开过会议。"), N_("请在%(day)s或以后确认。")
)
MEETING_OPEN = Refusal(
    "handover_meeting",
    N_("会议%(session)s的记录或纪要尚未办结。"),
    N_("请待上一届成员办结后再确认换届；如会议未召开，请召集人如实登记。"),
)
TERM_OVER = Refusal("handover_term_over", N_("所登记的任期已结束。"), N_("请撤回后重新登记。"))
NOBODY_CHOSEN = Refusal("handover_no_slips", N_("尚未勾选激活单领取人。"), N_("请至少勾选一位。"), 422)
NOT_ISSUER = Refusal(
    "handover_issuer",
    N_(
        "经办、审批、复核和财务四个岗位的激活单须由不同人员发放。已担任其中一个岗位或已为其发放激活单的人员，"
        "不得再为其余岗位发放。"
    ),
    N_("其余激活单请由上一届的其他同事发放。"),
    403,
)


@dataclass(frozen=True, slots=True)
class Election:
    """The answers of the re-election form."""

    kind: str
    held_on: date
    from_on: date
    until_on: date
    members: Sequence[Member]
    """In the order of the seats."""
    holders: Mapping[str, Member]
    """By role. A duty that is left out stays with its holders."""
    co_holders: Sequence[tuple[str, Member]] = ()
    """The second and further holders of a duty, with its role."""

    @property
    def duties(self) -> list[tuple[str, Member]]:
        return [*self.holders.items(), *self.co_holders]


def list_duties(*, is_top_area: bool) -> Sequence[str]:
    """Return the duties that a community fills. In a district it does not choose who approves, pays or audits."""
    return tuple(ALL_DUTIES) if is_top_area else _COMMUNITY_DUTIES


def find_passing_holders(
    ready: Sequence[tuple[str, int]], held: Mapping[int, Collection[str]]
) -> list[tuple[str, int]]:
    """Return which activated successors can take their role now, given everybody's present roles.

    A successor waits until they are relieved of any duty that must check the new one; a swap passes as a whole.
    """
    passing = list(ready)
    while waiting := [
        (role, person_id)
        for role, person_id in passing
        if role not in held.get(person_id, ())
        and set(list_separate_duties(role)).intersection(held.get(person_id, ())).difference(dict(passing))
    ]:
        passing = [duty for duty in passing if duty not in waiting]
    return passing
