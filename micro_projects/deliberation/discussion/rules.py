"""Pure rules and error messages for discussion, including what keeps a proposal off the council's agenda (P7)."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.proposals.proposal.rules import OPEN_TO_SUPPORT

LONGEST_ANSWER = 2000
AGENDA_DAYS = 5
"""Working days the committee has for its opinion on the agenda (P7)."""

NOT_DELIBERATING = Refusal(
    "not_deliberating",
    N_("该提案目前不在商议阶段。"),
    N_("仅可在商议期间提问或修改。提案交付表决后将关闭评论，已发表的内容仍可查看。"),
)
EMPTY_TEXT = Refusal("empty_text", N_("尚未填写内容。"), N_("请简要填写后再提交。"), 422)
TEXT_TOO_LONG = Refusal(
    "text_too_long", N_("内容不得超过%(most)d个字。"), N_("请精简内容，或分两条提交。"), 422
)
UNKNOWN_CHOICE = Refusal("unknown_choice", N_("该选项无效。"), N_("请从列表中选择。"), 422)
EXPLANATION_NEEDED = Refusal(
    "explanation_needed", N_("认定不可行须说明原因。"), N_("请写明不可行之处和修改建议。"), 422
)
OPINION_NOT_DUE = Refusal(
    "opinion_not_due",
    N_("街道的专业意见尚未逾期，议事会暂不能委托报价。"),
    N_("出具专业意见的截止时间为%(until)s。如逾期未出具，召集人可登记委托报价。"),
)
OPINION_THERE = Refusal(
    "opinion_there", N_("该版本已有专业意见，无需委托报价。"), N_("请查看提案页上的专业意见。")
)
NO_OPINION = Refusal(
    "no_opinion",
    N_("该版本尚无专业意见，无法提交议事会表决。"),
    N_("请等待街道专员就该版本出具意见；如逾期，由议事会委托报价。"),
)
HELD_BY_D1 = Refusal(
    "held_by_d1",
    N_("提议公开环节的异议尚未办结，或补充公示尚未期满，议事会暂无法表决。"),
    N_("异议办结、公示期满后，该提案将列入下次会议议程。"),
)
PRICE_OVER_CAP = Refusal(
    "price_over_cap",
    N_("专业意见核定的价格%(price)s超过此类提案的上限%(cap)s，无法进入下一环节。"),
    N_("请提案人修改文本、缩小项目范围，并重新取得专业意见。"),
)
NOTHING_CHANGED = Refusal("nothing_changed", N_("内容未作修改。"), N_("请修改后再提交新版本。"), 422)
MERGE_NEEDS_OTHERS = Refusal(
    "merge_needs_others", N_("合并至少需要两件提案。"), N_("请至少选择一件拟合并的提案。"), 422
)
NO_MERGE = Refusal("no_merge", N_("未找到该合并建议。"), N_("请从提案页查找。"), 404)
MERGE_CLOSED = Refusal("merge_closed", N_("该合并建议已结束。"), N_("请查看提案页上的最新情况。"))
AGREED_WITH_REASON = Refusal(
    "agreed_with_reason",
    N_("您填写了不同意的理由，但选择了“同意合并”。同意不能附带条件。"),
    N_("如不同意或有附带条件，请点击“不同意”；如同意，请清空理由后重新提交。"),
    422,
)
ASSENT = ("同意", "我同意", "同意合并", "好", "好的", "可以", "没意见", "没有意见", "OK")  # zh only
"""Phrases that may accompany agreement to a merge without counting as a condition."""
MERGE_ANSWERED = replace(MERGE_CLOSED, why=N_("该提案不在此合并建议中，或提案人已答复。"))
MERGE_OPEN = Refusal("merge_open", N_("其中一件提案已有待处理的合并建议。"), N_("请待该建议办结后再提出。"))
MERGE_LATE = Refusal("merge_late", N_("该合并建议已过答复期限。"), N_("如仍需合并，请重新提出建议。"))
REASON_NEEDED = Refusal(
    "reason_needed", N_("不同意合并须说明理由。"), N_("请简要说明，方便其他提案人了解分歧。"), 422
)
MERGEABLE = ("screened_in", "deliberating")
"""The states in which an offer to merge stays open."""
NOT_SCREENED = Refusal(
    "merge_not_screened",
    N_("建议合并的提案须属于同一批次，且均已通过初审。"),
    N_("请同时勾选相关提案，将其登记为初审通过，或取消合并建议。"),
    422,
)
MERGE_DAYS = 10
"""Working days the authors have to answer an offer to merge."""
AGENDA_OVER = Refusal(
    "agenda_over", N_("已过对议题提出意见的期限。"), N_("未提出意见不影响程序，您仍可在会上发言。")
)
AGENDA_DONE = Refusal("agenda_done", N_("本批次的议题意见已登记并公开。"), N_("公开后不可修改。"))
AGENDA_EARLY = Refusal(
    "agenda_early", N_("尚无提案进入商议，暂无法就议题提出意见。"), N_("请在提案进入商议后提出。")
)


@dataclass(frozen=True, slots=True)
class Assessed:
    """The assessment of one proposal version: its price, or None if it was found infeasible."""

    version: int
    price: Money | None


def blocked(version: int, opinion: Assessed | None, cap: Money, *, owed: bool) -> str | None:
    """Return why a proposal cannot go on the council's agenda, or None if it can: ``rerun`` (`owed`: a new version
    is required after an objection), ``no_opinion`` (this `version` is not assessed) or ``price`` (over `cap`).

    Infeasibility does not block it: the council weighs that.
    """
    if owed:
        return "rerun"
    if opinion is None or opinion.version != version:
        return "no_opinion"
    if opinion.price is not None and opinion.price > cap:
        return "price"
    return None


def agreed(answers: Mapping[int, bool | None]) -> bool | None:
    """Return True if all authors agreed to a merge, False if any declined, and None while answers are outstanding."""
    if False in answers.values():
        return False
    return None if None in answers.values() else True


CHOICES: Mapping[str, str] = {
    "carry": "advance",
    # With fewer than five non-recused members, the proposal advances without a council vote.
    "to_residents": "advance",
    "lose": "not_advance",
    "defer": "defer",
    "refer": "refer",
}
"""Maps a motion's outcome to the proposal's state transition (P8)."""


def may_comment(state: str) -> bool:
    """Return whether a proposal in this state accepts comments: from publication until the ballot."""
    return state in OPEN_TO_SUPPORT


def may_speak(state: str, speaking: Collection[str] = ("deliberating", "deferred")) -> bool:
    """Return whether a proposal in this state accepts questions, opinions and amendments."""
    return state in speaking


def takes_opinions(state: str) -> bool:
    """Return whether every kind of opinion can be given. They need not wait for deliberation."""
    return may_speak(state) or state == "screened_in"
