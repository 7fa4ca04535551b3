"""Declarative state machines: the states of one kind of subject and the transitions between them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from collections.abc import Set as AbstractSet
from dataclasses import dataclass

from micro_projects.kernel.refusal import N_, Refusal, require

WRONG_STATE = Refusal(
    "wrong_state",
    N_("当前无法办理：可能已由他人办理，或尚未进入该环节。"),
    N_("请返回并刷新页面，查看最新进展。"),
)

CLOCK = "clock"
"""Pseudo-role for transitions made by the scheduler."""


@dataclass(frozen=True, slots=True)
class Step:
    """The action `act`, by one of the roles `by` (or `CLOCK`), moves `source` to `target`."""

    source: str
    act: str
    target: str
    by: frozenset[str]
    rule: str


def step(source: str, act: str, target: str, by: str, rule: str) -> Step:
    return Step(source, act, target, frozenset(by.split()), rule)


class Machine:
    """The state machine of one kind of subject; the first step's source is the initial state.

    `finals` are the terminal states, left only by an appeal or a voided vote. `past` lists transitions of earlier
    rules, which are no longer allowed but valid in history. Raises `ValueError` if a subject could get stuck
    (invariant 14) or a state is unreachable.
    """

    def __init__(
        self, kind: str, steps: Iterable[Step], finals: Iterable[str], past: Iterable[Step] = ()
    ) -> None:
        """Build the state machine for subjects of `kind` from the transitions `steps`; the first gives the initial
        state.

        `finals` are the terminal states; `past` are former transitions, valid only in history. Raises `ValueError`
        if a transition is ambiguous or a state is stuck or unreachable.
        """
        self.kind = kind
        self.steps = tuple(steps)
        self.past = tuple(past)
        self.finals = frozenset(finals)
        self.start = self.steps[0].source
        self.states = frozenset(transition.source for transition in self.steps) | frozenset(
            transition.target for transition in self.steps
        )
        self._sources: dict[str, dict[str, str]] = {}
        for transition in self.steps:
            targets = self._sources.setdefault(transition.act, {})
            if targets.get(transition.source, transition.target) != transition.target:
                raise ValueError(f"{kind}: {transition.act} from {transition.source} has two targets")
            targets[transition.source] = transition.target
        faults = {problem: sorted(states) for problem, states in self._faults().items() if states}
        if faults:
            raise ValueError(f"{kind}: {faults}")

    def _faults(self) -> dict[str, AbstractSet[str]]:
        """Return the invalid states (stuck, unreachable, never finishing), grouped by problem."""
        forward = {(transition.source, transition.target) for transition in self.steps}
        backward = {(target, source) for source, target in forward}
        sources = {transition.source for transition in self.steps}
        return {
            "stuck": self.states - self.finals - sources,
            "finals nothing leads to": self.finals - self.states,
            "never reached": self.states - _find_reachable({self.start}, forward),
            "going round for ever": self.states - _find_reachable(self.finals, backward)
            if self.finals
            else set(),
            "steps that nobody takes": {
                f"{transition.source} {transition.act}" for transition in self.steps if not transition.by
            },
        }

    def target(self, state: str, act: str) -> str:
        """Return the state that `act` leads to from `state`, or raise `Refused` (409)."""
        targets = self._sources[act]
        require(state in targets, WRONG_STATE, state=state, act=act)
        return targets[state]

    def can(self, state: str, act: str) -> bool:
        return state in self._sources[act]

    def pairs(self) -> Iterator[tuple[str, str]]:
        """Iterate over the allowed (source, target) pairs, for the database trigger."""
        return iter(sorted({(transition.source, transition.target) for transition in self.steps}))


def _find_reachable(starts: AbstractSet[str], edges: AbstractSet[tuple[str, str]]) -> set[str]:
    reached: set[str] = set()
    frontier = set(starts)
    while frontier:
        reached |= frontier
        frontier = {target for source, target in edges if source in frontier} - reached
    return reached
