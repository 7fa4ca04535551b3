"""Pure rules of mediation: state machine, deadlines, errors and public statistics."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import UTC, datetime, timedelta

from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import CLOCK, Machine, step

KINDS = {
    "neighbours": N_("邻里相处、噪声"),
    "family": N_("婚姻、家庭、赡养"),
    "housing": N_("房屋、物业、租房"),
    "money": N_("借款、工钱、买卖"),
    "other": N_("其他问题"),
}
_PARTY = "resident"
_MEDIATOR = "mediator counsel"
_EITHER = f"{_PARTY} {_MEDIATOR}"
"""A party, or the mediator who records what the parties said in person."""
MACHINE = Machine(
    "mediation",
    (
        step("requested", "join", "choosing", _EITHER, "mediation"),
        step("requested", "refuse", "refused", _EITHER, "mediation"),
        step("requested", "withdraw", "withdrawn", _PARTY, "mediation"),
        step("requested", "lapse", "lapsed", CLOCK, "mediation"),
        step("choosing", "begin", "talking", _EITHER, "mediation"),
        step("choosing", "withdraw", "withdrawn", _PARTY, "mediation"),
        step("choosing", "lapse", "lapsed", f"{_PARTY} {CLOCK}", "mediation"),
        step("talking", "change", "choosing", f"{_EITHER} {CLOCK}", "mediation"),
        step("talking", "draft", "signing", _MEDIATOR, "mediation"),
        step("talking", "fail", "failed", _MEDIATOR, "mediation"),
        step("talking", "withdraw", "withdrawn", _PARTY, "mediation"),
        step("talking", "lapse", "lapsed", CLOCK, "mediation"),
        step("signing", "agree", "agreed", _EITHER, "mediation"),
        step("signing", "reopen", "talking", f"{_EITHER} {CLOCK}", "mediation"),
        step("signing", "withdraw", "withdrawn", _PARTY, "mediation"),
        step("agreed", "ask", "asked", CLOCK, "mediation"),
        step("asked", "keep", "kept", _EITHER, "mediation"),
        step("asked", "break", "broken", _EITHER, "mediation"),
        step("asked", "rest", "silent", CLOCK, "mediation"),
    ),
    finals=("refused", "withdrawn", "lapsed", "failed", "kept", "broken", "silent"),
)
STATES = {
    "requested": N_("等对方决定愿不愿意调解"),
    "choosing": N_("双方看调解员合不合适"),
    "talking": N_("正在调解"),
    "signing": N_("协议写好了，等双方签"),
    "agreed": N_("双方签了协议"),
    "asked": N_("到期了，问双方履行没有"),
    "refused": N_("对方不愿意调解"),
    "withdrawn": N_("有一方退出，调解结束"),
    "lapsed": N_("没有继续，调解结束"),
    "failed": N_("没有谈成"),
    "kept": N_("双方说协议履行了"),
    "broken": N_("有一方说协议没有履行"),
    "silent": N_("签了协议，没有说履行没有"),
}
assert MACHINE.states == set(STATES)

OUTCOMES = {
    "kept": N_("签了协议，履行了"),
    "broken": N_("签了协议，没有履行"),
    "silent": N_("签了协议，没有回复"),
    "none": N_("没有签协议"),
}
"""Labels for the outcomes in public statistics."""
PARTIES = ("party", "other")
READERS = (*PARTIES, "mediator")
OFFICES = ("mediator", "counsel")
"""Roles that may mediate."""
MEDIATED = ("requested", "choosing", "talking")
"""States that need a serving mediator; a drafted agreement can be signed without one."""
BROKEN_OFF = ("withdrawn", "lapsed")
"""Final states reachable both before and after a mediator is accepted."""

LINES = {
    "request": N_("申请调解"),
    "consent": N_("同意调解员联系对方"),
    "intake": N_("调解员已收到，会联系双方"),
    "met": N_("调解员登记：双方当面同意调解"),
    "declined": N_("调解员登记：对方不愿意，或者联系不上"),
    "signed": N_("调解员登记：双方签了纸质协议"),
    "join": N_("同意调解"),
    "propose": N_("建议的调解员"),
    "nobody": N_("社区没有合适的调解员，可以向街道司法所申请调解"),
    "accept": N_("同意这位调解员"),
    "reject": N_("请换一位调解员"),
    "recuse": N_("调解员回避"),
    "gone": N_("调解员的任期结束了，换一位"),
    "say": N_("说明"),
    "sitting": N_("约定见面"),
    "draft": N_("协议"),
    "retract": N_("调解员撤回了协议草稿"),
    "sign": N_("签了协议"),
    "object": N_("不签，再谈谈"),
    "fail": N_("没有谈成"),
    "leave": N_("退出调解"),
    "kept": N_("说履行了"),
    "broken": N_("说没有履行"),
}
"""Labels for the kinds of history entry."""

WITH_AGREEMENT = ("signing", "agreed", "asked", "kept", "broken", "silent")
"""States in which the latest draft stands."""

IN_PERSON = {
    "requested": (N_("请联系双方。他们都愿意由您当面调解吗？"), N_("都愿意"), N_("对方不愿意，或者联系不上")),
    "signing": (N_("双方在纸质协议上签字了吗？"), N_("都签了"), N_("再谈谈")),
    "asked": (N_("请回访双方。协议上的事都做到了吗？"), N_("做到了"), N_("没有做到")),
}
"""What the mediator records, by state, while the other party is not online: question, yes and no."""

TO_JOIN = timedelta(days=30)
TO_CHOOSE = timedelta(days=14)
TO_TALK = timedelta(days=60)
"""Measured from the last message."""
TO_SIGN = timedelta(days=14)
TO_SAY = timedelta(days=14)
LONGEST_TERM = timedelta(days=3 * 366)
FORGOTTEN = timedelta(days=5 * 365 + 2)
"""How long after a case ends its key is destroyed: five full years, allowing for leap days."""
ANSWER_DAYS = 5
"""Working days for a legal question."""
# An invitation: 54.8 random bits and a check character.
CODE_LENGTH = 12
CODE_GROUP = 4
LONGEST = 2000
FEWEST = 5
"""Public counts are rounded down to a multiple of this, to hide individual cases."""

NO_COUNSEL = N_(
    "社区现在没有能答复您的法律顾问。问题可以留在这里，有了法律顾问再答复；着急的，请打 12348 法律服务热线。"
)
NO_CASE = Refusal(
    "no_mediation",
    N_("没有这件事，或者它不是您的。"),
    N_("调解和法律咨询只有本人和办理的人看得到。请从“我的调解与咨询”打开。"),
    404,
)
NO_CODE = Refusal(
    "mediation_code",
    N_("没有这个邀请码，或者已经用过。"),
    N_("请对照纸条再输一次；过了期的，请对方重新申请。"),
    422,
)
NO_MEDIATOR = Refusal(
    "no_mediator", N_("社区现在没有合适的调解员。"), N_("请向街道司法所申请调解，或者打 12348 法律服务热线。")
)
CONSENT_NEEDED = Refusal(
    "mediation_consent", N_("窗口代办的申请要交给调解员。"), N_("请问过居民本人，再勾选同意。"), 422
)
OWN_CODE = Refusal("mediation_own_code", N_("这是您自己的邀请码。"), N_("请把它交给对方。"), 422)
SAYS_NOTHING = Refusal("mediation_empty", N_("还没有写内容。"), N_("请写一两句话再提交。"), 422)
NOT_NOW = Refusal("mediation_not_now", N_("这一步现在不用您办。"), N_("请刷新页面，看轮到谁了。"))
WRONG_DAY = Refusal("mediation_day", N_("日期要在今天以后，最长三年。"), N_("请核对日期。"), 422)
NOT_DUE = Refusal("mediation_not_due", N_("还在期限内。"), N_("请等期限过后再看。"))
ANSWERED = Refusal("legal_answered", N_("这个问题已经答复过。"), N_("请刷新页面。"))
OWN_QUESTION = Refusal(
    "legal_own_question", N_("自己的问题，不能自己答复。"), N_("请留给另一位法律顾问。"), 403
)


def has_turn(state: str, part: str, *, has_answered: bool, is_in_person: bool) -> bool:
    """Return whether a mediation waits for this participant."""
    if part == "mediator":
        return state == "talking" or (is_in_person and state in IN_PERSON)
    return (
        part in PARTIES and state in ("choosing", "signing", "asked") and not (has_answered or is_in_person)
    )


def outcome(state: str) -> str:
    """Return the outcome under which a mediation's final state is counted publicly: ``kept``, ``broken`` or
    ``silent`` if an agreement was signed, otherwise ``none``.
    """
    return state if state in OUTCOMES else "none"


def chosen(candidates: Mapping[int, int], near: set[int]) -> int | None:
    """Return the least busy candidate mediator who is not in `near` (those with a conflict of interest), or None."""
    eligible = sorted((caseload, person) for person, caseload in candidates.items() if person not in near)
    return eligible[0][1] if eligible else None


def accepted(acts: Sequence[str]) -> bool:
    """Return whether the history entry kinds in `acts` show that both parties accepted the latest proposed
    mediator, or that the applicant called one in and the other party never joined online.
    """
    if "intake" in acts and "join" not in acts:
        return True
    answers = [act for act in acts if act in ("propose", "accept")]
    return answers[-2:] == ["accept", "accept"]


def counted_until(now: datetime) -> datetime:
    """Return the start of the current quarter, the cut-off for public statistics."""
    return datetime(now.year, 3 * ((now.month - 1) // 3) + 1, 1, tzinfo=now.tzinfo or UTC)


def shown(count: int) -> int:
    """Round a count down to a multiple of `FEWEST` for publication."""
    return count - count % FEWEST
