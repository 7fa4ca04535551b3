"""Pure rules of the exchange: state machines, deadlines, errors and the deputy chair rota."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import date, timedelta
from typing import NamedTuple

from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import CLOCK, Machine, step

CATEGORIES = {
    "daily": N_("便民服务"),
    "care": N_("关爱帮扶"),
    "learning": N_("文化和学习"),
    "health": N_("健康"),
    "surroundings": N_("环境和平安"),
}

PARTNER = Machine(
    "partner",
    (
        step("drafted", "sign", "in_force", "resident", "exchange"),
        step("drafted", "decline", "declined", "resident", "exchange"),
        step("drafted", "lapse", "declined", CLOCK, "exchange"),
        step("drafted", "retract", "retracted", "worker committee", "exchange"),
        step("in_force", "end", "ended", f"resident committee {CLOCK}", "exchange"),
    ),
    finals=("declined", "retracted", "ended"),
)
PARTNER_STATES = {
    "drafted": N_("待单位签约"),
    "in_force": N_("协议有效"),
    "declined": N_("未签约"),
    "retracted": N_("社区已撤回草稿"),
    "ended": N_("协议结束"),
}
assert PARTNER.states == set(PARTNER_STATES)

NEED = Machine(
    "need",
    (
        step("registered", "list", "listed", "worker committee", "exchange"),
        step("registered", "decline", "declined", "worker committee", "exchange"),
        step("registered", "withdraw", "withdrawn", "resident worker", "exchange"),
        step("listed", "take", "taken", "resident", "exchange"),
        step("listed", "expire", "unclaimed", CLOCK, "exchange"),
        step("listed", "withdraw", "withdrawn", "resident worker", "exchange"),
        step("unclaimed", "take", "taken", "resident", "exchange"),
        # Follows the submission of its draft proposal.
        *(
            step(source, "propose", "proposed", f"resident worker {CLOCK}", "exchange")
            for source in ("listed", "unclaimed")
        ),
        step("unclaimed", "withdraw", "withdrawn", "resident worker", "exchange"),
        step("taken", "give_up", "listed", f"resident {CLOCK}", "exchange"),
        step("taken", "finish", "done", "resident", "exchange"),
        step("done", "confirm", "confirmed", "resident worker", "exchange"),
        step("done", "deny", "listed", "resident worker", "exchange"),
        step("done", "rest", "silent", f"worker {CLOCK}", "exchange"),
        step("taken", "deny", "listed", "resident worker", "exchange"),
        step("taken", "withdraw", "withdrawn", "resident worker", "exchange"),
        # The resident replaces what a worker answered for them.
        *(
            step(source, "reopen", "done", "resident", "exchange")
            for source in ("confirmed", "silent", "listed")
        ),
        step("withdrawn", "restore", "registered", "resident", "exchange"),
    ),
    finals=("declined", "withdrawn", "proposed", "confirmed", "silent"),
)
STATES = {
    "registered": N_("已登记，待社区审核"),
    "listed": N_("待单位认领"),
    "unclaimed": N_("到期无单位认领"),
    "taken": N_("办理中"),
    "done": N_("单位已反馈完成，待居民确认"),
    "confirmed": N_("居民已确认完成"),
    "silent": N_("已完成，居民未回复"),
    "proposed": N_("已转为提案"),
    "declined": N_("未列入"),
    "withdrawn": N_("居民撤回"),
}
TONES = {
    "registered": "waiting",
    "listed": "waiting",
    "unclaimed": "held",
    "taken": "running",
    "done": "waiting",
    "confirmed": "done",
    "silent": "ended",
    "proposed": "ended",
    "declined": "ended",
    "withdrawn": "ended",
}
assert NEED.states == set(STATES) == set(TONES)
OPEN = ("listed", "unclaimed", "taken", "done")
"""States of a need that is listed (服务项目) and still open."""
PUBLIC = (*OPEN, "confirmed", "silent", "proposed")

TURNS = {
    "register": N_("登记"),
    "overdue": N_("到期未登记社区的审核"),
    "list": N_("列入服务项目"),
    "decline": N_("未列入"),
    "withdraw": N_("居民撤回"),
    "take": N_("单位认领"),
    "expire": N_("到期无单位认领"),
    "give_up": N_("单位无法办理，退回列表"),
    "late": N_("到期未登记完成，退回列表"),
    "leave": N_("单位协议结束，退回列表"),
    "finish": N_("单位反馈已完成"),
    "confirm": N_("居民已确认完成"),
    "deny": N_("居民反馈未办好，退回列表"),
    "rest": N_("居民未回复"),
    "propose": N_("写成提案"),
}
"""Labels for the kinds of history entry."""
BY_STAFF = {
    "confirmed": N_("工作人员代居民回答：已办好"),
    "silent": N_("单位反馈已完成，工作人员未能联系上居民"),
    "withdrawn": N_("工作人员代居民撤回"),
}
"""The labels of states that a worker brought about in the resident's name."""
TURNS_BY_STAFF = {
    "confirm": BY_STAFF["confirmed"],
    "rest": BY_STAFF["silent"],
    "withdraw": BY_STAFF["withdrawn"],
    "deny": N_("工作人员代居民回答：未办好，退回列表"),
}
RATINGS = {3: N_("满意"), 2: N_("一般"), 1: N_("不满意")}

