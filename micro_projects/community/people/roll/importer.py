"""Run a roll import: compare and encrypt first, then write in a short transaction, retrying if the roll changed.

A large import takes several transactions (`batched_import.py`), run by the caller or in the background
(`import_worker.py`).
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime
from functools import partial

from micro_projects.community.people.roll import import_comparison, import_encryption
from micro_projects.community.people.roll.batched_import import BatchedImport, is_large
from micro_projects.community.people.roll.import_comparison import Renewal
from micro_projects.community.people.roll.import_encryption import PreparedImport
from micro_projects.community.people.roll.rules import (
    ROLL_BROKEN_OFF,
    ROLL_MOVED,
    WRONG_ROLL,
    DoubtfulRow,
    RollLine,
)
from micro_projects.community.places.models import Place
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.transactions import begin_write

TRIES = 10


def run_import(
    by: Actor,
    place: Place,
    lines: Sequence[RollLine],
    write: Callable[[Actor, PreparedImport, datetime], None],
    *,
    leave: bool,
    arrivals: Callable[[Renewal], bool],
    shown: str = "",
    chain: BatchedImport | None = None,
    doubtful: Sequence[DoubtfulRow] | None = None,
) -> PreparedImport:
    """Import `lines` into a community's roll, calling `write` inside the transaction, and return what was applied.

    `leave` removes residents not in the file, and `arrivals` decides whether to transfer people from other rolls.
    Given the file's `doubtful` rows, lines with faults are set aside too.
    Raises `Refused` if faults remain or the changes no longer match the confirmed digest `shown`.
    """
    chain = chain or BatchedImport(by, place)
    compare = partial(import_comparison.compare_with_roll, place, lines, by, doubtful)
    try:
        prepared = _import_with_retries(by, compare, write, leave, arrivals, shown, chain)
        if prepared.ahead:
            chain.follow(compare() if _may_need_corrections(prepared) else prepared.renewal)
    except Refused as refused:
        chain.end(refused.refusal.code)
        raise
    except BaseException:
        chain.end(ROLL_BROKEN_OFF.code)
        raise
    return prepared


def _may_need_corrections(prepared: PreparedImport) -> bool:
    """Return whether known people may still need updating after the new entries are activated."""
    renewal = prepared.renewal
    return bool(renewal.comparison.changed or renewal.comparison.older or renewal.persons)


def _import_with_retries(
    by: Actor,
    compare: Callable[[], Renewal],
    write: Callable[[Actor, PreparedImport, datetime], None],
    leave: bool,
    arrivals: Callable[[Renewal], bool],
    preview_digest: str,
    chain: BatchedImport,
) -> PreparedImport:
    """Compare, encrypt and write a roll import.

    Retry up to `TRIES` times if the roll changes meanwhile, and return what was applied.
    """
    attempts = 0
    while True:
        renewal = compare()
        faults = renewal.comparison.faults
        require(not faults, WRONG_ROLL, count=len(faults))
        require(preview_digest in ("", renewal.digest()), ROLL_MOVED)
        may_transfer = arrivals(renewal)
        try:
            if is_large(renewal):
                prepared = chain.write_ahead(renewal, leave=leave, arrivals=may_transfer)
            else:
                prepared = import_encryption.prepare_import(renewal, leave=leave, arrivals=may_transfer)
            with begin_write() as now:
                write(by, prepared, now)
                if prepared.ahead:
                    chain.switched()
            return prepared
        except Refused as refused:
            attempts += 1
            if refused.refusal is not ROLL_MOVED or attempts == TRIES:
                raise
