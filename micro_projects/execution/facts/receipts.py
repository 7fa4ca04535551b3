"""A receipt exists once, however often and in whatever form it was handed in."""

from collections import defaultdict

from micro_projects.execution.facts.fact import Line
from micro_projects.execution.money.invoices.identity import Identity, is_same_document, list_match_keys

_NEIGHBOURS = 20
"""Bounds the comparisons among receipts that share a number, or a day and amount."""


class Receipts:
    """The distinct receipts seen so far."""

    def __init__(self) -> None:
        self._by_key: dict[object, list[tuple[Identity, Line]]] = defaultdict(list)

    def find_or_add(self, line: Line) -> Line | None:
        """Return the earlier line that is the same document; otherwise remember this one."""
        identity = Identity(line.invoice_number, line.name, line.day, line.amount)
        keys = list_match_keys(identity)
        for key in keys:
            for earlier, earlier_line in self._by_key[key][-_NEIGHBOURS:]:
                if is_same_document(identity, earlier):
                    return earlier_line
        for key in keys:
            self._by_key[key].append((identity, line))
        return None
