"""Explaining every project of a counted round, with both counterfactuals.

    .venv/bin/python benchmarks/explaining.py [ballots] [projects]        10,000 × 100 when not told
    .venv/bin/python benchmarks/explaining.py FILE.pb                     that round by `mes_add1`, beside its count

With `pabumeasures` on the path (see
peers/build_pabumeasures.py) it is asked for the same two figures of the same projects in the same run.
"""

from __future__ import annotations

import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path
from random import Random

from machine import Times, measure, progress, table
from micro_projects.voting.counting import (
    Ballot,
    Count,
    Project,
    RoundData,
    Rule,
    Ties,
    count,
    distinct,
    explain,
)
from micro_projects.voting.counting.pabulib.reading import read

RULES = ("greedy", "greedy_no_skip", "greedy_threshold", "mes", "mes+greedy", "mes_add1", "mes_add1+greedy")
RUNS = 3
SLOW = ("mes_add1", "mes_add1+greedy")
"""Counted again some times for every figure: measured once, on a smaller round, beside the count itself."""
SMALLER = (2_000, 30)


def random_round(ballots: int, projects: int) -> RoundData:
    """Up to ten approvals each, some projects much liked; a budget for about a fifth of what they cost."""
    chance = Random(1)
    lines = tuple(Project(str(n), chance.randint(1_000, 50_000)) for n in range(projects))
    liked = [chance.random() ** 2 + 0.02 for _ in lines]

    def ballot() -> Ballot:
        chosen: set[int] = set()
        many = chance.randint(1, min(10, projects))
        while len(chosen) < many:
            chosen.add(chance.choices(range(projects), liked)[0])
        return Ballot(tuple(sorted(str(n) for n in chosen)))

    budget = sum(int(line.cost) for line in lines) // 5
    return RoundData(lines, distinct(ballot() for _ in range(ballots)), budget)


def peer(counted: Count) -> Callable[[], object] | None:
    """The same figures of the same unfunded projects by `pabumeasures`, where it is built."""
    try:
        from pabumeasures import Measure, ProjectComparator, greedy_measure, mes_cost_measure
        from pabutools.election import ApprovalBallot, ApprovalProfile, Instance
        from pabutools.election import Project as Theirs
    except ImportError:
        return None
    lines = {line.id: Theirs(line.id, int(line.cost)) for line in counted.data.projects}
    instance = Instance(lines.values(), budget_limit=int(counted.data.budget))
    ballots = [
        ApprovalBallot([lines[p] for p in b.projects]) for b, n in counted.data.ballots for _ in range(n)
    ]
    profile = ApprovalProfile(ballots)
    ties = ProjectComparator.ByCostAscThenVotesDesc
    measure = {"greedy": greedy_measure, "mes": mes_cost_measure}[counted.rule.name]
    unfunded = [line for name, line in lines.items() if name not in counted.winners]

    def ask() -> object:
        both = (Measure.COST_REDUCTION, Measure.ADD_APPROVAL_OPTIMIST)
        return [measure(instance, profile, line, asked, ties) for line in unfunded for asked in both]

    return ask


def measure_add1(data: RoundData, name: str) -> tuple[Times, str]:
    """Explaining a round by raised starts, and how many times as long it takes as counting it."""
    rule = Rule(name)
    ties = Ties("cost")
    counting = measure(partial(count, data, rule, ties), runs=RUNS)
    took = measure(partial(explain, count(data, rule, ties)), runs=1, warm_up=0)
    return took, f"{took.median / counting.median:.0f} × the count ({counting})"


def main() -> None:
    """One line per rule."""
    if sys.argv[1:2] and sys.argv[1].endswith(".pb"):
        data = read(Path(sys.argv[1]).read_bytes()).data()
        print(f"{data.cast:,} ballots, {len(data.projects)} projects:", *measure_add1(data, "mes_add1"))
        return
    arguments = sys.argv[1:3] + ["10000", "100"][len(sys.argv[1:3]) :]
    ballots = int(arguments[0])
    projects = int(arguments[1])
    data = random_round(ballots, projects)
    smaller = random_round(*SMALLER)
    print(f"{ballots:,} ballots, {len(data.ballots):,} distinct, {projects} projects\n")
    rows = []
    for name in RULES:
        progress(f"explaining {name}")
        if name in SLOW:
            shown = f"{name}, {SMALLER[0]:,} × {SMALLER[1]}"
            rows.append([shown, *measure_add1(smaller, name)])
            continue
        counted = count(
            data, Rule(name, data.cast // 20 if name == "greedy_threshold" else None), Ties("cost")
        )
        times = measure(partial(explain, counted), runs=RUNS)
        asked = peer(counted) if name in ("greedy", "mes") else None
        theirs = measure(asked, runs=1, warm_up=0) if asked else ""
        rows.append([name, times, theirs])
    heads = [
        "rule",
        "every project explained",
        "beside: pabumeasures, the two figures alone; or the count",
    ]
    print(table(heads, rows))


if __name__ == "__main__":
    main()
