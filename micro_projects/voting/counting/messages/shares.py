"""Sentences explaining a project's Equal Shares result: what its supporters had and how they spent it."""

from __future__ import annotations

from collections.abc import Mapping

from micro_projects.kernel.refusal import N_
from micro_projects.voting.counting.explanations.explanation_data import Explanation, SharesFigures
from micro_projects.voting.counting.figures import decimal, grouped
from micro_projects.voting.counting.messages.formatter import Formatter
from micro_projects.voting.counting.round_data import Number

BOUGHT = N_(
    "“%(name)s”入选（第 %(round)s 轮）：费用 %(cost)s，从 %(payers)s 位支持者的份额中分摊，"
    "每人最多分摊 %(price)s。"
)
BOUGHT_FREE = N_("“%(name)s”入选（第 %(round)s 轮）：该项目无需资金。")
BOUGHT_OVER = N_(
    "“%(name)s”入选（第 %(round)s 轮）：费用 %(cost)s，从 %(payers)s 位支持者的份额中分摊，"
    "每人最多分摊 %(price)s；超出预算的 %(over_by)s 由预备金支付。该项目为最后一个入选项目。"
)
NEVER = N_(
    "“%(name)s”未入选：%(supporters)s 位支持者的初始份额为每人 %(share)s，合计 %(money)s，"
    "不足以支付费用 %(cost)s；至少需要 %(needed)s 人支持。"
)
NOTHING = N_("“%(name)s”未入选：项目费用为 %(cost)s，但没有可分配给投票人的资金。")
NOBODY_CHOSE = N_("“%(name)s”未入选：无人支持。项目费用为 %(cost)s，至少需要 %(needed)s 人支持。")
SPENT = N_(
    "“%(name)s”未入选：%(supporters)s 位支持者的初始份额合计 %(money)s，原本足以支付费用 %(cost)s；"
    "但份额已先用于其他项目，第 %(round)s 轮后仅剩 %(left)s，已不足以支付。"
)
EXCLUDED = N_(
    "“%(name)s”未入选：该项目与“%(excluded_by)s”同属“%(group)s”组，每组最多入选一个，"
    "后者在第 %(taken)s 轮已入选。"
)
EXCLUDED_LATE = N_(
    "“%(name)s”未入选：该项目与“%(excluded_by)s”同属“%(group)s”组，每组最多入选一个；"
    "后者在分配余款时排名靠前，已入选。"
)
COMPLETED = N_(
    "“%(name)s”入选：支持者的份额不足 %(cost)s，但余款按得分从高到低继续分配，"
    "轮到该项目时余额为 %(remaining)s，足以支付。"
)
COMPLETED_OVER = N_(
    "“%(name)s”入选：支持者的份额不足 %(cost)s，但余款按得分从高到低继续分配，"
    "轮到该项目时余额为 %(remaining)s，超出的 %(over_by)s 由预备金支付。该项目为最后一个入选项目。"
)
HAD = N_(
    "%(supporters)s 位支持者的初始份额为每人 %(share)s，合计 %(money)s；第 %(round)s 轮后剩余 %(left)s，"
    "不足以支付费用 %(cost)s。"
)
HAD_NEVER = N_(
    "%(supporters)s 位支持者的初始份额为每人 %(share)s，合计 %(money)s，不足以支付费用 %(cost)s；"
    "至少需要 %(needed)s 人支持。"
)
WENT = N_("支持者的份额已用于：%(parts)s。")
PART = N_("“%(name)s” %(amount)s")
EFFECTIVE = N_("该项目的有效票为 %(own)s，在该轮中最高。")
RIVAL = N_(
    "支持者的份额在第 %(round)s 轮后不再充足。该轮本项目的有效票为 %(own)s，入选的“%(winner)s”为 %(theirs)s。"
)
NOT_COMPLETED = N_("余款按得分从高到低继续分配，轮到该项目时仅剩 %(remaining)s，尚差 %(shortfall)s。")
RAISED = N_("每人的份额从 %(base)s 起，每次提高 %(step)s，共提高 %(raises)s 次，最终为 %(share)s。")
SEARCHED = N_("上述数值为按本规则反复计票得出的入选临界值。")

