"""The registry of counting rules, and `count`, which applies one to a round.

A rule is a function `ScoredRound` → `Allocation`. To add one, write its module and register it in `RULES` and in
explanations/explain.py.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from types import MappingProxyType

from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.voting.counting import greedy
from micro_projects.voting.counting.equal_shares import method as equal_share_method
from micro_projects.voting.counting.round_data import Number, RoundData
from micro_projects.voting.counting.rule_types import Allocation, Rule, ScoredRound
from micro_projects.voting.counting.scores import scores, votes
from micro_projects.voting.counting.ties import Tie, Ties

UNKNOWN_RULE = Refusal(
    "unknown_rule",
    N_("计票规则“%(rule)s”不存在。"),
    N_("可用的规则有：%(known)s。"),
    422,
)
NO_THRESHOLD = Refusal(
    "no_threshold",
    N_("规则 greedy_threshold 须设置最低得分，当前未设置。"),
    N_("请填写最低得分，或改用规则 greedy。"),
)
UNKNOWN_IN_GROUP = Refusal(
    "unknown_in_group",
    N_("互斥组“%(group)s”中的“%(project)s”未列入选票。"),
    N_("请核对互斥组的项目编号。"),
    422,
)

Method = Callable[[ScoredRound], Allocation]

RULES: Mapping[str, Method] = MappingProxyType(
    {
        "greedy": partial(greedy.allocate, no_skip=False, threshold=False),
        "greedy_no_skip": partial(greedy.allocate, no_skip=True, threshold=True),
        "greedy_threshold": partial(greedy.allocate, no_skip=False, threshold=True),
        "mes": partial(equal_share_method.allocate, rising=False, completed=False),
        "mes_add1": partial(equal_share_method.allocate, rising=True, completed=False),
        "mes+greedy": partial(equal_share_method.allocate, rising=False, completed=True),
        "mes_add1+greedy": partial(equal_share_method.allocate, rising=True, completed=True),
    }
)


@dataclass(frozen=True, slots=True)
class Count:
    """A counted round: the scored input and the rule's allocation.

    While `needs_lot` is non-empty the winners are provisional: hold the public random draw over the ballot's
    projects and count again with `Ties("lot", order)`.
    """

    standing: ScoredRound
    allocation: Allocation

    @property
    def data(self) -> RoundData:
        return self.standing.data

    @property
    def rule(self) -> Rule:
        return self.standing.rule

    @property
    def votes(self) -> Mapping[str, int]:
        """The number of ballots that name each project."""
        return self.standing.votes

    @property
    def scores(self) -> Mapping[str, Number]:
        """The score by which each project was ranked."""
        return self.standing.scores

    @property
    def order(self) -> tuple[str, ...]:
        """All project ids in rank order after tie-breaking; withdrawn projects last."""
        return tuple(turn.project for turn in self.allocation.turns)

    @property
    def winners(self) -> tuple[str, ...]:
        """The ids of the funded projects, in funding order."""
        return self.allocation.winners

    @property
    def spent(self) -> Number:
        return self.allocation.spent

    @property
    def ties(self) -> tuple[Tie, ...]:
        """The ties whose order affected which projects are funded."""
        return self.allocation.ties

    @property
    def needs_lot(self) -> tuple[Tie, ...]:
        """The ties that still need a public random draw."""
        return tuple(tie for tie in self.ties if tie.undrawn)


def count(data: RoundData, rule: Rule, ties: Ties) -> Count:
    """Count `data` under `rule`, breaking ties by `ties`. The result is exact and independent of ballot order.

    Raises `Refused` for an unknown rule, a missing threshold, or an exclusive group naming an unknown project.
    """
    require(rule.name in RULES, UNKNOWN_RULE, rule=rule.name, known=", ".join(RULES))
    require(rule.name != "greedy_threshold" or rule.min_score is not None, NO_THRESHOLD)
    indexes = {project.id: index for index, project in enumerate(data.projects)}
    for group, members in rule.exclusive.items():
        for project in sorted(members):
            require(project in indexes, UNKNOWN_IN_GROUP, group=group, project=project)
    vote_counts = votes(data)
    project_scores = dict(vote_counts) if data.form == "approval" else scores(data)
    scored_round = ScoredRound(data, rule, ties, votes=vote_counts, scores=project_scores, places=indexes)
    return Count(scored_round, RULES[rule.name](scored_round))
