"""Turn explanations into sentences for residents, most important first.

Messages are Chinese ids with named placeholders. The caller injects `translate`, so this package needs no
translation library.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from types import MappingProxyType

from micro_projects.kernel.refusal import N_
from micro_projects.voting.counting.explanations.explanation_data import Explanation
from micro_projects.voting.counting.messages import shares
from micro_projects.voting.counting.messages.formatter import Formatter, Translate
from micro_projects.voting.counting.messages.method import RULE, TIE_RULE, Method, describe_method, method
from micro_projects.voting.counting.ties import Tie

__all__ = [
    "RULE",
    "TIE_RULE",
    "Formatter",
    "Method",
    "Translate",
    "describe_method",
    "describe_projects",
    "method",
    "sentences",
    "tie_sentence",
]

OUTCOME = {
    "funded": N_(
        "“%(name)s”入选：得 %(score)s，排第 %(rank)s 位；费用 %(cost)s，轮到该项目时余额为 %(remaining)s，"
        "足以支付。"
    ),
    "funded_over": N_(
        "“%(name)s”入选：得 %(score)s，排第 %(rank)s 位；费用 %(cost)s，轮到该项目时余额为 %(remaining)s，"
        "超出的 %(over_by)s 由预备金支付。该项目为最后一个入选项目。"
    ),
    "too_dear": N_(
        "“%(name)s”未入选：得 %(score)s，排第 %(rank)s 位；费用 %(cost)s，轮到该项目时仅剩 %(remaining)s，"
        "尚差 %(shortfall)s。"
    ),
    "after_stop": N_(
        "“%(name)s”未入选：得 %(score)s，排第 %(rank)s 位；余额不足以支付排名靠前的“%(blocked_by)s”，"
        "分配按规则到此停止。"
    ),
    "excluded": N_(
        "“%(name)s”未入选：得 %(score)s，排第 %(rank)s 位；该项目与“%(excluded_by)s”同属“%(group)s”组，"
        "每组最多入选一个，后者排名靠前，已入选。"
    ),
    "below_threshold": N_(
        "“%(name)s”未入选：得 %(score)s，最低要求为 %(threshold)s，尚差 %(missed_by)s；排第 %(rank)s 位，"
        "费用 %(cost)s。"
    ),
    "withdrawn": N_("“%(name)s”未入选：投票后已撤回，不参加资金分配；得 %(score)s。"),
}
TIED = N_("该项目与%(others)s并列，排序规则为：%(tie_rule)s。先后顺序不影响入选结果。")
TIE_DECIDED = N_("该项目与%(others)s并列，排序规则为：%(tie_rule)s。先后顺序影响入选结果。")
TIE_OPEN = N_("该项目与%(others)s并列，须公开抽签确定先后。目前尚未抽签，以上为暂定结果。")
SOME_DECIDED = N_("该项目与%(others)s中的一个或几个并列，排序规则为：%(tie_rule)s。先后顺序影响入选结果。")
SOME_OPEN = N_("该项目与%(others)s中的一个或几个并列，须公开抽签确定先后。目前尚未抽签，以上为暂定结果。")
"""Used under Equal Shares, where one report may cover a chain of several ties."""
ABOVE = N_("排名在前的入选项目：%(projects)s。")
STILL = N_("其他条件不变时，该项目费用不超过 %(highest)s 均可入选。")
OTHERWISE = {
    (True, True): N_("其他条件不变时，如%(more)s，该项目即可入选；费用不高于 %(highest)s，也可入选。"),
    (True, False): N_("其他条件不变时，如%(more)s，该项目即可入选；仅降低费用无法入选。"),
    (False, True): N_(
        "其他条件不变时，如费用不高于 %(highest)s，该项目即可入选；如费用不变，"
        "即使获得全部投票人支持也无法入选。"
    ),
    (False, False): N_("其他条件不变时，即使获得全部投票人支持，该项目也无法入选；仅降低费用同样无法入选。"),
}
"""Counterfactual messages, keyed by (more votes would fund it, a lower cost would fund it)."""
BEYOND = {
    True: N_(
        "其他条件不变时，如费用不高于 %(highest)s，该项目即可入选；目前费用超过预算总额，"
        "无论得票多少均无法入选。"
    ),
    False: N_("项目费用超过预算总额（%(budget)s），无论得票多少均无法入选。"),
}
"""Messages for a project that costs more than the whole budget, keyed by whether a lower cost would fund it."""
AS_FOUND = {
    STILL: N_("其他条件不变时，该项目费用为 %(highest)s 即可入选。"),
    OTHERWISE[True, True]: N_("其他条件不变时，如%(more)s，该项目即可入选；费用降至 %(highest)s，也可入选。"),
    OTHERWISE[True, False]: N_("其他条件不变时，如%(more)s，该项目即可入选；按更低费用试算，均未能入选。"),
    OTHERWISE[False, True]: N_(
        "其他条件不变时，如费用降至 %(highest)s，该项目即可入选；如费用不变，"
        "即使获得全部投票人支持也无法入选。"
    ),
    OTHERWISE[False, False]: N_(
        "其他条件不变时，即使获得全部投票人支持，该项目也无法入选；按更低费用试算，均未能入选。"
    ),
    BEYOND[True]: N_(
        "其他条件不变时，如费用降至 %(highest)s，该项目即可入选；目前费用超过预算总额，"
        "无论得票多少均无法入选。"
    ),
}
"""Weaker wordings for a cost found by search: a lower cost may not be funded, and a funded one may have been
missed.
"""
TIE_REPORT = N_(
    "%(order)s 得分相同（%(score)s）：按此顺序，入选项目为 %(funded)s；如改为 %(other_order)s，"
    "入选项目为 %(other)s。"
)
TIE_ALIKE = N_(
    "%(order)s 并列：按此顺序，入选项目为 %(funded)s；如改为 %(other_order)s，入选项目为 %(other)s。"
)
TIES_AMONG = N_(
    "%(order)s 之间有一处或几处并列：按此顺序，入选项目为 %(funded)s；如改为 %(other_order)s，"
    "入选项目为 %(other)s。"
)
Winners = Mapping[int, Explanation]
"""Under Equal Shares, purchase number → the bought project's explanation."""


