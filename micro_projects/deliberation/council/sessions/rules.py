"""Pure rules for council sessions: state machines, quorum and majority."""

from __future__ import annotations

from datetime import datetime, timedelta
from fractions import Fraction
from math import ceil
from typing import NamedTuple

from micro_projects.kernel.refusal import N_
from micro_projects.kernel.state_machine import CLOCK, Machine, step

SESSION = Machine(
    "session",
    (
        step("convened", "check_in", "checking_in", "moderator", "sessions"),
        step("convened", "cancel", "cancelled", "moderator officer district", "sessions"),
        step("convened", "adjourn", "adjourned", f"moderator {CLOCK}", "sessions"),
        step("checking_in", "open", "open", "moderator", "sessions"),
        step("checking_in", "adjourn", "adjourned", f"moderator {CLOCK}", "sessions"),
        step("open", "close", "closed", "moderator", "sessions"),
        step("open", "adjourn", "adjourned", f"moderator {CLOCK}", "sessions"),
        step("adjourned", "resume", "convened", "moderator", "sessions"),  # for a late paper record
        step("closed", "draft", "minutes_drafted", "moderator", "sessions"),
        # Decisions made before the quorum was lost remain valid, so they need minutes.
        step("adjourned", "draft", "minutes_drafted", f"moderator {CLOCK}", "sessions"),
        step("minutes_drafted", "sign", "stood", "moderator council_member", "sessions"),
        step("minutes_drafted", "stand", "stood", CLOCK, "sessions"),
    ),
    finals=("stood", "cancelled", "adjourned"),
)
ITEM = Machine(
    "agenda_item",
    (
        step("waiting", "open", "open", "moderator", "sessions"),
        step("waiting", "put_off", "put_off", f"moderator {CLOCK}", "sessions"),
        step("open", "put_off", "put_off", f"moderator {CLOCK}", "sessions"),
        step("put_off", "resume", "waiting", "moderator", "sessions"),
        step("open", "decide", "decided", "moderator", "sessions"),
    ),
    finals=("decided", "put_off"),
)
_LAPSING = f"council_member moderator {CLOCK}"
"""Roles that can make a motion lapse; a member does so by withdrawing the motion it amends."""
MOTION = Machine(
    "motion",
    (
        step("moved", "second", "seconded", "council_member moderator", "sessions"),
        # System-generated motions, amended texts and parts of a divided motion need no seconder.
        step("moved", "put", "seconded", "council_member moderator", "P8"),
        step("moved", "withdraw", "withdrawn", "council_member moderator", "sessions"),
        step("moved", "fall", "fallen", "moderator", "sessions"),
        step("seconded", "withdraw", "withdrawn", "council_member moderator", "sessions"),
        step("seconded", "split", "split", "council_member moderator", "sessions"),
        step("seconded", "call", "voting", "moderator", "sessions"),
        step("seconded", "amend", "amended", "moderator", "sessions"),
        step("seconded", "to_residents", "to_residents", "moderator", "sessions"),
        step("seconded", "to_office", "to_office", "moderator", "sessions"),
        step("voting", "carry", "carried", "moderator", "P8"),
        step("voting", "lose", "lost", "moderator", "P8"),
        step("moved", "lapse", "lapsed", _LAPSING, "sessions"),
        step("seconded", "lapse", "lapsed", _LAPSING, "sessions"),
        # A secret vote with too few ballots or a lost key can be called again, in any form.
        step("voting", "call_off", "seconded", f"moderator {CLOCK}", "sessions"),
        step("voting", "lapse", "lapsed", _LAPSING, "sessions"),
        step("to_office", "grant", "granted", "officer district", "sessions"),
        step("to_office", "deny", "denied", "officer district", "sessions"),
        step("carried", "void", "voided", "officer district panel", "D2"),
        step("lost", "void", "voided", "officer district panel", "D2"),
        step("to_residents", "void", "voided", "officer district panel", "D2"),
    ),
    finals="carried lost withdrawn fallen amended split lapsed to_residents granted denied voided".split(),
)
REQUIREMENT = Machine(
    "requirement",
    (
        step("open", "reach", "reached", "council_member resident worker", "sessions"),
        step("open", "lapse", "lapsed", CLOCK, "sessions"),
        step("reached", "meet", "met", "moderator officer", "sessions"),
    ),
    finals=("met", "lapsed"),
)

SESSION_STATES = {
    "convened": N_("已通知"),
    "checking_in": N_("签到中"),
    "open": N_("开会中"),
    "adjourned": N_("人数不足，休会"),
    "cancelled": N_("已取消"),
    "closed": N_("已闭会"),
    "minutes_drafted": N_("纪要待签署"),
    "stood": N_("纪要已公开"),
}
ITEM_STATES = {
    "waiting": N_("未开始"),
    "open": N_("审议中"),
    "decided": N_("已议决"),
    "put_off": N_("本次未议决"),
}
MOTION_STATES = {
    "moved": N_("等待附议"),
    "seconded": N_("待表决"),
    "voting": N_("正在表决"),
    "carried": N_("通过"),
    "lost": N_("未通过"),
    "withdrawn": N_("动议人撤回"),
    "fallen": N_("无人附议"),
    "amended": N_("已按修正案修改"),
    "split": N_("已拆分表决"),
    "lapsed": N_("未付诸表决"),
    "to_residents": N_("应到人数不足五人，不经议事会表决，进入商议公开"),
    "to_office": N_("应到人数不足五人，交街道决定"),
    "granted": N_("街道同意"),
    "denied": N_("街道不同意"),
    "voided": N_("表决无效，须重新表决"),
}
assert SESSION.states == set(SESSION_STATES)
assert ITEM.states == set(ITEM_STATES)
assert MOTION.states == set(MOTION_STATES)

