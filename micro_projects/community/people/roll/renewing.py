"""Run a roll import: compare and encrypt first, then write in a short transaction, retrying if the roll changed.

A large import takes several transactions (`chain.py`), run by the caller or in the background (`carrying.py`).
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime

from micro_projects.community.people.roll import comparing, sealing
from micro_projects.community.people.roll.chain import Chain, is_large
from micro_projects.community.people.roll.comparing import Renewal
from micro_projects.community.people.roll.rules import ROLL_BROKEN_OFF, ROLL_MOVED, WRONG_ROLL, RollLine
from micro_projects.community.people.roll.sealing import Ready
from micro_projects.community.places.models import Place
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.transactions import begin_write

TRIES = 10


def renew(
    by: Actor,
    place: Place,
    lines: Sequence[RollLine],
    write: Callable[[Actor, Ready, datetime], None],
    *,
    leave: bool,
    arrivals: Callable[[Renewal], bool],
    shown: str = "",
    chain: Chain | None = None,
) -> Ready:
    """Import `lines` into a community's roll, calling `write` inside the transaction, and return what was applied.

    `leave` removes residents not in the file, and `arrivals` decides whether to transfer people from other rolls.
    Raises `Refused` if the file has faults or the changes no longer match the confirmed digest `shown`.
    """
    chain = chain or Chain(by, place)
    try:
        ready = _tried(by, place, lines, write, leave, arrivals, shown, chain)
        if ready.ahead:
            chain.follow(comparing.renewal(place, lines, by) if _may_mend(ready) else ready.renewal)
    except Refused as refused:
        chain.end(refused.refusal.code)
        raise
    except BaseException:
        chain.end(ROLL_BROKEN_OFF.code)
        raise
    return ready


def _may_mend(ready: Ready) -> bool:
    """Return whether a large roll import may still have to update existing or previously known people after its new
    entries are activated.
    """
    found = ready.renewal
    return bool(found.comparison.changed or found.comparison.older or found.persons)


def _tried(
    by: Actor,
    place: Place,
    lines: Sequence[RollLine],
    write: Callable[[Actor, Ready, datetime], None],
    leave: bool,
    arrivals: Callable[[Renewal], bool],
    shown: str,
    chain: Chain,
) -> Ready:
    """Compare, encrypt and write a roll import and return what was applied, retrying up to `TRIES` times if the
    roll changes meanwhile.
    """
    tried = 0
    while True:
        found = comparing.renewal(place, lines, by)
        faults = found.comparison.faults
        require(not faults, WRONG_ROLL, count=len(faults))
        require(shown in ("", found.digest()), ROLL_MOVED)
        comes = arrivals(found)
        try:
            if is_large(found):
                ready = chain.write_ahead(found, leave=leave, arrivals=comes)
            else:
                ready = sealing.ready(found, leave=leave, arrivals=comes)
            with begin_write() as now:
                write(by, ready, now)
                if ready.ahead:
                    chain.switched()
            return ready
        except Refused as refused:
            tried += 1
            if refused.refusal is not ROLL_MOVED or tried == TRIES:
                raise
