"""Pure calculation of a cycle's financial statement from its postings."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from micro_projects.execution.money.funds.rules import ACCOUNTS, FLOWS, OF_PROJECT, SOURCES, STRUCK


class FlowTotal(NamedTuple):
    """The total in fen of a subject's postings of one kind between two account kinds."""

    subject: str
    """For example `project:FT-LH-2026-001`."""
    act: str
    gives: str
    receives: str
    fen: int


@dataclass(frozen=True, slots=True)
class ProjectTotals:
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


@dataclass(frozen=True, slots=True)
class Statement:
    """A cycle's financial statement; all amounts are in fen."""

    by_act: Sequence[tuple[str, str, str, int]]
    """(transaction kind, source, destination, total), in the order of `FLOWS`."""
    projects: Sequence[ProjectTotals]
    balances: dict[str, int]
    """Balances by account kind; those of source accounts are negative."""

    def told(self) -> dict[str, Any]:
        """Return the statement as public log facts: balances, and totals by kind and by project."""
        return {
            "balances": {kind: fen for kind, fen in self.balances.items() if fen},
            "by_act": [
                {"act": act, "fen": fen, "from": source, "to": destination}
                for act, source, destination, fen in sorted(self.by_act)
            ],
            "by_project": [
                {
                    "back": project.back,
                    "others": project.others,
                    "paid": project.paid,
                    "project": project.code,
                    "public": project.public,
                    "retention": project.retention,
                }
                for project in self.projects
            ],
        }

    def came_in(self) -> list[tuple[str, str, int]]:
        """Return (transaction kind, source account, fen) for each kind of income, net of reversals."""
        return [(act, source, fen) for act, source, _, fen in self._standing() if source in SOURCES]

    def given_back(self) -> int:
        """Return the total refunded to contributors, in fen."""
        return sum(fen for _, _, destination, fen in self._standing() if destination in SOURCES)

    def sum_act(self, act: str) -> int:
        """Return the total of one transaction kind in fen, net of reversals."""
        return sum(fen for kind, _, _, fen in self._standing() if kind == act)

    def _standing(self) -> list[tuple[str, str, str, int]]:
        """Return (kind, source, destination, fen) totals, with reversals and their postings netted out."""
        sums: Counter[tuple[str, str, str]] = Counter()
        for total in (_negate_if_reversal(FlowTotal("", *line)) for line in self.by_act):
            sums[total.act, total.gives, total.receives] += total.fen
        return [(*flow, fen) for flow, fen in sums.items() if fen]


def _negate_if_reversal(total: FlowTotal) -> FlowTotal:
    """A total of reversals or budget cuts becomes a negative amount of the flow that they undo."""
    if (total.act, total.receives) == ("cut", "grant"):
        return total._replace(gives="grant", receives=total.gives, fen=-total.fen)
    if (total.act, total.gives) == ("strike", "grant"):  # it undoes a cut, which is negative income
        return total._replace(act="cut")
    if total.act in ("overspend", "redate", "cover") and total.receives in ("grant", "variation_reserve"):
        return total._replace(gives=total.receives, receives=total.gives, fen=-total.fen)
    if total.act == "cover" and total.gives in ("pool", "contributed"):  # it had gone back too soon
        return FlowTotal(total.subject, "settle", total.receives, total.gives, -total.fen)
    act = STRUCK.get((total.gives, total.receives)) if total.act == "strike" else None
    return FlowTotal(total.subject, act, total.receives, total.gives, -total.fen) if act else total


def add_up(moved: Iterable[FlowTotal]) -> Statement:
    """Build a cycle's financial statement, with totals by flow, project and account, from summed ledger postings."""
    acts: Counter[tuple[str, str, str]] = Counter()
    balances = dict.fromkeys(ACCOUNTS, 0)
    projects: dict[str, Counter[str]] = {}
    for total in moved:
        acts[total.act, total.gives, total.receives] += total.fen
        balances[total.gives] -= total.fen
        balances[total.receives] += total.fen
        kind, _, code = total.subject.partition(":")
        if kind == "project":
            _add_to_project_totals(projects.setdefault(code, Counter()), _negate_if_reversal(total))
    return Statement(
        [(*flow, acts[flow]) for flow in FLOWS if acts[flow]],
        [
            ProjectTotals(code, sums["public"], sums["others"], sums["paid"], sums["retention"], sums["back"])
            for code, sums in sorted(projects.items())
        ],
        balances,
    )


def _add_to_project_totals(sums: Counter[str], total: FlowTotal) -> None:
    """Add a movement of money to a project's public, other, returned, paid and retention totals."""
    into_project = total.receives in OF_PROJECT - SOURCES
    out_of_project = total.gives in OF_PROJECT - SOURCES
    if (total.act, total.gives) == ("correct", "pool"):  # it had gone back by mistake
        sums["back"] -= total.fen
    elif into_project and not out_of_project:
        sums["others" if total.gives == "contributed" else "public"] += total.fen
    elif out_of_project and not into_project:
        sums["back"] += total.fen
    for kind in ("paid", "retention"):
        sums[kind] += total.fen * ((total.receives == kind) - (total.gives == kind))
