"""The life of a ballot print run: ordered, printed once, then counted and published, or abandoned."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import delete, update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.db import bulk
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.voting.paper import rules, sheet_queries
from micro_projects.voting.paper.models import PaperRun, PaperSerial, PaperStub
from micro_projects.voting.rounds.actions import disclose_step
from micro_projects.voting.rounds.models import Round
from micro_projects.web.access import permit

PRINTED = N_("%(round)s的纸质选票印好第%(run)d批，%(sheets)d张，累计%(printed)d张；全部票号的指纹已经公布。")


def order(by: Actor, round_: Round, sheets: int, now: datetime) -> list[PaperRun]:
    """Order ballot sheets and return the new print runs, of at most 100 each."""
    permit(by, "paper.print", round_.place_id, round_.path)
    _require_before_closing(round_)
    runs = sheet_queries.runs(round_.id)
    existing_sheets = sum(run.sheets for run in runs if run.given_up_at is None)
    max_sheets = rules.may_print(existing_sheets, round_.roll_size)
    require(0 < sheets <= max_sheets, rules.TOO_MANY_SHEETS, left=max_sheets)
    first = max((run.last for run in runs), default=0) + 1
    new_runs = [
        PaperRun(
            round_id=round_.id,
            number=number,
            first=start,
            last=end,
            ordered_by=by.id,
            ordered_at=now,
        )
        for number, (start, end) in enumerate(rules.batches(first, sheets), start=len(runs) + 1)
    ]
    db.session.add_all(new_runs)
    db.session.flush()
    audit_trail.write_audit_entry(by, "paper.order", round_.ref, now, sheets=sheets, first=first)
    return new_runs


def print_run(by: Actor, round_: Round, run: PaperRun, serials: Sequence[str], now: datetime) -> None:
    """Record that the run's PDF was generated with these serials. Raises `Refused` if it was printed before."""
    permit(by, "paper.print", round_.place_id, round_.path)
    require_printable(round_, run)
    assert len(serials) == run.sheets
    require(not sheet_queries.is_any_taken(round_.id, serials), rules.DRAW_AGAIN)
    run.printed_at = now
    run.salt = os.urandom(32)
    db.session.flush()
    rows = [(round_.id, serial, run.id, False) for serial in sorted(serials)]
    bulk.insert_rows(PaperSerial, "round_id serial run_id cancelled", rows)
    audit_trail.write_audit_entry(by, "paper.print", round_.ref, now, run=run.number, sheets=run.sheets)


def require_printable(round_: Round, run: PaperRun) -> None:
    _require_before_closing(round_)
    require(run.printed_at is None and run.given_up_at is None, rules.PRINTED_ALREADY)


def count_run(by: Actor, round_: Round, run: PaperRun, now: datetime) -> None:
    """Record a printed run as counted: create its stubs, unlink its serials from it and publish the serials' hash."""
    permit(by, "paper.print", round_.place_id, round_.path)
    _require_before_closing(round_)
    require(run.printed_at is not None and run.salt is not None, rules.NOT_PRINTED_YET)
    require(run.counted_at is None and run.given_up_at is None, rules.COUNTED_ALREADY)
    db.session.execute(
        update(PaperSerial)
        .where(PaperSerial.round_id == round_.id, PaperSerial.run_id == run.id)
        .values(run_id=None)
    )
    rows = [(round_.id, number, run.id, "", "") for number in range(run.first, run.last + 1)]
    bulk.insert_rows(PaperStub, "round_id number run_id ended press", rows)
    all_serials = sheet_queries.serials(round_.id)
    run.counted_at = now
    run.counted_by = by.id
    run.serials_hash = serials_hash(run.salt or b"", all_serials)
    db.session.flush()
    audit_trail.write_audit_entry(by, "paper.count", round_.ref, now, run=run.number, sheets=run.sheets)
    disclose_step(
        round_,
        "round.paper_printed",
        PRINTED,
        now,
        run=run.number,
        sheets=run.sheets,
        printed=len(all_serials),
        first_stub=run.first,
        last_stub=run.last,
        serials_hash=run.serials_hash.hex(),
    )


def serials_hash(salt: bytes, serials: Sequence[str]) -> bytes:
    """Return the SHA-256 of the salt and the sorted serials. The salt prevents guessing serials from the hash."""
    return hashlib.sha256(salt + canonical.dump([*sorted(serials)])).digest()


def give_up(by: Actor, round_: Round, run: PaperRun, now: datetime) -> None:
    """Abandon a print run that went wrong: its serials are deleted and its stub numbers are never used."""
    permit(by, "paper.print", round_.place_id, round_.path)
    require(run.counted_at is None and run.given_up_at is None, rules.COUNTED_ALREADY)
    db.session.execute(
        delete(PaperSerial).where(PaperSerial.round_id == round_.id, PaperSerial.run_id == run.id)
    )
    run.given_up_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "paper.give_up", round_.ref, now, run=run.number, sheets=run.sheets)


def _require_before_closing(round_: Round) -> None:
    require("paper" in round_.channels.split() and round_.resolve_by == "residents", rules.NO_PAPER)
    require(round_.state != "void", rules.VOID)
    require(round_.state in ("frozen", "open"), rules.TOO_LATE_TO_PRINT)
