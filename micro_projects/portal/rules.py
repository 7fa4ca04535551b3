"""Pure choice of the action to suggest to a visitor at each cycle stage. Permissions are enforced by the commands."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, replace
from enum import IntEnum, auto

from micro_projects.cycles.stage_rules import (
    AFTER,
    BEFORE,
    D1,
    D2,
    D3,
    DELIBERATE,
    EXECUTE,
    PROPOSE,
    CycleProgress,
)
from micro_projects.kernel.refusal import N_

MANAGING_ROLES = frozenset({"moderator", "worker", "officer", "district"})
"""The roles that start from the board."""


class Urgency(IntEnum):
    """The order in which actions lead the home page."""

    DUTY = auto()
    """A ballot to cast, or an office holder's own step."""
    RATE = auto()
    TAKE_PART = auto()
    JOIN = auto()
    READ = auto()


@dataclass(frozen=True, slots=True)
class Offer:
    """A suggested action: title, explanation, page key (which the caller resolves to a URL) and button label."""

    what: str
    text: str
    page: str
    label: str


@dataclass(frozen=True, slots=True)
class Visitor:
    """The visitor's roles in the community and their roll, sign-in and voting status."""

    roles: frozenset[str] = frozenset()
    on_roll: bool = False
    signed_in: bool = False
    voted: bool = False
    household: bool = False
    """Whether the round has one ballot per household."""
    on_web: bool = True
    """Whether they can vote online."""


PLAN = Offer(
    N_("筹备新年度"),
    N_("本社区尚未启动本年度工作。请拟定日程和规则，提交议事会表决。"),
    "plan",
    N_("开始筹备"),
)
CONVENE = Offer(
    N_("召集会议，表决是否启动"),
    N_("年度筹备已完成，待居民议事会表决。"),
    "convene",
    N_("召集会议"),
)
OPEN = Offer(
    N_("核对并启动本年度工作"),
    N_("启动年度工作的动议已通过，规则将在启动后公示并生效。"),
    "open",
    N_("去核对"),
)
BOARD = Offer(N_("查看办理人和办理进度"), N_("缺少办理人或已逾期的事项排在最前面。"), "board", N_("进度看板"))
PROPOSE_NOW = Offer(
    N_("我要提案"),
    N_("请写下您遇到的问题和建议，可附上照片。"),
    "propose",
    N_("我要提案"),
)
SECOND = Offer(
    N_("查看邻居的提案，为您赞成的提案附议"),
    N_("附议人数达到要求后，提案才能进入初审。"),
    "proposals",
    N_("查看提案"),
)
OBJECT = Offer(
    N_("查看公示，如有不同意见可提出异议"),
    N_("异议全部答复后，才会进入下一环节。"),
    "notice",
    N_("查看公示"),
)
DISCUSS = Offer(
    N_("查看提案，提问或发表您的看法"),
    N_("每个提问都会得到答复，尚未答复的将公开标明。"),
    "proposals",
    N_("查看提案"),
)
VOTE = Offer(N_("请为您支持的项目投票"), N_("每张选票只能投一次，投出后不能更改。"), "vote", N_("去投票"))
CAST = replace(VOTE, page="ballot")
"""Eligible voters go straight to the ballot."""
VOTED = Offer(
    N_("您的选票已经收到"),
    N_("结果将在投票截止后公布。"),
    "vote",
    N_("查看本轮投票"),
)
HOUSEHOLD_VOTED = replace(VOTED, what=N_("您家的选票已经收到"))
AT_COUNTER = Offer(
    N_("请到社区服务窗口投票"),
    N_("请带身份证到社区服务窗口领取纸质选票，填好后当面交回。"),
    "vote",
    N_("查看投票方式"),
)
NOT_A_VOTER = Offer(
    N_("您不在本轮投票名册中"),
    N_("本轮名册已在投票开始前确定。如您认为有误，请到社区服务窗口核对。"),
    "vote",
    N_("查看本轮投票"),
)
BALLOT = Offer(N_("提前了解候选项目"), N_("投票时间和方式也可在该页查看。"), "vote", N_("查看选票上的项目"))
RESOLVING = Offer(
    N_("查看提交议事会表决的项目"),
    N_("本轮由居民议事会逐项表决，不再组织居民投票。"),
    "vote",
    N_("查看这些项目"),
)
RESULT = Offer(N_("查看投票情况"), N_("投票已经截止；结果由议事会确认后公示。"), "vote", N_("查看本轮投票"))
STOPPED = Offer(N_("查看投票情况"), N_("票箱在系统恢复时丢失，本轮已停止投票。"), "vote", N_("查看本轮投票"))
COUNTED = Offer(N_("查看计票结果"), N_("结果由议事会确认后公示。"), "result", N_("查看计票结果"))
PROJECTS = Offer(
    N_("查看项目进展"), N_("进度、付款和验收情况见项目页，如发现问题，欢迎反映。"), "projects", N_("查看项目")
)
PAST = Offer(
    N_("查看%(year)d年的成果"),
    N_("每个提案的结果、每笔资金的用途均有记录，随时可查。"),
    "projects",
    N_("查看项目"),
)
SESSION = Offer(
    N_("准备议事会会议"),
    N_("请先查看议题和材料；如与议题有利害关系，请声明回避。"),
    "session",
    N_("查看议题和材料"),
)
READ_RULES = Offer(
    N_("查看%(year)d年的规则"),
    N_("金额上限、附议人数、投票和计票方式，均见实施细则。"),
    "notice",
    N_("查看规则公示"),
)

