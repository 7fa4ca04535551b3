"""Describe in words how a round was counted: the rule, tie-breaking, key figures and the data's hash."""

from __future__ import annotations

from dataclasses import dataclass
from fractions import Fraction

from micro_projects.kernel.refusal import N_
from micro_projects.voting.counting.explanations.explanation_data import VoterBudget, start_of
from micro_projects.voting.counting.figures import decimal, grouped
from micro_projects.voting.counting.messages.formatter import Formatter
from micro_projects.voting.counting.round_data import Form, Number
from micro_projects.voting.counting.rules import Count
from micro_projects.voting.counting.ties import TieRule

_SHARES = N_(
    "均等份额法：预算平均分给每张选票。项目费用从支持者的份额中均摊，份额不足者以余额为限。"
    "每轮选出费用分担面最广（有效票最高）的项目，直至其余项目的支持者份额均不足以支付费用。"
)
_RAISED = N_(
    "均等份额法，份额逐步提高：预算平均分给每张选票。项目费用从支持者的份额中均摊，份额不足者以余额为限。"
    "每轮选出费用分担面最广（有效票最高）的项目，直至其余项目的支持者份额均不足以支付费用。"
    "随后逐步提高每人的份额并重新计算，以超出预算前的最后一次结果为准。即使余款不足以支付其他项目，"
    "也不提前停止计算。"
)
_REST = N_("余款按得分从高到低继续分配，跳过费用超出余款的项目。")
RULE: dict[str, tuple[str, ...]] = {
    "greedy": (N_("按得分从高到低依次入选，跳过费用超出剩余预算的项目。"),),
    "greedy_no_skip": (N_("按得分从高到低依次入选，遇到费用超出剩余预算的项目即停止。"),),
    "greedy_threshold": (N_("达到最低得分的项目，按得分从高到低依次入选，跳过费用超出剩余预算的项目。"),),
    "mes": (_SHARES,),
    "mes+greedy": (_SHARES, _REST),
    "mes_add1": (_RAISED,),
    "mes_add1+greedy": (_RAISED, _REST),
}
"""The message ids describing each rule in `rules.RULES`."""
TIE_RULE = {
    "file": N_("按文件里的次序"),
    "cost": N_("费用低的在前，再比票数和编号"),
    "id": N_("按编号的次序"),
    "lot": N_("费用低的在前，费用也相同的公开抽签"),
}
HOW = N_("%(meaning)s并列时%(tie_rule)s。预算 %(budget)s，有效选票 %(ballots)s 张。")
LEAST = N_("最低得分 %(least)s。")
SHARE = N_("每张选票的初始份额为 %(share)s。")
RAISED = N_("每张选票的份额从 %(base)s 起，每次提高 %(step)s，共提高 %(raises)s 次，最终为 %(share)s。")
DEARER = N_("如再提高一次，入选项目的总费用将达 %(dearer)s，超出预算。")
OVERSHOOT = N_("最后一个入选的项目可以超出余款，最多超出预算的 %(share)s%%，由预备金支付。")
DATA = N_("数据校验值（SHA-256）：%(digest)s。")


@dataclass(frozen=True, slots=True)
class Method:
    """The rule and parameters of a count. `start` is the per-voter budget, under Equal Shares only."""

    rule: str
    tie_rule: TieRule
    form: Form
    budget: Number
    ballots: int
    least: Number | None = None
    overshoot: Fraction = Fraction(0)
    start: VoterBudget | None = None


def method(counted: Count) -> Method:
    trace = counted.allocation.trace
    return Method(
        rule=counted.rule.name,
        tie_rule=counted.standing.ties.rule,
        form=counted.data.form,
        budget=counted.data.budget,
        ballots=counted.data.cast,
        least=counted.allocation.threshold,
        overshoot=counted.rule.overshoot,
        start=None if trace is None else start_of(trace),
    )


def describe_method(counted: Count | Method, voice: Formatter, digest: str = "") -> str:
    """Return a paragraph describing the counting rule, tie-breaking, budget and, if given, the data's `digest`."""
    terms = method(counted) if isinstance(counted, Count) else counted
    text = voice.say(
        HOW,
        meaning="".join(voice.translate(msgid) for msgid in RULE[terms.rule]),
        tie_rule=voice.translate(TIE_RULE[terms.tie_rule]),
        budget=voice.money(terms.budget),
        ballots=grouped(terms.ballots),
    )
    if terms.least is not None:
        text += voice.say(LEAST, least=voice.figure(terms.least, terms.form))
    if terms.overshoot:
        text += voice.say(OVERSHOOT, share=decimal(terms.overshoot * 100, 2))
    if terms.start is not None:
        text += _describe_voter_budget(terms.start, voice)
    return text + (voice.say(DATA, digest=digest) if digest else "")


def _describe_voter_budget(start: VoterBudget, formatter: Formatter) -> str:
    """Describe the per-voter budget and, under Add1, how it was raised."""
    facts = {"share": formatter.share(start.share)}
    if start.raises is None or start.base is None or start.step is None:
        return formatter.say(SHARE, **facts)
    facts |= {"base": formatter.money(start.base), "step": formatter.money(start.step)}
    text = formatter.say(RAISED, raises=grouped(start.raises), **facts)
    return text + (
        "" if start.dearer is None else formatter.say(DEARER, dearer=formatter.money(start.dearer))
    )
