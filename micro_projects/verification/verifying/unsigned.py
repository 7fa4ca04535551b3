"""Entries that a log holds beyond its last signed head when another goes on from it.

The next log's first entry names their leaves, and so they are proven. Where it does not (earlier versions, or the log
before is not here) they are missing, and what they could have put right cannot be told.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress

from micro_projects.verification.verifying import shape
from micro_projects.verification.verifying.case import LEAVES, Case, Entry, Log
from micro_projects.verification.verifying.limits import MOST_LEAVES
from micro_projects.verification.verifying.report import Fault, Line, cannot, fault
from micro_projects.verification.verifying.tree import HASH, Tree

RESTING = {
    "forum.replaced": ("picked",),
    "money.": ("carried_other", "invoice_twice", "over_resolved", "overpaid", "sum_other", "year_other"),
    "notice.E1": ("not_quoted",),
    "notice.E4": ("final_postings",),
    "notice.extended": ("time_wrong",),
    "notice.released": ("held", "letter_box", "time_wrong"),
    "supervision.seats": ("seated_other",),
}
"""By kind of entry, the faults that earlier entries can put right."""
_YEAR = re.compile(r"-([0-9]{4})(?:-|$)")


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


def told(case: Case, begun: Entry) -> Iterator[Line]:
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
        yield cannot(begun.where, code, log=name[:64], first=signed, last=held - 1)


def _follows_a_gap(case: Case, begun: Entry) -> bool:
    """Whether entries before a log's first cannot be here; an older head of the log before is no such reason."""
    try:
        before = case.logs.get(shape.text(begun.facts, "predecessor"))
        signed, held = shape.number(begun.facts, "signed_size"), shape.number(begun.facts, "held_size")
    except shape.Malformed:
        return False
    if before is None:
        return case.record.files is None or signed == 0 < held
    restored = shape.mapping(begun.facts).get("why") == "restored"
    return not begun.leaves and held > before.size and (restored or held > signed)


def excused(case: Case, lines: Iterable[Line]) -> Iterator[Line]:
    """What a check says; a fault that missing entries can have put right becomes what cannot be told."""
    resting: set[tuple[str, str]] = set()
    for begun in case.of("log.begun"):
        if _follows_a_gap(case, begun):
            resting.update(_resting(case, begun))
    for line in lines:
        if isinstance(line, Fault) and (line.where, line.code) in resting:
            yield cannot(line.where, "rests_unsigned")
        else:
            yield line


def _resting(case: Case, begun: Entry) -> Iterator[tuple[str, str]]:
    """Where and which: a redaction of what came before, and what came after in a cycle that may have begun by then."""
    for log in list(case.logs.values())[: case.place(begun)[0]]:
        yield from ((where, "part_gone") for _index, _part, where in log.withheld)
    yield from ((month.where, "posting_unsaid") for month in case.of("money.month"))
    for kind, codes in RESTING.items():
        for entry in case.of(kind):
            year = _YEAR.search(entry.code)
            if case.place(entry) > case.place(begun) and not (
                year and int(year[1]) > begun.issued_at.year + 1
            ):
                yield from ((entry.where, code) for code in codes)