def describe_projects(explanations: Iterable[Explanation], voice: Formatter) -> dict[str, list[str]]:
    all_explanations = list(explanations)
    winners = index_by_purchase(all_explanations)
    return {explanation.project: sentences(explanation, voice, winners) for explanation in all_explanations}


def index_by_purchase(explanations: Iterable[Explanation]) -> dict[int, Explanation]:
    """Map each Equal Shares purchase number (from 1) to the bought project's explanation."""
    return {
        explanation.shares.round: explanation
        for explanation in explanations
        if explanation.shares and explanation.shares.course == "bought" and explanation.shares.round
    }


def sentences(plain: Explanation, voice: Formatter, winners: Winners = MappingProxyType({})) -> list[str]:
    """Return one project's explanation as sentences, most important first."""
    if plain.shares is None or plain.outcome == "withdrawn":
        opening = [voice.say(OUTCOME[plain.outcome], **_build_message_params(plain, voice))]
        details = _describe_higher_ranked(plain, voice)
    else:
        opening = [shares.build_opening_sentence(plain, plain.shares, voice)]
        details = shares.build_detail_sentences(plain, plain.shares, voice, winners)
    return [*opening, *_describe_tie(plain, voice), *details, *_describe_counterfactuals(plain, voice)]


def _build_message_params(explanation: Explanation, formatter: Formatter) -> dict[str, str]:
    amounts = {"cost": explanation.cost, "remaining": explanation.remaining}
    amounts |= {"shortfall": explanation.shortfall, "over_by": explanation.over_by}
    scores = {
        "score": explanation.score,
        "threshold": explanation.threshold,
        "missed_by": explanation.missed_by,
    }
    return {
        "name": explanation.name,
        "rank": str(explanation.rank),
        "group": explanation.group or "",
        "blocked_by": formatter.name(explanation.blocked_by or ""),
        "excluded_by": formatter.name(explanation.excluded_by or ""),
        **{key: formatter.money(value) for key, value in amounts.items() if value is not None},
        **{
            key: formatter.figure(value, explanation.form)
            for key, value in scores.items()
            if value is not None
        },
    }


def _describe_tie(explanation: Explanation, formatter: Formatter) -> list[str]:
    if not explanation.tied_with:
        return []
    msgid = TIE_OPEN if explanation.tie_open else TIE_DECIDED if explanation.tie_decided else TIED
    if explanation.shares and len(explanation.tied_with) > 1:
        msgid = SOME_OPEN if explanation.tie_open else SOME_DECIDED
    rule = formatter.translate(TIE_RULE[explanation.tie_rule])
    return [formatter.say(msgid, others=formatter.list(explanation.tied_with), tie_rule=rule)]


def _describe_higher_ranked(explanation: Explanation, formatter: Formatter) -> list[str]:
    if explanation.funded or not explanation.above:
        return []
    return [formatter.say(ABOVE, projects=formatter.list(explanation.above))]


def _describe_counterfactuals(explanation: Explanation, formatter: Formatter) -> list[str]:
    """Return the counterfactual sentences: the extra votes or the cost at which the project would be funded."""
    if explanation.outcome == "withdrawn":
        return []
    extra_votes = explanation.more_votes
    highest_cost = explanation.highest_cost
    facts = {
        "budget": formatter.money(explanation.budget),
        "more": "" if extra_votes is None else formatter.more(extra_votes, explanation.more_of),
        "highest": "" if highest_cost is None else formatter.money(highest_cost),
    }
    search_note = [formatter.say(shares.SEARCHED)] if explanation.searched else []
    has_highest_cost = highest_cost is not None

    def format_message(words: str) -> str:
        """Render a message with the explanation's figures, using its variant for figures found by search."""
        return formatter.say(AS_FOUND.get(words, words) if explanation.searched else words, **facts)

    if explanation.funded:
        return [format_message(STILL), *search_note] if has_highest_cost else []
    if explanation.beyond and extra_votes is None:
        return [format_message(BEYOND[has_highest_cost])]
    return [format_message(OTHERWISE[extra_votes is not None, has_highest_cost]), *search_note]


def tie_sentence(tie: Tie, form: str | None, voice: Formatter) -> str:
    """Describe both orders and the winners under each. If `form` is None, omit the score."""
    return voice.say(
        TIE_REPORT if form else TIES_AMONG if tie.order[2:] else TIE_ALIKE,
        order=voice.list(tie.order),
        score=voice.figure(tie.score, form or "points"),
        funded=voice.list(tie.funded),
        other_order=voice.list(tie.other_order),
        other=voice.list(tie.other_funded),
    )
