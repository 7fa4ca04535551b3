"""A cycle's statement, added up from its postings alone: what came in, where it is, what each project used. Pure."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from micro_projects.execution.funds.rules import ACCOUNTS, FLOWS, OF_PROJECT, SOURCES, STRUCK


class Moved(NamedTuple):
    """All postings of one act from one kind of account to another, about one subject. In fen."""

    subject: str
    """``project:FT-LH-2026-001``."""
    act: str
    gives: str
    receives: str
    fen: int


@dataclass(frozen=True, slots=True)
class OfProject:
    """What a project was given, and where it went: `public` + `others` = `paid` + `retention` + `back` + `balance`."""

    code: str
    public: int
    """Resolved, and added by variations."""
    others: int
    """From partners and residents."""
    paid: int
    retention: int
    back: int
    """To the pool and to those who contributed."""

    @property
    def balance(self) -> int:
        """What is neither paid nor given back yet."""
        return self.public + self.others - self.paid - self.retention - self.back

    held = balance  # as released programs call it


@dataclass(frozen=True, slots=True)
class Statement:
    """Everything in fen."""

    by_act: Sequence[tuple[str, str, str, int]]
    """Act, which account gives, which receives, how much: in the order of `FLOWS`."""
    projects: Sequence[OfProject]
    balances: dict[str, int]
    """What each kind of account holds; a source what came from it, below zero."""

    def told(self) -> dict[str, Any]:
        """As it is disclosed."""
        return {
            "balances": {kind: fen for kind, fen in self.balances.items() if fen},
            "by_act": [
                {"act": act, "fen": fen, "from": gives, "to": receives}
                for act, gives, receives, fen in sorted(self.by_act)
            ],
            "by_project": [
                {
                    "back": one.back,
                    "others": one.others,
                    "paid": one.paid,
                    "project": one.code,
                    "public": one.public,
                    "retention": one.retention,
                }
                for one in self.projects
            ],
        }

    def came_in(self) -> list[tuple[str, str, int]]:
        """Act, source, how much."""
        return [(act, gives, fen) for act, gives, _, fen in self._standing() if gives in SOURCES]

    def given_back(self) -> int:
        """What went back to those who contributed."""
        return sum(fen for _, _, receives, fen in self._standing() if receives in SOURCES)

    def _standing(self) -> list[tuple[str, str, str, int]]:
        """`by_act` without what was struck, and without its counter-entries."""
        sums: Counter[tuple[str, str, str]] = Counter()
        for one in (_in_red(Moved("", *line)) for line in self.by_act):
            sums[one.act, one.gives, one.receives] += one.fen
        return [(*flow, fen) for flow, fen in sums.items() if fen]


def _in_red(one: Moved) -> Moved:
    """A counter-entry as what it takes back, below zero: that neither came in nor went back."""
    act = STRUCK.get((one.gives, one.receives)) if one.act == "strike" else None
    return Moved(one.subject, act, one.receives, one.gives, -one.fen) if act else one


def add_up(moved: Iterable[Moved]) -> Statement:
    """The statement of some postings."""
    acts: Counter[tuple[str, str, str]] = Counter()
    balances = dict.fromkeys(ACCOUNTS, 0)
    projects: dict[str, Counter[str]] = {}
    for one in moved:
        acts[one.act, one.gives, one.receives] += one.fen
        balances[one.gives] -= one.fen
        balances[one.receives] += one.fen
        kind, _, code = one.subject.partition(":")
        if kind == "project":
            _add(projects.setdefault(code, Counter()), _in_red(one))
    return Statement(
        [(*flow, acts[flow]) for flow in FLOWS if acts[flow]],
        [
            OfProject(code, sums["public"], sums["others"], sums["paid"], sums["retention"], sums["back"])
            for code, sums in sorted(projects.items())
        ],
        balances,
    )


def _add(sums: Counter[str], one: Moved) -> None:
    inside, outside = one.receives in OF_PROJECT - SOURCES, one.gives in OF_PROJECT - SOURCES
    if inside and not outside:
        sums["others" if one.gives in SOURCES else "public"] += one.fen
    elif outside and not inside:
        sums["back"] += one.fen
    for kind in ("paid", "retention"):
        sums[kind] += one.fen * ((one.receives == kind) - (one.gives == kind))
