"""Sentences comparing the counting rules: an overall headline, then each rule against the first."""

from __future__ import annotations

from collections.abc import Sequence

from micro_projects.kernel.refusal import N_
from micro_projects.voting.counting.comparing import (
    Difference,
    Outcome,
    difference,
    find_always_funded,
    list_sometimes_funded,
)
from micro_projects.voting.counting.messages.formatter import Formatter
from micro_projects.voting.counting.rule_types import Rule

NAMES = {
    "greedy": N_("按得票排序，余额不足则跳过"),
    "greedy_no_skip": N_("按得票排序，余额不足即停止"),
    "greedy_threshold": N_("按得票排序，至少 %(least)s"),
    "mes": N_("均等份额"),
    "mes_add1": N_("均等份额，逐步提高"),
    "mes+greedy": N_("均等份额，余款按得票分配"),
    "mes_add1+greedy": N_("均等份额，逐步提高，余款按得票分配"),
}
STOPS_AT_LEAST = N_("按得票排序，余额不足即停止，至少 %(least)s")
IN_POINTS = {
    NAMES["greedy"]: N_("按得分排序，余额不足则跳过"),
    NAMES["greedy_no_skip"]: N_("按得分排序，余额不足即停止"),
    NAMES["greedy_threshold"]: N_("按得分排序，至少 %(least)s"),
    NAMES["mes+greedy"]: N_("均等份额，余款按得分分配"),
    NAMES["mes_add1+greedy"]: N_("均等份额，逐步提高，余款按得分分配"),
    STOPS_AT_LEAST: N_("按得分排序，余额不足即停止，至少 %(least)s"),
}
"""Rule names to use instead for ranked and points ballots."""
SAME = N_("同一批选票按 %(rules)s 种规则计票，入选项目完全相同。")
DIFFER = N_("同一批选票按 %(rules)s 种规则计票，得出 %(results)s 种结果。%(some)s是否入选取决于所用规则。")
ALWAYS = N_("%(count)s 个项目在所有规则下均入选。")
NEVER = N_("不存在按所有规则均能入选的项目。")
MANY = N_("%(some)s等 %(count)s 个项目")
SHOWN = 3
"""Maximum number of projects named in a sentence."""
LIKE = N_("入选项目与“%(rule)s”相同。")
MORE = N_("与“%(base)s”相比，入选项目增加了%(more)s。")
FEWER = N_("与“%(base)s”相比，入选项目减少了%(fewer)s。")
BOTH = N_("与“%(base)s”相比，入选项目增加了%(more)s，减少了%(fewer)s。")
WHY = {
    "too_dear": N_("轮到“%(name)s”时余额为 %(remaining)s，不足以支付其费用 %(cost)s。"),
    "after_stop": N_("余额不足以支付排名靠前的“%(by)s”，分配到此停止，未轮到“%(name)s”。"),
    "below_threshold": N_("“%(name)s”获得%(score)s，未达到%(needed)s的最低要求。"),
    "excluded": N_("“%(name)s”与已入选的“%(by)s”同属一组，每组最多入选一个。"),
    "poor": N_("“%(name)s”支持者的份额合计仅 %(behind)s，不足以支付其费用 %(cost)s。"),
    "spent": N_("“%(name)s”支持者的份额合计 %(behind)s，用于其他项目后，已不足以支付其费用 %(cost)s。"),
}


def rule_name(rule: Rule, form: str, voice: Formatter) -> str:
    threshold = "" if rule.min_score is None else voice.figure(rule.min_score, form)
    msgid = STOPS_AT_LEAST if rule.name == "greedy_no_skip" and threshold else NAMES[rule.name]
    return voice.say(msgid if form == "approval" else IN_POINTS.get(msgid, msgid), least=threshold)


def headline(outcomes: Sequence[Outcome], voice: Formatter) -> str:
    """Return one or two sentences summarising how the rules' winners differ."""
    sometimes_funded = list_sometimes_funded(outcomes)
    always_funded = find_always_funded(outcomes)
    rules = str(len(outcomes))
    if not sometimes_funded:
        return voice.say(SAME, rules=rules)
    results = str(len({outcome.like for outcome in outcomes}))
    sentence = voice.say(
        DIFFER, rules=rules, results=results, some=_format_project_list(sometimes_funded, voice)
    )
    return voice.text(
        [sentence, voice.say(ALWAYS, count=str(len(always_funded))) if always_funded else voice.say(NEVER)]
    )


def _format_project_list(projects: Sequence[str], formatter: Formatter) -> str:
    """Format a list of project names, shortening it to `SHOWN` names and a count if it is longer."""
    if len(projects) <= SHOWN:
        return formatter.list(projects)
    return formatter.say(MANY, some=formatter.list(projects[:SHOWN]), count=str(len(projects)))


def describe_difference(outcomes: Sequence[Outcome], at: int, voice: Formatter) -> str:
    """Say how and why the winners of the rule at index `at` differ from the first rule's."""
    outcome = outcomes[at]
    if at == 0:
        return ""
    if outcome.like != at:
        same_outcome = outcomes[outcome.like]
        return voice.say(LIKE, rule=rule_name(same_outcome.rule, outcome.counted.data.form, voice))
    diff = difference(outcomes[0], outcome)
    base = rule_name(outcomes[0].rule, outcome.counted.data.form, voice)
    if not diff.fewer:
        return voice.say(MORE, base=base, more=_format_project_list(diff.more, voice))
    lost = _format_project_list(diff.fewer, voice)
    if not diff.more:
        sentence = voice.say(FEWER, base=base, fewer=lost)
    else:
        sentence = voice.say(BOTH, base=base, more=_format_project_list(diff.more, voice), fewer=lost)
    return voice.text([sentence, _explain_lost_project(outcome, diff, voice)])


def _explain_lost_project(outcome: Outcome, diff: Difference, formatter: Formatter) -> str:
    """Return the sentence explaining why this rule does not fund the highest-scoring project that it loses."""
    step = diff.turn
    form = outcome.counted.data.form
    assert step is not None
    cost = next(project.cost for project in outcome.counted.data.projects if project.id == step.project)
    case: str = step.outcome
    if case == "unaffordable":
        case = "poor" if diff.behind is not None and diff.behind < cost else "spent"
    return formatter.say(
        WHY[case],
        name=formatter.name(step.project),
        cost=formatter.money(cost),
        remaining=formatter.money(step.remaining),
        by=formatter.name(step.by),
        score=formatter.figure(outcome.counted.scores[step.project], form),
        needed="" if diff.needed is None else formatter.figure(diff.needed, form),
        behind="" if diff.behind is None else formatter.money(diff.behind),
    )