COURSE = {
    "never": NEVER,
    "spent": SPENT,
}
"""The opening sentence for a project that its supporters could not afford, by `SharesFigures.course`."""
FUNDED = {
    "bought": BOUGHT,
    "bought_over": BOUGHT_OVER,
    "completed": COMPLETED,
    "completed_over": COMPLETED_OVER,
}
"""The opening sentence for a funded project, by outcome."""
LATER = ("completed", "completed_over", "excluded")
BACKGROUND = {"never": HAD_NEVER, "spent": HAD}
"""The sentence on its supporters' money, used when the opening one is about the completion or group (`LATER`)."""


def build_opening_sentence(plain: Explanation, shares: SharesFigures, voice: Formatter) -> str:
    """Say whether the project was funded, and the main reason."""
    facts = _build_message_params(plain, shares, voice)
    if plain.funded:
        free = plain.outcome == "bought" and not plain.cost
        return voice.say(BOUGHT_FREE if free else FUNDED[plain.outcome], **facts)
    if plain.outcome == "excluded":
        return voice.say(EXCLUDED if shares.taken else EXCLUDED_LATE, **facts)
    if shares.course == "never" and not shares.start.share:
        return voice.say(NOTHING, **facts)
    if shares.course == "never" and not shares.supporters:
        return voice.say(NOBODY_CHOSE, **facts)
    return voice.say(COURSE[shares.course], **facts)


def build_detail_sentences(
    plain: Explanation, shares: SharesFigures, voice: Formatter, winners: Mapping[int, Explanation]
) -> list[str]:
    """Return the follow-up sentences: where the supporters' money went, how close the project came, and the
    completion.

    `winners` maps purchase numbers to the bought projects' explanations, as far as known.
    """
    facts = _build_message_params(plain, shares, voice)
    sentences = []
    if plain.outcome in LATER and shares.course in BACKGROUND and shares.supporters and shares.start.share:
        sentences.append(voice.say(BACKGROUND[shares.course], **facts))
    if shares.effective is not None and plain.cost:
        sentences.append(voice.say(EFFECTIVE, own=votes(shares.effective)))
    if shares.course == "spent" and shares.spent:
        parts = [
            voice.say(PART, name=voice.name(part.project), amount=voice.money(part.amount))
            for part in shares.spent
        ]
        sentences.append(voice.say(WENT, parts=voice.row(parts)))
    rival = winners.get(len(shares.own))
    if shares.course == "spent" and shares.own and rival and rival.shares and rival.shares.effective:
        rival_votes = votes(rival.shares.effective)
        comparison = {"round": str(len(shares.own)), "own": votes(shares.own[-1]), "theirs": rival_votes}
        sentences.append(voice.say(RIVAL, winner=voice.name(rival.project), **comparison))
    if plain.outcome == "too_dear":
        sentences.append(voice.say(NOT_COMPLETED, **facts))
    if shares.start.raises is not None:
        sentences.append(voice.say(RAISED, **facts))
    return sentences


def votes(value: Number) -> str:
    """Format an effective vote count with at most two decimals."""
    return decimal(value, 2)


def _build_message_params(
    explanation: Explanation, shares: SharesFigures, formatter: Formatter
) -> dict[str, str]:
    amounts = {
        "cost": explanation.cost,
        "remaining": explanation.remaining,
        "shortfall": explanation.shortfall,
        "over_by": explanation.over_by,
        "price": shares.price,
        "left": shares.left,
        "base": shares.start.base,
        "step": shares.start.step,
    }
    counts = {
        "supporters": shares.supporters,
        "needed": shares.needed,
        "round": shares.round,
        "taken": shares.taken,
        "raises": shares.start.raises,
        "payers": (shares.full or 0) + (shares.part or 0),
    }
    return {
        "name": explanation.name,
        "money": formatter.share(shares.money),
        "share": formatter.share(shares.start.share),
        "group": explanation.group or "",
        "excluded_by": formatter.name(explanation.excluded_by or ""),
        **{key: formatter.money(value) for key, value in amounts.items() if value is not None},
        **{key: grouped(value) for key, value in counts.items() if value is not None},
    }