PROMPT_WITHDRAWAL = timedelta(days=7)
"""A need withdrawn this soon after it was claimed does not count against the partner."""
LOOK_DAYS = 3
"""Working days within which a worker must review a need."""
TO_SIGN = timedelta(days=30)
TO_TAKE = timedelta(days=14)
"""How long something waits on the list before it counts as unclaimed."""
TO_DO = timedelta(days=30)
TO_CONFIRM = timedelta(days=14)
MOST_OPEN = 5
"""Maximum number of open needs per resident."""
LONGEST_TITLE = 40
LONGEST = 600
LONGEST_TERM = timedelta(days=5 * 366)

NO_PARTNER = Refusal("no_partner", N_("未找到该单位的协议。"), N_("请从邻里互助页面进入。"), 404)
NO_NEED = Refusal("no_need", N_("该事项不存在或未公开。"), N_("请从邻里互助页面进入。"), 404)
NO_CATEGORY = Refusal("no_category", N_("尚未选择类别。"), N_("请从五个类别中选择一个。"), 422)
WRONG_TERM = Refusal(
    "partner_term",
    N_("协议期限有误：结束日期须晚于今天和开始日期，期限最长五年。"),
    N_("请核对起止日期。"),
    422,
)
TERM_OVER = replace(WRONG_TERM, why=N_("该协议已到期，无法签署。"), next=N_("请联系社区重新起草协议。"))
NOT_THE_PARTNER = Refusal(
    "not_the_partner",
    N_("此事项须由签约单位的代表办理。"),
    N_("请使用协议中登记的账号登录；如代表已更换，请单位与社区重新签约。"),
    403,
)
DISMISSED = Refusal(
    "partner_dismissed",
    N_("居民已要求更换认领单位，贵单位不能再次认领。"),
    N_("如居民同意由贵单位继续办理，请居民重新登记需求。"),
    403,
)
NOT_IN_FORCE = Refusal(
    "partner_not_in_force",
    N_("仅协议有效期内的单位可提供资源或认领需求。"),
    N_("如有意参加，请联系社区签约。协议到期后可续签；如协议尚未开始，请自开始之日起办理。"),
    403,
)
OWN_NEED = Refusal(
    "own_need",
    N_("不得认领本人登记的需求，也不得确认本人提供的服务。"),
    N_("请留待其他单位认领，或请未经办此事的工作人员代办。"),
    403,
)
NOT_YOUR_NEED = Refusal(
    "not_your_need",
    N_("办理结果须由登记需求的居民确认。"),
    N_("如居民不便上网，可由工作人员代办。"),
    403,
)
TOO_MANY_NEEDS = Refusal(
    "too_many_needs", N_("您已有%(most)d项需求尚未办结。"), N_("请在办结或撤回其中一项后再登记。")
)
SAYS_NOTHING = Refusal("need_empty", N_("尚未填写内容。"), N_("请简要填写后再提交。"), 422)
NO_OFFER = Refusal("no_offer", N_("该资源不存在或已撤回。"), N_("请刷新页面后再选。"), 422)
LEFT_THE_ROLL = Refusal(
    "need_left_the_roll",
    N_("登记该需求的居民已不在本社区名册上，无法转为提案。"),
    N_("该需求将保留在列表中，单位仍可认领；如不再需要，可撤回。"),
)
NO_CYCLE = Refusal(
    "need_no_cycle",
    N_("当前不在提案征集期，暂无法转为提案。"),
    N_("该需求将保留在列表中，单位仍可认领；请在征集期内再转为提案。"),
)
NOT_DUE = Refusal("need_not_due", N_("期限尚未届满。"), N_("请在期限届满后查看。"))


def get_state_label(state: str, by_staff: bool) -> str:
    """Return the label of a need's state, which says if staff answered for the resident."""
    return BY_STAFF[state] if by_staff and state in BY_STAFF else STATES[state]


class HalfYear(NamedTuple):
    """A half-year; the partners meet once in each."""

    year: int
    second: bool

    @property
    def begins(self) -> date:
        return date(self.year, 7 if self.second else 1, 1)


def half_of(day: date) -> HalfYear:
    return HalfYear(day.year, day.month > 6)


class RotaEntry(NamedTuple):
    name: str
    signed_on: date
    ended_on: date | None


def deputy(partners: Sequence[RotaEntry], today: date) -> str:
    """Return the name of this half-year's rotating deputy chair (轮值副主席), or an empty string.

    The rota holds the partners as of the start of the half-year, so new partners do not shift it. A partner that
    has left is skipped.
    """
    half = half_of(today)
    eligible = [
        partner
        for partner in partners
        if partner.signed_on < half.begins and (partner.ended_on is None or partner.ended_on >= half.begins)
    ] or list(partners)
    first = half.year * 2 + half.second
    order = [eligible[(first + offset) % len(eligible)] for offset in range(len(eligible))]
    return next(
        (partner.name for partner in order if partner.ended_on is None or partner.ended_on > today), ""
    )
