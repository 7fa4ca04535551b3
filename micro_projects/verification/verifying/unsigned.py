"""Handle the entries that a log had after its last checkpoint when a successor log began.

The successor's first entry lists their leaves, which proves them. If it does not (older releases), or the old log
is absent, they are reported as missing. That excuses no fault, since any operator could claim it.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from micro_projects.verification.verifying import shape
from micro_projects.verification.verifying.case import LEAVES, Case, Entry, Log
from micro_projects.verification.verifying.limits import MOST_LEAVES
from micro_projects.verification.verifying.report import ReportLine, fault, report_unchecked
from micro_projects.verification.verifying.tree import HASH, Tree


def take_in(case: Case, log: Log) -> None:
    """Extend a log's tree with the unsigned leaves listed by its successor, which must already be loaded."""
    for begun in case.of("log.begun"):
        with suppress(shape.Malformed):  # reported by `told`
            if begun.leaves and log.tree and shape.text(begun.facts, "predecessor") == log.id:
                first, held = _named(begun)
                if first <= log.size < held:
                    log.tree = Tree(log.tree.levels[0] + begun.leaves[HASH * (log.size - first) :])


def _named(begun: Entry) -> tuple[int, int]:
    """Return the index range (first, end) of the previous log's unsigned entries whose hashes a successor's
    `log.begun` entry lists. Raises `Malformed` if the list is invalid.
    """
    held, (count, rest) = shape.number(begun.facts, "held_size"), divmod(len(begun.leaves), HASH)
    if rest or count > held or (count and held > MOST_LEAVES):
        raise shape.Malformed(LEAVES)
    return held - count, held


def told(case: Case, begun: Entry) -> Iterator[ReportLine]:
    """Yield the verifier's report lines about entries that a log left unsigned, given its successor's first entry
    `begun`.

    They are unchecked; a checkpoint older than the successor implies is a fault.
    """
    if "held_size" not in shape.mapping(begun.facts):
        return
    name, (first, held) = shape.text(begun.facts, "predecessor"), _named(begun)
    before = case.logs.get(name)
    signed = before.head.size if before and before.head else shape.number(begun.facts, "signed_size")
    if before and begun.leaves and signed < first:
        yield fault(case.record.where(name, "checkpoint"), "older", size=signed, known=first)
    elif signed < held:
        code = "unsigned_named" if before and before.size >= held else "unsigned_missing"
        yield report_unchecked(begun.where, code, log=name[:64], first=signed, last=held - 1)
