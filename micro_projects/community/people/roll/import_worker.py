"""Background thread that runs confirmed large roll imports and resumes interrupted ones.

An import takes minutes, so it runs beside the scheduler rather than as a job.
"""

from __future__ import annotations

import logging
from contextlib import suppress
from functools import partial
from threading import Event

from flask import Flask
from sqlalchemy import select

from micro_projects.community.people import pending_files, queries
from micro_projects.community.people.roll import file_parser, import_actions, import_comparison, importer
from micro_projects.community.people.roll.batched_import import BatchedImport
from micro_projects.community.people.roll.import_comparison import Renewal
from micro_projects.community.people.roll.models import RollImport
from micro_projects.community.people.roll.rules import ROLL_BROKEN_OFF
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import memory_budget
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import Refused
from micro_projects.tables import Choices
from micro_projects.web.access import may
from micro_projects.web.context import now

log = logging.getLogger(__name__)
SECONDS = 2


def run(app: Flask, stop: Event) -> None:
    while not stop.wait(SECONDS):
        try:
            run_pending_imports(app)
        except Exception:
            log.exception("could not process the pending roll imports; retrying shortly")


def purpose(place: Place) -> str:
    """Return the purpose string that binds a pending roll file to its community."""
    return f"roll:{place.code}"


def may_transfer_residents(by: Actor, renewal: Renewal) -> bool:
    """`by` must be allowed to remove residents from every roll that they would come from."""
    places = {other_entry.place.id: other_entry.place for _line, other_entry in renewal.arrivals}
    return all(may(by, "people.remove_from_roll", place.id, place.path) for place in places.values())


def run_pending_imports(app: Flask) -> int:
    """Run every unclaimed roll import, delete expired pending files, and return the number of imports run."""
    count = 0
    with app.app_context():
        db.session.rollback()
        for key in db.session.scalars(select(RollImport.id).where(RollImport.ended_at.is_(None))).all():
            roll_import = db.session.get_one(RollImport, key)
            place = db.session.get_one(Place, roll_import.place_id)
            by = queries.actor(roll_import.person_id, now()) if roll_import.person_id else None
            chain = BatchedImport(by or CLOCK_ACTOR, place, key)
            if chain.take():
                count += 1
                code = place.code  # unreadable once the transaction has failed
                try:
                    with memory_budget.run_task(is_request=False):
                        _run_import(db.session.get_one(RollImport, key), place, by, chain)
                except Exception:
                    log.error("the roll import of community %s failed; retrying in a few minutes", code)
                    raise
        db.session.rollback()
        with suppress(OSError):  # an unavailable directory is swept later
            pending_files.sweep()
    return count


def _run_import(roll_import: RollImport, place: Place, by: Actor | None, chain: BatchedImport) -> None:
    """Run or resume an import; it fails if refused, or if its file or confirming user is missing."""
    if not roll_import.file or by is None:
        return chain.end(ROLL_BROKEN_OFF.code)
    file = roll_import.file
    leave = roll_import.leave
    preview_digest = roll_import.shown
    in_force = roll_import.in_force
    try:
        data = pending_files.load_pending_file(file, purpose(place)).encode("latin-1")
        parsed = file_parser.read(place, data, now(), Choices.from_json(roll_import.told))
        if in_force is None:
            importer.run_import(
                by,
                place,
                parsed.lines,
                import_actions.renew_roll,
                leave=leave,
                arrivals=partial(may_transfer_residents, by),
                shown=preview_digest,
                chain=chain,
                doubtful=parsed.doubtful,
            )
        else:
            chain.follow(import_comparison.compare_with_roll(place, parsed.lines, by, parsed.doubtful))
    except Refused as refused:
        log.info(
            "the roll import of community %s was rejected (%s); upload the file again",
            place.code,
            refused.refusal.code,
        )
        chain.end(refused.refusal.code)
    else:
        pending_files.drop(file)