CHANNELS = {"in_person": N_("现场"), "online": N_("线上"), "phone": N_("电话")}
VOTES = {"yes": N_("赞成"), "no": N_("反对"), "abstain": N_("弃权")}
CHOSEN = {
    "elected": N_("居民选举"),
    "representatives": N_("居民代表推选"),
    "building": N_("楼栋推选"),
    "organisation": N_("辖区单位推荐"),
    "lot": N_("公开抽签"),
}
"""Ways in which a member can be chosen, with labels."""
MOTION_KINDS = {
    "main": N_("主动议"),
    "amendment": N_("修正案"),
    "defer": N_("顺延动议"),
    "refer": N_("转为诉求办理的动议"),
    "table": N_("搁置动议"),
    "recuse": N_("回避动议"),
}
FREE = "free"
"""The purpose of members' own topics, the only ones whose motions can be amended."""
PROCEDURAL = {"proposal.advance": ("defer", "refer", "table"), FREE: ("table",)}
"""Procedural motions allowed for each purpose. They are voted on before the main motion (P8)."""
REVIEWS = {
    "proposal.ratify": ("proposal.urge", "grant"),
    "proposal.readmit": ("proposal.screen_out", "deny"),
    "proposal.ask_district": ("proposal.refuse", "deny"),
}
"""Purposes that review an officer's decision, mapped to (its audit action, the choice that would confirm it)."""
TO_RESIDENTS = frozenset({"proposal.advance"})
"""Purposes that advance without a vote when too few members may decide. All others go to the sub-district."""
OVERTAKEN = "overtaken"
"""The `reason` of a motion that lapsed because its subject changed or ended while its item was open."""
REPLACED = "replaced"
"""The `reason` of a motion that lapsed because the committee was replaced while it voted."""

SMALLEST_BASE = 5
FORGOTTEN = timedelta(hours=24)
COLLECTING = timedelta(days=30)
"""How long a petition to convene a session may collect signatures."""
OFFICE_WORKING_DAYS = 10
SIGNERS = 2


class Count(NamedTuple):
    """A head count: non-recused members present, non-recused members in office (`base`), and the quorum (`needed`)."""

    present: int
    base: int
    needed: int

    @property
    def met(self) -> bool:
        return self.base > 0 and self.present >= self.needed


def head_count(present: int, base: int, share: Fraction, *, third: bool) -> Count:
    """Return a head count with the quorum that it needs.

    The quorum is `share` of `base`, rounded up, or over half if `third` (after two without one).
    """
    return Count(present, base, base // 2 + 1 if third else ceil(share * base))


def share(basis_points: int) -> Fraction:
    """Convert basis points from the cycle rules to a fraction, treating 6667 as exactly ⅔."""
    return Fraction(2, 3) if basis_points == 6667 else Fraction(basis_points, 10_000)


def yes_needed(entitled: int, majority: Fraction) -> int:
    """Return the fewest yes votes that exceed the fraction `majority` of `entitled` members present; a tie loses."""
    return int(entitled * majority) + 1


def carried(yes: int, entitled: int, majority: Fraction) -> bool:
    """Return whether `yes` exceeds the fraction `majority` of `entitled` members present, abstainers included."""
    return yes >= yes_needed(entitled, majority)


def called_in_time(now: datetime, starts_at: datetime, days: int) -> bool:
    """Return whether a session gets at least `days` full 24-hour days of notice."""
    return starts_at - now >= timedelta(days=days)


def may_call_third(newest_first: list[bool]) -> bool:
    """Return whether an officer may convene a third meeting.

    Each flag in `newest_first` is True for a session without a quorum; the last two must be.
    """
    return len(newest_first) >= 2 and all(newest_first[:2])


NO_RECUSAL = frozenset({"result.adopt", "result.void"})
"""Purposes for which no member is recused (P12)."""
CHECK_IN_EARLY = timedelta(hours=2)
OPEN_EARLY = timedelta(minutes=30)
"""How early a full council may open. Residents who come on time must not find the meeting over long ago."""


def may_check_in(now: datetime, starts_at: datetime) -> bool:
    """Return whether check-in may start, which is from two hours before the session."""
    return now >= starts_at - CHECK_IN_EARLY


def is_too_late_to_open(now: datetime, starts_at: datetime) -> bool:
    """Return whether a session can no longer be held live, because that would not be the one announced."""
    return now > starts_at + FORGOTTEN