_EVERYBODY = {
    PROPOSE: (PROPOSE_NOW, SECOND),
    D1: (OBJECT, DISCUSS),
    DELIBERATE: (DISCUSS,),
    D2: (OBJECT, DISCUSS),
    D3: (OBJECT, RESULT),
    EXECUTE: (PROJECTS,),
    AFTER: (PAST,),
}
_VOTING = {
    "preparing": (DISCUSS,),
    "again": (DISCUSS,),
    "frozen": (BALLOT,),
    "unkept": (BALLOT,),
    "voting": (VOTE,),
    "resolving": (RESOLVING,),
    "vote_owed": (BALLOT,),
    "stopped": (STOPPED,),
    "counting": (RESULT,),
    "counted": (COUNTED,),
}
_STARTING = {"pack": (READ_RULES,), "held": (READ_RULES,)}
_NOTICE_OVER = ("letter_box", "box_checked", "notice_owed")


def offers(who: Visitor, standing: CycleProgress | None, pages: Collection[str]) -> list[Offer]:
    """Return the actions to suggest to the visitor, most urgent first, limited to those whose page is in `pages`."""
    candidates = (
        VOTE if candidate is CAST and CAST.page not in pages else candidate
        for candidate in _list_candidate_offers(who, standing)
    )
    return [offer for offer in candidates if offer.page in pages]


def get_urgency(offer: Offer) -> Urgency:
    """Return how far an offer outranks rating a project or joining an activity."""
    if offer in (VOTE, CAST, AT_COUNTER, PLAN, CONVENE, OPEN, SESSION, BOARD):
        return Urgency.DUTY
    return Urgency.TAKE_PART if offer in (PROPOSE_NOW, SECOND, DISCUSS, OBJECT) else Urgency.READ


def _list_candidate_offers(visitor: Visitor, stage: CycleProgress | None) -> list[Offer]:
    """Return the actions that suit the visitor's roles and the cycle's stage, most urgent first."""
    if stage is None:
        return [PLAN] if visitor.roles & {"moderator", "worker"} else []
    role_offers: list[Offer] = []
    if stage.why == "moved" and "officer" in visitor.roles:
        role_offers.append(OPEN)
    if stage.why == "planned" and "moderator" in visitor.roles:
        role_offers.append(CONVENE)
    if (
        stage.at in (AFTER, BEFORE)
        and stage.why in ("ended", "dropped")
        and visitor.roles & {"moderator", "worker"}
    ):
        role_offers.append(PLAN)
    if "council_member" in visitor.roles:
        role_offers.append(SESSION)
    if visitor.roles & MANAGING_ROLES and not visitor.on_roll:
        role_offers.append(BOARD)
    if stage.why == "voting" and visitor.voted:
        return [*role_offers, HOUSEHOLD_VOTED if visitor.household else VOTED]
    if stage.why == "voting" and not visitor.on_web:
        return [*role_offers, AT_COUNTER]
    if stage.why == "screening":
        return [*role_offers, SECOND]
    if stage.at == BEFORE and stage.why in _NOTICE_OVER:
        return [*role_offers, READ_RULES]
    if stage.why == "voting" and visitor.signed_in and not visitor.on_roll:
        return [*role_offers, NOT_A_VOTER]
    may_vote = stage.why == "voting" and visitor.on_roll
    return [
        *role_offers,
        *_EVERYBODY.get(stage.at, ()),
        *((CAST,) if may_vote else _VOTING.get(stage.why, ())),
        *_STARTING.get(stage.why, ()),
    ]
