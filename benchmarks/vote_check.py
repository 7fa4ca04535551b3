"""What the vote check costs honest winners, and which thefts pass it: a seeded simulation of the product's own rules.

    .venv/bin/python benchmarks/vote_check.py [FOLDER]

FOLDER holds Pabulib files; without it, only the generated votes of 30 are played. The method and the figures are in
docs/decisions/vote-check.md.
"""

from __future__ import annotations

import sys
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cached_property, partial
from pathlib import Path
from random import Random

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.voting.counting import (
    Ballot,
    Project,
    RoundData,
    Rule,
    Ties,
    calls,
    count,
    distinct,
    doubt,
)
from micro_projects.voting.counting.explanations.score_bounds import BallotLimits
from micro_projects.voting.counting.file_count import count_file
from micro_projects.voting.counting.margin import Contest
from micro_projects.voting.counting.winner_margins import find_margins
from micro_projects.voting.freezing.terms import compute_threshold

COUNTING_RULES = ("greedy_threshold", "mes_add1+greedy")
CHECKS = ("2.0.0", "plain", "product")
"""``plain`` counts the unreached voters only if they alone are over half, and takes the lower bound of their share."""
SMALL_VOTES = 40
TIES = Ties("lot", reported=False)


class Vote:
    """A counted vote, with what each check needs to know about it."""

    def __init__(self, data: RoundData, rule_name: str, ballots: Sequence[Ballot]) -> None:
        self.ballots = ballots
        self.data = replace(data, ballots=distinct(ballots))
        self.least = partial(
            compute_threshold, rule_name, Ruleset().min_score_floor, Ruleset().min_score_share
        )
        # Coarse raises keep Equal Shares' recounts within minutes.
        self.rule = Rule(rule_name, self.least(len(ballots)), step=max(1, data.budget // len(ballots) // 10))
        counted = count(self.data, self.rule, TIES)
        self.winners = frozenset(counted.winners)
        losers = [project.id for project in data.projects if project.cost <= data.budget]
        losers = [code for code in losers if code not in self.winners]
        self.best_loser = max(losers, key=counted.scores.__getitem__, default=None)
        self.contest = Contest(self.data, self.rule, TIES, BallotLimits(3), self.winners, self.least)

    @cached_property
    def proven_margin(self) -> int:
        return self.contest.prove_margin()

    @cached_property
    def margins(self) -> dict[str, int]:
        return find_margins(self.contest, len(self.ballots))

    def add_stolen(self, letters: int) -> Vote:
        """Return the vote with this many more ballots, for the best loser alone."""
        assert self.best_loser
        most_points = max(sum(ballot.points) for ballot in self.ballots)
        stolen = Ballot((self.best_loser,), (most_points,) if most_points else ())
        return Vote(self.data, self.rule.name, [*self.ballots, *[stolen] * letters])

    def add_just_enough(self) -> Vote:
        """Return the vote with about the fewest stolen letters that elect the best loser."""
        letters = 1
        while self.best_loser not in (vote := self.add_stolen(letters)).winners and letters < len(
            self.ballots
        ):
            letters += 1 + letters // 4
        return vote

    def check(self, answers: Sequence[str]) -> dict[str, frozenset[str]]:
        """Return the winners that each check adopts, given the answers of the drawn voters in order."""
        population = len(self.ballots)
        asked = 0
        while asked < (
            needed := calls.count_calls(population, self.proven_margin, asked - answers[:asked].count("yes"))
        ):
            asked = needed
        upheld, unreached = (answers[:asked].count(answer) for answer in ("no", "unreached"))
        is_void = calls.judge(population, self.proven_margin, asked, upheld, 0) == "repeat"
        plain = doubt.project(population, asked, upheld + (unreached if 2 * unreached > asked else 0))
        return {
            "2.0.0": frozenset() if is_void else self.winners,
            "plain": self.list_safe(plain),
            "product": self.list_safe(doubt.compute_doubt(population, asked, upheld, unreached)),
        }

    def list_safe(self, ballots_in_doubt: int) -> frozenset[str]:
        return self.winners.difference(doubt.list_doubted(self.margins, ballots_in_doubt))


def iter_scenarios(honest: Vote) -> Iterator[tuple[str, Vote, list[str]]]:
    """Yield each scenario's name, its vote, and what each voter does. A third of those who would answer are away."""
    truthful = ["yes"] * len(honest.ballots)
    yield "Everybody is honest", honest, truthful
    yield "One false denial", honest, truthful
    if honest.best_loser is None:
        return
    for name, answer in (("The losing side lies", "no"), ("The losing side is silent", "unreached")):
        yield (
            name,
            honest,
            [answer if honest.best_loser in each.projects else "yes" for each in honest.ballots],
        )
    narrow = honest.add_just_enough()
    gross = honest.add_stolen(2 * len(truthful))
    for name, vote, answer in (
        ("Just enough letters are stolen", narrow, "no"),
        ("The same, from unreachable owners", narrow, "unreached"),
        ("Two ballots in three are stolen", gross, "no"),
        ("Those, from unreachable owners", gross, "unreached"),
    ):
        yield name, vote, truthful + [answer] * (len(vote.ballots) - len(truthful))


def make_small_vote(random: Random) -> RoundData:
    """Return 30 ballots of one to three choices among six projects, of which the budget buys about half."""
    projects = tuple(Project(code, random.randint(20, 100) * 1000) for code in "abcdef")
    appeal = [random.expovariate(1) for _ in projects]
    ballots = (
        Ballot(tuple(sorted(set(random.choices("abcdef", appeal, k=random.randint(1, 3))))))
        for _ in range(30)
    )
    return RoundData(projects, distinct(ballots), sum(project.cost for project in projects) // 2)


def simulate(votes: Sequence[Vote], draws: int) -> dict[str, Counter[str]]:
    random = Random(125)
    totals: dict[str, Counter[str]] = defaultdict(Counter)
    for honest in votes:
        for name, vote, conduct in iter_scenarios(honest):
            true_winners = vote.winners & honest.winners
            false_winners = vote.winners - honest.winners
            for _ in range(draws):
                drawn = random.sample(conduct, calls.MOST_CALLS)
                answers = ["unreached" if random.randrange(3) == 0 else answer for answer in drawn]
                if name == "One false denial":
                    answers[0] = "no"
                totals[name].update(true=len(true_winners), false=len(false_winners))
                for check, adopted in vote.check(answers).items():
                    totals[name][f"true {check}"] += len(true_winners - adopted)
                    totals[name][f"false {check}"] += len(false_winners & adopted)
    return totals


def format_shares(totals: Counter[str], kind: str) -> str:
    if not totals[kind]:
        return "–"
    return " / ".join(f"{100 * totals[f'{kind} {check}'] / totals[kind]:.0f}" for check in CHECKS)


def report(votes: Sequence[Vote], draws: int) -> None:
    print("| Scenario | True winners put in doubt | False winners funded |\n|---|--:|--:|")
    for name, totals in simulate(votes, draws).items():
        print(f"| {name} | {format_shares(totals, 'true')} | {format_shares(totals, 'false')} |")
    winners = sum(len(vote.winners) for vote in votes)
    recounted = winners - sum(len(vote.list_safe(1)) for vote in votes)
    unproven = winners - sum(len(vote.contest.list_safe_winners(1)) for vote in votes)
    print(
        f"\nOf {winners} winners, one ballot unseats {recounted}; {unproven} cannot be proven safe from it."
    )


def main(files: Sequence[Path]) -> None:
    random = Random(30)
    published = [count_file(path.read_bytes(), "greedy", "cost").count.data for path in files]
    small = [make_small_vote(random) for _ in range(SMALL_VOTES)]
    for title, votes, draws in (("Votes of 30", small, 20), ("Pabulib", published, 200)):
        for rule_name in COUNTING_RULES if votes else ():
            print(f"\n{title}, {rule_name}: per cent under {' / '.join(CHECKS)}")
            report(
                [Vote(data, rule_name, list(Counter(dict(data.ballots)).elements())) for data in votes], draws
            )


if __name__ == "__main__":
    main([path for folder in sys.argv[1:] for path in sorted(Path(folder).glob("*.pb"))])
