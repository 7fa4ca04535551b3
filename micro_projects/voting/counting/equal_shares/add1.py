"""Add1 completion (`mes_add1`): raise the per-voter budget step by step until the outcome exceeds the real budget.

The last affordable outcome wins. Unlike some implementations, it does not stop as soon as the outcome is
exhaustive, only when more money could buy nothing more. The outcome can grow and shrink between steps, so a step is
skipped only if it provably buys the same as the previous one (purchase_loop.py). The result equals that of trying every
step.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from fractions import Fraction
from typing import Protocol

from micro_projects.voting.counting.equal_shares.purchase_loop import SharesRun, TieBreak


class RunFunction(Protocol):
    """A function that runs Equal Shares from a per-voter budget; see `Run.go` for `lower` and `prove`."""

    def __call__(
        self, start: Fraction, lower: SharesRun | None = None, prove: bool = False
    ) -> SharesRun | None: ...


MOST_PATIENCE = 16
"""Maximum number of single steps taken before a double step is tried again."""


@dataclass(frozen=True, slots=True)
class Add1Result:
    """`raises` led to the winning run; `beyond` is the first run over budget, `ties` those on the way."""

    course: SharesRun
    raises: int
    beyond: SharesRun | None
    ties: list[TieBreak]


@dataclass(frozen=True, slots=True)
class Level:
    """The Add1 steps `first` to `last`, which all make the same purchases in order; `course` is the last one's run."""

    first: int
    last: int
    course: SharesRun


def iter_budget_levels(run: RunFunction, first: Fraction, step: Fraction, since: int = 0) -> Iterator[Level]:
    """Run Equal Shares at rising budgets.

    For budgets `first` + n·`step` from n = `since`, yield each range of n with equal purchases.
    """
    current_run = run(first + since * step)
    assert current_run is not None
    yield Level(since, since, current_run)
    raises = since
    stride = 1
    patience = cooldown = 1
    while current_run.short:
        next_run = run(first + (raises + stride) * step, lower=current_run, prove=stride > 1)
        if next_run is None:
            stride //= 2
            patience = min(2 * patience, MOST_PATIENCE)
            cooldown = patience
            continue
        yield Level(raises + 1, raises + stride, next_run)
        raises += stride
        same_purchases = next_run.projects == current_run.projects
        current_run = next_run
        if stride > 1:
            patience = cooldown = 1
        cooldown -= 1
        stride = stride if not same_purchases else 2 * stride if cooldown <= 0 else 1


def run_add1(
    run: RunFunction, first: Fraction, step: Fraction, within: Callable[[SharesRun], bool]
) -> Add1Result:
    """Raise the Equal Shares per-voter budget from `first` by `step` (Add1) until `within` rejects a run's
    spending. Return the last accepted run, the number of raises, the rejected run and the ties met.

    The run at `first` is always affordable: n voters have at most budget/n each.
    """
    levels = iter_budget_levels(run, first, step)
    accepted = next(levels)
    ties = dict.fromkeys(accepted.course.ties)
    for level in levels:
        ties.update(dict.fromkeys(level.course.ties))
        if not within(level.course):
            return Add1Result(accepted.course, accepted.last, level.course, list(ties))
        accepted = level
    return Add1Result(accepted.course, accepted.last, None, list(ties))
