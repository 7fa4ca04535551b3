"""Pure rules that keep the leads which a correction would otherwise remove.

The flags are evaluated again with each record's last correction undone, then its last two, and so on.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, NamedTuple

from micro_projects.disclosure.masks.rules import has_placeholder
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.row_keys import list_codes


class Undone(NamedTuple):
    """What a record said before a correction; see `disclosure.corrections.history.EarlierVersion`."""

    code: str
    kind: str
    record_id: int
    values: Mapping[str, Any]
    shown: Mapping[str, Any]


@dataclass(frozen=True, slots=True)
class Rewind:
    """The records as they were some corrections ago."""

    undone: Mapping[str, Sequence[Undone]]
    """By public code, newest first."""
    changed: frozenset[str]
    """The codes that differ from the rewind before."""

    def read(self, code: str, kind: str) -> Mapping[str, Any]:
        """Return the earlier values of the record of this kind; empty if it reads as now."""
        return next((row.values for row in reversed(self.undone.get(code, ())) if row.kind == kind), {})

    def read_title(self, code: str, current: str) -> str:
        """Return the earlier title. A hidden one stays hidden."""
        return current if has_placeholder(current) else str(self.read(code, "title").get("title", current))

    def read_signing_date(self, code: str) -> date | None:
        """Return the contract's earlier signing date, or None if it reads as now."""
        signed_on = self.read(code, "contract").get("signed_on")
        return date.fromisoformat(signed_on) if signed_on else None


def list_rewinds(history: Iterable[Undone], *kinds: str) -> list[Rewind]:
    """Return one rewind per step back through the corrections of these kinds. `history` is newest first."""
    by_code = group_by((row for row in history if row.kind in kinds), lambda row: row.code)
    return [
        Rewind(
            {code: rows[:depth] for code, rows in by_code.items()},
            frozenset(code for code, rows in by_code.items() if len(rows) >= depth),
        )
        for depth in range(1, max(map(len, by_code.values()), default=0) + 1)
    ]


def keep_earlier_leads(
    leads: dict[str, list[Any]],
    earlier: Mapping[str, Iterable[Any]],
    changed: frozenset[str],
    identify: Callable[[Any], Hashable] = lambda row: frozenset(list_codes(row)),
) -> None:
    """Add to each flag's `leads`, marked as corrected, the earlier ones about `changed` records that it lacks."""
    for flag, rows in earlier.items():
        if concerned := [row for row in rows if not changed.isdisjoint(list_codes(row))]:
            known = set(map(identify, leads[flag]))
            leads[flag] += [
                row._replace(is_corrected=True) for row in concerned if identify(row) not in known
            ]
