"""Handle the entries that a log had after its last checkpoint when a successor log began.

The successor's first entry lists their leaves, which proves them. If it does not (older releases), or the old log
is absent, they are reported as missing. That excuses no fault, since any operator could claim it.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import LEAVES, Entry, Log, VerificationRun
from micro_projects.verification.verifying.limits import MOST_LEAVES
from micro_projects.verification.verifying.report import ReportLine, fault, report_unchecked
from micro_projects.verification.verifying.tree import HASH, Tree


def add_unsigned_leaves(case: VerificationRun, log: Log) -> None:
    """Extend a log's tree with the unsigned leaves listed by its successor, which must already be loaded."""
    for first_entry in case.of("log.begun"):
        with suppress(strict_json.Malformed):  # reported by `check_unsigned_entries`
            if (
                first_entry.leaves
                and log.tree
                and strict_json.text(first_entry.facts, "predecessor") == log.id
            ):
                first, held_size = _get_unsigned_range(first_entry)
                if first <= log.size < held_size:
                    log.tree = Tree(log.tree.levels[0] + first_entry.leaves[HASH * (log.size - first) :])


def _get_unsigned_range(first_entry: Entry) -> tuple[int, int]:
    """Return the (first, end) of the unsigned entries that `log.begun` lists, or raise `Malformed`."""
    held_size = strict_json.number(first_entry.facts, "held_size")
    (count, rest) = divmod(len(first_entry.leaves), HASH)
    if rest or count > held_size or (count and held_size > MOST_LEAVES):
        raise strict_json.Malformed(LEAVES)
    return held_size - count, held_size


def check_unsigned_entries(case: VerificationRun, begun: Entry) -> Iterator[ReportLine]:
    """Yield the verifier's report lines about entries that a log left unsigned, given its successor's first entry
    `begun`.

    They are unchecked; a checkpoint older than the successor implies is a fault.
    """
    if "held_size" not in strict_json.mapping(begun.facts):
        return
    name = strict_json.text(begun.facts, "predecessor")
    (first, held_size) = _get_unsigned_range(begun)
    predecessor = case.logs.get(name)
    signed_size = (
        predecessor.head.size
        if predecessor and predecessor.head
        else strict_json.number(begun.facts, "signed_size")
    )
    if predecessor and begun.leaves and signed_size < first:
        yield fault(case.record.where(name, "checkpoint"), "older", size=signed_size, known=first)
    elif signed_size < held_size:
        code = "unsigned_named" if predecessor and predecessor.size >= held_size else "unsigned_missing"
        yield report_unchecked(begun.where, code, log=name[:64], first=signed_size, last=held_size - 1)
