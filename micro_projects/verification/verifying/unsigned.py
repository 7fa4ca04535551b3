"""Entries that a log holds beyond its last signed head when another goes on from it.

The next log's first entry names their leaves, and so they are proven. Where it does not (earlier versions, or the log
before is not here) they are missing, which is said and excuses no fault: any operator can say that of their log.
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
    """Make a log's tree longer by the leaves that the next one names; that one was read."""
    for begun in case.of("log.begun"):
        with suppress(shape.Malformed):  # `told` says so
            if begun.leaves and log.tree and shape.text(begun.facts, "predecessor") == log.id:
                first, held = _named(begun)
                if first <= log.size < held:
                    log.tree = Tree(log.tree.levels[0] + begun.leaves[HASH * (log.size - first) :])


def _named(begun: Entry) -> tuple[int, int]:
    """From which entry on the leaves are named, and how many entries the log before has."""
    held, (count, rest) = shape.number(begun.facts, "held_size"), divmod(len(begun.leaves), HASH)
    if rest or count > held or (count and held > MOST_LEAVES):
        raise shape.Malformed(LEAVES)
    return held - count, held


def told(case: Case, begun: Entry) -> Iterator[ReportLine]:
    """Which entries of the log before no head of its own covers. Told under `consistency`."""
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
