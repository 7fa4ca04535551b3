"""Sentences explaining a project's Equal Shares result: what its supporters had and how they spent it."""

from __future__ import annotations

from collections.abc import Mapping

from micro_projects.kernel.refusal import N_
from micro_projects.voting.counting.explanations.explanation_data import Explanation, SharesFigures
from micro_projects.voting.counting.figures import decimal, grouped
from micro_projects.voting.counting.messages.formatter import Formatter
from micro_projects.voting.counting.round_data import Number

BOUGHT = N_(
    "“%(name)s”入选：第 %(round)s 轮由选它的人一起买下；需要 %(cost)s，%(payers)s 人出钱，每人最多出 %(price)s。"
)
BOUGHT_FREE = N_("“%(name)s”入选：第 %(round)s 轮入选；它不需要花钱。")
BOUGHT_OVER = N_(
    "“%(name)s”入选：第 %(round)s 轮由选它的人一起买下；需要 %(cost)s，%(payers)s 人出钱，每人最多出 %(price)s；"
    "超出预算的 %(over_by)s 由预备金支付，它是最后一个入选的项目。"
)
NEVER = N_(
    "“%(name)s”没有入选：选它的 %(supporters)s 人一开始每人有 %(share)s，一共 %(money)s，"
    "不够它需要的 %(cost)s；至少要有 %(needed)s 人选它才够。"
)
NOTHING = N_("“%(name)s”没有入选：没有钱可以分给投票的人，它需要 %(cost)s。")
NOBODY_CHOSE = N_("“%(name)s”没有入选：没有人选它；它需要 %(cost)s，至少要有 %(needed)s 人选它才够。")
SPENT = N_(
    "“%(name)s”没有入选：选它的 %(supporters)s 人一开始共有 %(money)s，本来够它需要的 %(cost)s；"
    "但他们的钱先花在了别的项目上，第 %(round)s 轮以后只剩 %(left)s，不够了。"
)
EXCLUDED = N_(
    "“%(name)s”没有入选：它和“%(excluded_by)s”同属“%(group)s”一组，一组最多选一个，"
    "后者在第 %(taken)s 轮已经入选。"
)
EXCLUDED_LATE = N_(
    "“%(name)s”没有入选：它和“%(excluded_by)s”同属“%(group)s”一组，一组最多选一个；"
    "后者在接着选的时候排在前面，已经入选。"
)
COMPLETED = N_(
    "“%(name)s”入选：选它的人凑不够 %(cost)s，但分完以后还有余款，按得分从高到低接着选，"
    "轮到它时还剩 %(remaining)s，够用。"
)
COMPLETED_OVER = N_(
    "“%(name)s”入选：选它的人凑不够 %(cost)s，但分完以后还有余款，按得分从高到低接着选，"
    "轮到它时还剩 %(remaining)s，超出的 %(over_by)s 由预备金支付，它是最后一个入选的项目。"
)
HAD = N_(
    "选它的 %(supporters)s 人一开始每人有 %(share)s，一共 %(money)s；第 %(round)s 轮以后还剩 %(left)s，不够 %(cost)s。"
)
HAD_NEVER = N_(
    "选它的 %(supporters)s 人一开始每人有 %(share)s，一共 %(money)s，不够 %(cost)s；至少要有 %(needed)s 人选它才够。"
)
WENT = N_("他们的钱花在了：%(parts)s。")
PART = N_("“%(name)s” %(amount)s")
EFFECTIVE = N_("它的有效票是 %(own)s，在那一轮最高。")
RIVAL = N_("第 %(round)s 轮是它最后一次够钱，当时它的有效票是 %(own)s，入选的“%(winner)s”是 %(theirs)s。")
NOT_COMPLETED = N_(
    "分完以后的余款按得分从高到低接着选，轮到它时只剩 %(remaining)s，差 %(shortfall)s，也放不下。"
)
RAISED = N_("每人的份额从 %(base)s 起，每次加 %(step)s，加了 %(raises)s 次，到 %(share)s。")
SEARCHED = N_("这里的数是按本规则重新计票逐步找到的：达到这个数就入选，差一步就不入选。")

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
    """Return the opening sentence of an Equal Shares explanation: whether the project was funded and the main
    reason.
    """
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
    """Return the formatted names, amounts and counts that fill the sentences explaining a project's Equal Shares
    result.
    """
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
