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
    "money": N_("借款、工资、买卖"),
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
    "requested": N_("待对方确认是否接受调解"),
    "choosing": N_("待双方确认调解员"),
    "talking": N_("正在调解"),
    "signing": N_("协议已起草，待双方签署"),
    "agreed": N_("双方已签署协议"),
    "asked": N_("已到期，待双方确认履行情况"),
    "refused": N_("对方不愿意调解"),
    "withdrawn": N_("有一方退出，调解结束"),
    "lapsed": N_("因调解未继续进行，现已结束"),
    "failed": N_("未达成协议"),
    "kept": N_("双方确认协议已履行"),
    "broken": N_("一方表示协议未履行"),
    "silent": N_("已签协议，未反馈履行情况"),
}
assert MACHINE.states == set(STATES)

OUTCOMES = {
    "kept": N_("已签协议，已履行"),
    "broken": N_("已签协议，未履行"),
    "silent": N_("已签协议，未回复"),
    "none": N_("未签协议"),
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
    "intake": N_("调解员已收到申请，将联系双方"),
    "met": N_("调解员登记：双方当面同意调解"),
    "declined": N_("调解员登记：对方不愿调解或无法联系"),
    "signed": N_("调解员登记：双方已签署纸质协议"),
    "join": N_("同意调解"),
    "propose": N_("推荐的调解员"),
    "nobody": N_("社区没有合适的调解员，可以向街道司法所申请调解"),
    "accept": N_("同意由该调解员调解"),
    "reject": N_("要求更换调解员"),
    "recuse": N_("调解员回避"),
    "gone": N_("调解员任期届满，另行安排"),
    "say": N_("说明"),
    "sitting": N_("约定见面"),
    "draft": N_("协议"),
    "retract": N_("调解员已撤回协议草稿"),
    "sign": N_("已签署协议"),
    "object": N_("暂不签署，继续协商"),
    "fail": N_("未达成协议"),
    "leave": N_("退出调解"),
    "kept": N_("确认已履行"),
    "broken": N_("表示未履行"),
}
"""Labels for the kinds of history entry."""

WITH_AGREEMENT = ("signing", "agreed", "asked", "kept", "broken", "silent")
"""States in which the latest draft stands."""

IN_PERSON = {
    "requested": (
        N_("请联系双方。双方是否均同意由您当面调解？"),
        N_("双方均同意"),
        N_("对方不愿调解或无法联系"),
    ),
    "signing": (N_("双方是否已在纸质协议上签字？"), N_("双方均已签字"), N_("继续协商")),
    "asked": (N_("请回访双方。协议约定的事项是否均已履行？"), N_("已全部履行"), N_("未全部履行")),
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
    "社区目前没有可为您答复的法律顾问。您可先留下问题，待法律顾问到任后答复；如情况紧急，请拨打 12348 法律服务热线。"
)
NO_CASE = Refusal(
    "no_mediation",
    N_("该事项不存在，或您无权查看。"),
    N_("调解和法律咨询仅本人和办理人员可见，请从“我的调解与咨询”进入。"),
    404,
)
NO_CODE = Refusal(
    "mediation_code",
    N_("邀请码不存在或已使用。"),
    N_("请核对邀请码后重新输入；如已过期，请联系对方重新申请。"),
    422,
)
NO_MEDIATOR = Refusal(
    "no_mediator", N_("社区目前没有合适的调解员。"), N_("请向街道司法所申请调解，或拨打 12348 法律服务热线。")
)
CONSENT_NEEDED = Refusal(
    "mediation_consent", N_("窗口代办的申请须转交调解员。"), N_("请征得居民本人同意后再勾选。"), 422
)
OWN_CODE = Refusal("mediation_own_code", N_("不能使用您自己的邀请码。"), N_("请将邀请码交给对方。"), 422)
SAYS_NOTHING = Refusal("mediation_empty", N_("尚未填写内容。"), N_("请简要填写后再提交。"), 422)
NOT_NOW = Refusal("mediation_not_now", N_("当前环节无需您办理。"), N_("请刷新页面，查看当前办理人。"))
WRONG_DAY = Refusal("mediation_day", N_("日期须晚于今天，且在三年以内。"), N_("请核对日期。"), 422)
NOT_DUE = Refusal("mediation_not_due", N_("期限尚未届满。"), N_("请在期限届满后查看。"))
ANSWERED = Refusal("legal_answered", N_("该问题已答复。"), N_("请刷新页面。"))
OWN_QUESTION = Refusal(
    "legal_own_question", N_("不得答复本人提出的问题。"), N_("请由另一位法律顾问答复。"), 403
)


def has_turn(state: str, part: str, *, has_answered: bool, is_in_person: bool) -> bool:
    if part == "mediator":
        return state == "talking" or (is_in_person and state in IN_PERSON)
    return (
        part in PARTIES and state in ("choosing", "signing", "asked") and not (has_answered or is_in_person)
    )


def outcome(state: str) -> str:
    """Return `kept`, `broken` or `silent` if an agreement was signed, otherwise `none`."""
    return state if state in OUTCOMES else "none"


def chosen(candidates: Mapping[int, int], near: set[int]) -> int | None:
    """Return the least busy candidate mediator who is not in `near` (those with a conflict of interest), or None."""
    eligible = sorted((caseload, person) for person, caseload in candidates.items() if person not in near)
    return eligible[0][1] if eligible else None


def accepted(acts: Sequence[str]) -> bool:
    """Return whether the latest proposed mediator was accepted.

    Both parties must accept, unless the applicant called one in and the other never joined online.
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
