"""A round's state machine and pure rules (P10–P13)."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from zoneinfo import ZoneInfo

from micro_projects.community.places.calendar_rules import Calendar
from micro_projects.cycles.ruleset import validation
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.kernel.state_machine import CLOCK, Machine, step
from micro_projects.proposals.conditions.rules import CONDITIONS as P10

COUNT = "count"
"""The holder of transitions decided by the counting rule, rather than by a person or the scheduler."""

_BEFORE_ADOPTED = ("frozen", "open", "closed", "entering", "reconciled", "counted")

MACHINE = Machine(
    "round",
    (
        step("frozen", "open", "open", CLOCK, "P10"),
        step("open", "close", "closed", CLOCK, "P11"),
        step("closed", "enter", "entering", CLOCK, "P11"),
        step("entering", "reconcile", "reconciled", CLOCK, "P11"),
        step("reconciled", "count", "counted", COUNT, "P11"),
        step("counted", "adopt", "adopted", "moderator", "P12"),
        # The council decides instead of the residents: by the cycle rules, or after turnout was too low
        # twice.
        step("frozen", "resolve", "adopted", "moderator", "P12"),
        step("reconciled", "resolve", "adopted", "moderator", "P12"),
        # A round held elsewhere is imported as counted, with its ballots.
        step("frozen", "bring_in", "counted", "worker admin", "import"),
        *(step(state, "void", "void", "moderator", "P12") for state in _BEFORE_ADOPTED),
        step("adopted", "void", "void", "officer district panel", "D3"),
    ),
    finals=("adopted", "void"),
)
STATES = {
    "frozen": N_("待投票"),
    "open": N_("正在投票"),
    "closed": N_("投票已截止"),
    "entering": N_("录入纸质选票"),
    "reconciled": N_("等待计票"),
    "counted": N_("已计票，待议事会确认"),
    "adopted": N_("结果已确认"),
    "void": N_("本轮作废"),
}
"""The display label of each state."""
RUNNING = ("frozen", "open", "closed", "entering", "reconciled", "counted")
"""The states of a round that is neither adopted nor void."""
COUNTED = ("counted", "adopted")

CHANNELS = validation.CHANNELS
FORMS = validation.FORMS
RULES = validation.RULES
"""Display labels of the counting rules."""

ANNOUNCED = timedelta(days=3)
"""How long before the voting phase a round may freeze, so that its project list is known in advance."""
WAITING = ("submitted", "seconded", "screened_in", "deliberating")
"""States of a proposal that may still be advanced; the round waits for these, up to a deadline."""

GROUNDS = {
    "roll": N_("名册有错，影响了投票资格"),
    "list": N_("选票上的项目、文本或费用与公示不符"),
    "channel": N_("投票渠道中断或没有按公布的时间开放"),
    "false_ballots": N_("有冒名或虚假的选票"),
    "secrecy": N_("投票秘密受到破坏"),
    "counting": N_("没有按冻结的规则计票"),
    "difference": N_("选票数与名册登记数不符，可能改变结果"),
    "key": N_("开票钥匙找不回来，选票永远打不开"),
    "box": N_("票箱在系统恢复时丢失"),
    "objection": N_("经异议认定程序有误"),
}
"""The procedural grounds for voiding a round. Disliking the result is not one."""
GROUNDS_WITHOUT_VOTE = ("list", "counting")
"""The grounds offered when the cycle rules have the council decide."""
ROLL_DAYS = 3
"""Working days allowed for correcting the roll, after a round is voided for it, before the next one freezes."""
REPEAT_DAYS = 30
"""Days after a void within which the next round opens (P12), or it is published that none will."""
UNDER_REVIEW = ("refused", "reconsidering")
"""States of a refused proposal whose money is still reserved and may yet be released."""
NOT_REPEATED = "round.not_repeated"
"""The log entry kind for a void round that is not repeated, for lack of money or of an approvable proposal."""
REST_NOT_REPEATED = N_("%(round)s未获确认的项目不再重新表决：已没有既可审定、剩余资金又足以实施的提案。")
"""That entry's message if the round's safe winners were adopted."""
UPHELD = "objection"
"""The one ground that no motion can cite: an upheld objection against D3."""
CITABLE_GROUNDS = tuple(ground for ground in GROUNDS if ground not in (UPHELD, "box"))
"""What people may cite. Only a restore knows that it lost a box."""

NO_ROUND = Refusal("no_round", N_("未找到该投票轮次。"), N_("请从社区主页或批次页面查找。"), 404)
NO_PLACE = Refusal(
    "no_place_in_result", N_("结果中没有该名次。"), N_("请返回结果页，从列表中选择项目。"), 404
)
NOT_OPEN_YET = Refusal("round_not_open", N_("投票尚未开始，选票未提交。"), N_("请在%(opens)s之后投票。"))
ROUND_CLOSED = Refusal(
    "round_closed",
    N_("投票已截止，这张选票未被计入。"),
    N_("截止时间为%(closes)s，此前投出的选票仍然有效。"),
)
ROUND_VOID = Refusal(
    "round_void",
    N_("本轮投票已作废，选票全部无效。"),
    N_("如重新投票，将在开始时另行通知。即使您已投过票，届时也请再投一次。"),
)
BOX_LOST = Refusal(
    "box_lost",
    N_("票箱在系统恢复时丢失，本轮已停止投票。"),
    N_("如重新投票，将在开始时另行通知。即使您已投过票，届时也请再投一次。"),
)
NOT_VOTER = Refusal(
    "not_voter",
    N_("您未列入本轮名册，无法参加本轮投票。"),
    N_("如您认为有误，请到社区服务窗口核对。名册冻结前可申请更正。"),
    403,
)
ALREADY_VOTED = Refusal(
    "already_voted",
    N_("您或您家已经投过票，这张选票未被计入。"),
    N_("选票投出后不能更改。如没有投过票，请在截止前声明。"),
)
NOT_ON_WEB = Refusal(
    "no_web_channel",
    N_("本轮不支持登录账号在网上投票。"),
    N_("请带身份证到社区服务窗口领取纸质选票，填好后当面交回。"),
    403,
)
NOT_ROUND_YET = Refusal(
    "not_ready_to_freeze",
    N_("部分提案尚不具备表决条件，暂时无法冻结本轮选票。"),
    N_("条件齐备后系统会自动冻结并公布。"),
)
BALLOTS_DIFFER = Refusal(
    "ballots_differ", N_("选票数与名册登记数不符，不能计票。"), N_("请核对并书面说明差异。")
)
NOT_COUNTED = Refusal(
    "not_counted", N_("本轮尚未计票，暂无可下载的记录。"), N_("请在计票后下载，计票时间见本轮页面。")
)
TOO_FEW_RECORDS = Refusal(
    "too_few_records",
    N_("本轮仅有 %(ballots)s 张选票，不足 %(least)s 张。为保护投票秘密，不公布逐张记录。"),
    N_("仅公布合计票数，审计员可以复算。"),
)
UNKNOWN_GROUND = Refusal("unknown_ground", N_("作废投票须说明程序性理由。"), N_("请从列表选择。"), 422)
ROUND_OVER = Refusal(
    "round_over",
    N_("本轮已确认结果或已作废，无法再提出作废动议。"),
    N_("如对公示结果有异议，请在公示页面提出。"),
)
ALREADY_ASKED = Refusal("already_asked", N_("本轮已有一项作废动议待表决。"), N_("请待议事会表决后再提出。"))
CONSENTED = Refusal("consented", N_("区里已经同意，等待议事会表决。"), N_("请刷新页面，查看最新进展。"))
NO_VOID_REQUEST = Refusal(
    "no_void_request", N_("本轮没有待表决的作废动议。"), N_("请刷新页面，查看最新进展。")
)
NEEDS_CONSENT = Refusal(
    "needs_consent",
    N_("本批次已作废过一轮，再次作废须先经区里同意。"),
    N_("请待区专员同意后再交议事会表决。"),
)
NO_ACCOUNT = Refusal(
    "no_account", N_("账号“%(login)s”不存在。"), N_("请使用 --by 指定管理员或社区工作者的账号。")
)
CANNOT_READ = Refusal("cannot_read", N_("无法打开文件“%(path)s”。"), N_("请核对路径和读取权限。"), 422)
NO_FORMAT = Refusal(
    "no_format", N_("不支持导出格式“%(format)s”。"), N_("可选格式：pb、csv、round、json。"), 422
)
NOT_OUR_TERMS = Refusal(
    "not_our_terms",
    N_("系统无法保存文件中的计票设置（%(what)s），本轮未导入。"),
    N_("可使用 micro-projects tally 按文件中的设置计票。"),
    422,
)
FRACTION_OF_FEN = Refusal(
    "fraction_of_fen",
    N_("文件中的金额“%(value)s”超过两位小数，无法导入。"),
    N_("请将金额保留至两位小数以内，再重新导入。"),
    422,
)


def require_in_time(state: str, opens_at: datetime, closes_at: datetime, now: datetime) -> None:
    require(state != "void", ROUND_VOID)
    require(state != "frozen" and now >= opens_at, NOT_OPEN_YET, opens=opens_at)
    require(state == "open" and now < closes_at, ROUND_CLOSED, closes=closes_at)


def overshoot(share: int, budget: Money, reserve: Money) -> int:
    """Return the overshoot allowance in basis points of the budget: `share`, capped at what the reserve can pay."""
    return min(share, reserve.fen * 10_000 // budget.fen) if budget else 0


def enough(voted: int, roll: int, min_turnout: int) -> bool:
    """Return whether turnout reaches `min_turnout` basis points of the roll. Zero voters are never enough."""
    return voted > 0 and voted * 10_000 >= min_turnout * roll


ON_TIME = timedelta(minutes=15)
"""How long after the closing time the scheduler still counts as punctual."""


def extended_until(closes_at: datetime, days: int, now: datetime) -> datetime:
    """Extend for low turnout by `days` after `closes_at`, or after `now` if the job ran late."""
    return (closes_at if now - closes_at <= ON_TIME else now) + timedelta(days=days)


@dataclass(frozen=True, slots=True)
class BallotReadiness:
    """A proposal's readiness for the ballot (P10).

    `gate`: released from D2 with no open objection.
    `same_text`: the current version is the one disclosed in D2.
    `conditions`: those met among risk (a hearing, if high), legality, consent and maintainer.
    `excluded`: another proposal of its exclusive group was, or may still be, approved from a void round.
    """

    state: str
    gate: bool
    same_text: bool
    conditions: frozenset[str]
    d2_at: datetime | None
    excluded: bool = False

    @property
    def ready(self) -> bool:
        """Whether the proposal can go on the ballot. One returned from a void round can, unless excluded."""
        if self.excluded:
            return False
        if self.state == "on_ballot":
            return True
        return self.state == "advanced" and self.gate and self.same_text and self.conditions >= CONDITIONS

    @property
    def lacks_only_conditions(self) -> bool:
        """Whether nothing but an unmet condition keeps the proposal off the ballot."""
        return self.waits and self.state == "advanced" and self.gate and self.same_text

    @property
    def waits(self) -> bool:
        """Whether the proposal is not ready but may still become so."""
        return not self.ready and not self.excluded and self.state in ("advanced", *WAITING)

    @property
    def back_in_vain(self) -> bool:
        """Whether the proposal returned from a void round but is excluded from the next."""
        return self.excluded and self.state == "on_ballot"


CONDITIONS = frozenset(P10)


def may_freeze(standings: Collection[BallotReadiness], must_at: datetime | None, now: datetime) -> bool:
    """Return whether a round may freeze (P10): a proposal is ready, and none is awaited or `must_at` has passed."""
    any_ready = any(readiness.ready for readiness in standings)
    any_waiting = any(readiness.waits for readiness in standings)
    return any_ready and (not any_waiting or (must_at is not None and now >= must_at))


def opening(voting_starts: datetime, now: datetime, zone: ZoneInfo) -> datetime:
    """Return when a round frozen now opens: at the start of the voting phase or, if that has begun, next midnight."""
    if now < voting_starts:
        return voting_starts
    return midnight(now.astimezone(zone).date(), zone, 1).astimezone(UTC)


class EveryDay(Calendar):
    """A calendar for voting periods, in which weekends and holidays count like other days."""

    def is_working_day(self, day: date) -> bool:
        return True


def repeat_by(voided: datetime, zone: ZoneInfo) -> datetime:
    """Return the latest time to freeze the repeat, so that it opens within `REPEAT_DAYS` of `voided`."""
    return midnight(voided.astimezone(zone).date(), zone, REPEAT_DAYS - 1).astimezone(UTC)


def number_due(now: datetime, zone: ZoneInfo) -> datetime:
    """Return when the next public lottery number is known: 22:00 today if it is before 20:00, else 22:00 tomorrow."""
    local = now.astimezone(zone)
    day = local.date() + timedelta(days=local.hour >= 20)
    return datetime.combine(day, time(22), zone).astimezone(UTC)
