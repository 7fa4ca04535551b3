"""Pure calculation of a cycle's financial statement from its postings."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from micro_projects.execution.funds.rules import ACCOUNTS, FLOWS, OF_PROJECT, SOURCES, STRUCK


class Moved(NamedTuple):
    """The total in fen of a subject's postings of one kind between two account kinds."""

    subject: str
    """For example `project:FT-LH-2026-001`."""
    act: str
    gives: str
    receives: str
    fen: int


@dataclass(frozen=True, slots=True)
class OfProject:
    """A project's totals in fen: `public` + `others` = `paid` + `retention` + `back` + `balance`."""

    code: str
    public: int
    """Public money approved, plus variations."""
    others: int
    """Contributions from organisations and residents."""
    paid: int
    retention: int
    back: int
    """Returned to the pool or to contributors."""

    @property
    def balance(self) -> int:
        """The project's money, in fen, that is not yet paid, retained or returned."""
        return self.public + self.others - self.paid - self.retention - self.back

    held = balance  # Alias for backward compatibility.


@dataclass(frozen=True, slots=True)
class Statement:
    """A cycle's financial statement; all amounts are in fen."""

    by_act: Sequence[tuple[str, str, str, int]]
    """(transaction kind, source, destination, total), in the order of `FLOWS`."""
    projects: Sequence[OfProject]
    balances: dict[str, int]
    """Balances by account kind; those of source accounts are negative."""

    def told(self) -> dict[str, Any]:
        """Return the cycle's financial statement as facts for the public log: balances, totals by transaction kind
        and totals by project.
        """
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
        """Return (transaction kind, source account, fen) for each kind of income, net of reversals."""
        return [(act, gives, fen) for act, gives, _, fen in self._standing() if gives in SOURCES]

    def given_back(self) -> int:
        """Return the total refunded to contributors, in fen."""
        return sum(fen for _, _, receives, fen in self._standing() if receives in SOURCES)

    def _standing(self) -> list[tuple[str, str, str, int]]:
        """Return the financial statement's totals as (transaction kind, source account, destination account, fen),
        with reversed postings and their reversals netted out.
        """
        sums: Counter[tuple[str, str, str]] = Counter()
        for one in (_in_red(Moved("", *line)) for line in self.by_act):
            sums[one.act, one.gives, one.receives] += one.fen
        return [(*flow, fen) for flow, fen in sums.items() if fen]


def _in_red(one: Moved) -> Moved:
    """Convert a total of ledger reversal postings into a negative amount of the flow they undo; return other totals
    unchanged.
    """
    act = STRUCK.get((one.gives, one.receives)) if one.act == "strike" else None
    return Moved(one.subject, act, one.receives, one.gives, -one.fen) if act else one


def add_up(moved: Iterable[Moved]) -> Statement:
    """Build a cycle's financial statement, with totals by flow, project and account, from summed ledger postings."""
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
    """Add a movement of money to a project's public, other, returned, paid and retention totals."""
    inside, outside = one.receives in OF_PROJECT - SOURCES, one.gives in OF_PROJECT - SOURCES
    if inside and not outside:
        sums["others" if one.gives == "contributed" else "public"] += one.fen
    elif outside and not inside:
        sums["back"] += one.fen
    for kind in ("paid", "retention"):
        sums[kind] += one.fen * ((one.receives == kind) - (one.gives == kind))
