"""Enter paper ballots, settle differing entries, and declare entry complete."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.db import bulk
from micro_projects.disclosure.facts import redactable_parts
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require, require_found
from micro_projects.voting.double_entry import queries
from micro_projects.voting.paper import numbers as paper_numbers
from micro_projects.voting.paper import queries as paper_queries
from micro_projects.voting.paper import rules as paper_rules
from micro_projects.voting.paper.marks import Marks
from micro_projects.voting.paper.models import PaperEntry, PaperFinish, PaperPass, PaperSettlement
from micro_projects.voting.rounds.actions import disclose_step
from micro_projects.voting.rounds.frozen_flats import find_involved
from micro_projects.voting.rounds.models import Round
from micro_projects.web.access import permit

FINISHED = N_(
    "%(round)s的纸质选票录完：发出%(handed_out)d张，交来%(used)d张，写坏%(spoiled)d张，退回%(returned)d张，"
    "缺少%(missing)d张；票箱里数出%(in_box)d张，其中%(invalid)d张无效。"
)


def enter(by: Actor, round_: Round, serial: str, marks: Marks, now: datetime) -> PaperEntry:
    """Record one worker's entry of one paper ballot, starting an entry pass if they have none open.

    Raises `Refused` if the serial is unknown or cancelled, or was already entered by this worker or by two others.
    """
    permit(by, "paper.enter", round_.place_id, round_.path)
    _require_entering(round_)
    _require_uninvolved(by, round_)
    entry_pass = queries.open_pass(round_.id, by.id) or _begin_pass(by, round_, "keyboard", now)
    entry = _store_entry(by, round_, entry_pass, serial, marks, now)
    audit_trail.write_audit_entry(by, "paper.enter", round_.ref, now)
    return entry


def enter_file(by: Actor, round_: Round, lines: Sequence[tuple[str, Marks]], now: datetime) -> PaperPass:
    """Record an uploaded file's (serial, marks) rows as one finished entry pass of this worker, all or nothing."""
    permit(by, "paper.enter", round_.place_id, round_.path)
    _require_entering(round_)
    _require_uninvolved(by, round_)
    require(lines, paper_rules.NOTHING_ENTERED)
    open_pass = queries.open_pass(round_.id, by.id)
    require(open_pass is None, paper_rules.FINISH_FIRST)
    serials = queries.sheets(round_.id, by.id)
    for serial, _marks in lines:
        if refusal := serials.against(serial):
            raise Refused(refusal, serial=paper_numbers.serial(serial))
        serials.mine.add(serial)
    entry_pass = write_file(by, round_, lines, now)
    audit_trail.write_audit_entry(by, "paper.enter_file", round_.ref, now, ballots=len(lines))
    return entry_pass


def write_file(by: Actor, round_: Round, lines: Sequence[tuple[str, Marks]], now: datetime) -> PaperPass:
    """Store the file as one finished data entry session, without validation or an audit entry."""
    entry_pass = _begin_pass(by, round_, "file", now)
    at = bulk.encode_instant(now)
    common_values = (round_.id, entry_pass.id, by.id, at)
    rows = [(*common_values, serial, marks.content, marks.reason) for serial, marks in lines]
    bulk.insert_rows(PaperEntry, "round_id pass_id by_id at serial content reason", rows)
    entry_pass.finished_at = now
    db.session.flush()
    return entry_pass


def _begin_pass(by: Actor, round_: Round, input_method: str, now: datetime) -> PaperPass:
    entry_pass = PaperPass(round_id=round_.id, by_id=by.id, way=input_method, began_at=now)
    db.session.add(entry_pass)
    db.session.flush()
    return entry_pass


def _store_entry(
    by: Actor, round_: Round, entry_pass: PaperPass, serial: str, marks: Marks, now: datetime
) -> PaperEntry:
    """Store one reading of a paper ballot. A paper ballot is entered at most twice, by different workers."""
    formatted_serial = paper_numbers.serial(serial)
    sheet = require_found(queries.serial(round_.id, serial), paper_rules.NO_SERIAL, serial=formatted_serial)
    require(not sheet.cancelled, paper_rules.CANCELLED, serial=formatted_serial)
    earlier_entries = queries.entries(round_.id, serial)
    require(
        all(earlier.by_id != by.id for earlier in earlier_entries),
        paper_rules.ENTERED_BY_YOU,
        serial=formatted_serial,
    )
    require(len(earlier_entries) < 2, paper_rules.ENTERED_BY_TWO, serial=formatted_serial)
    entry = PaperEntry(
        round_id=round_.id,
        serial=serial,
        pass_id=entry_pass.id,
        by_id=by.id,
        content=marks.content,
        reason=marks.reason,
        at=now,
    )
    db.session.add(entry)
    db.session.flush()
    return entry


def undo(by: Actor, round_: Round, now: datetime, *, shown: str = "") -> str:
    """Undo the worker's latest paper ballot entry in their open session and return the ballot's serial number.

    If `shown` is given, raises `Refused` unless it is that serial number, so that a stale page undoes nothing else.
    """
    permit(by, "paper.enter", round_.place_id, round_.path)
    _require_entering(round_)
    entry_pass = queries.open_pass(round_.id, by.id)
    newest = queries.list_latest_entries(entry_pass.id, 1) if entry_pass else ()
    require(newest, paper_rules.NOTHING_TO_UNDO)
    require(shown in ("", newest[0].serial), paper_rules.NOT_NEWEST)
    newest[0].undone_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "paper.undo", round_.ref, now)
    return newest[0].serial


def finish_pass(by: Actor, round_: Round, now: datetime) -> int:
    """Finish the worker's pass over the paper ballots.

    Return the ballot count. The entries are then compared with the second worker's, and are final.
    """
    permit(by, "paper.enter", round_.place_id, round_.path)
    _require_entering(round_)
    entry_pass = require_found(queries.open_pass(round_.id, by.id), paper_rules.NOTHING_ENTERED)
    ballots = queries.count_pass_entries(entry_pass.id)
    entry_pass.finished_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "paper.finish_pass", round_.ref, now, ballots=ballots)
    return ballots


def close_pass(by: Actor, round_: Round, person_id: int, now: datetime) -> None:
    """Finish an absent worker's session. Its entries stand, and each still needs a second entry."""
    permit(by, "paper.close_pass", round_.place_id, round_.path)
    _require_entering(round_)
    worker_ids = {progress.person_id for progress in queries.progress(round_.id)}
    require(person_id in worker_ids, paper_rules.NO_OPEN_PASS)
    entry_pass = require_found(queries.open_pass(round_.id, person_id), paper_rules.NO_OPEN_PASS)
    ballots = queries.count_pass_entries(entry_pass.id)
    entry_pass.finished_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "paper.close_pass", round_.ref, now, person=person_id, ballots=ballots)


def settle(by: Actor, round_: Round, serial: str, marks: Marks, now: datetime) -> None:
    """A third person rules on a paper ballot that two workers entered differently."""
    permit(by, "paper.settle", round_.place_id, round_.path)
    _require_entering(round_)
    _require_uninvolved(by, round_)
    formatted_serial = paper_numbers.serial(serial)
    differences = queries.differences(round_.id, serial)
    require(
        differences and differences[0].settlement is None, paper_rules.NO_DIFFERENCE, serial=formatted_serial
    )
    require(by.id not in (differences[0].first.by_id, differences[0].second.by_id), paper_rules.NOT_A_THIRD)
    db.session.add(
        PaperSettlement(
            round_id=round_.id,
            serial=serial,
            content=marks.content,
            reason=marks.reason,
            by_id=by.id,
            at=now,
        )
    )
    db.session.flush()
    audit_trail.write_audit_entry(by, "paper.settle", round_.ref, now)


def finish(by: Actor, round_: Round, in_box: int, because: str, now: datetime) -> None:
    """Declare paper entry complete and publish its figures, so that the round can be reconciled.

    `in_box` is the hand count of the ballot box and must match the entries. `because` is a public reason, required
    after the deadline. Raises `Refused` while a pass is open or a ballot is entered only once or unsettled.
    """
    permit(by, "paper.finish", round_.place_id, round_.path)
    _require_entering(round_)
    open_passes = queries.count_unfinished_passes(round_.id)
    require(not open_passes, paper_rules.PASSES_OPEN, count=open_passes)
    entered_once = queries.count_entered_once(round_.id)
    require(not entered_once, paper_rules.ENTERED_ONCE, count=entered_once)
    totals = paper_queries.entered(round_.id)
    require(not totals.differing, paper_rules.DIFFERENCES_OPEN, count=totals.differing)
    ballots = totals.valid + totals.invalid
    require(in_box == ballots, paper_rules.BOX_DIFFERS, in_box=in_box, entered=ballots)
    deadline = queries.deadline(round_)
    sheets = paper_queries.account(round_.id)
    require(now <= deadline or because, paper_rules.LATE_BECAUSE, until=deadline)
    db.session.add(PaperFinish(round_id=round_.id, by_id=by.id, at=now, in_box=in_box, because=because))
    db.session.flush()
    audit_trail.write_audit_entry(by, "paper.finish", round_.ref, now, in_box=in_box)
    disclose_step(
        round_,
        "round.paper_entered",
        FINISHED,
        now,
        {"because": redactable_parts.mark_user_text(because)} if because else {},
        handed_out=sheets.handed_out,
        used=sheets.used,
        spoiled=sheets.spoiled,
        returned=sheets.returned,
        missing=sheets.missing,
        in_box=in_box,
        invalid=totals.invalid,
        late=now > deadline,
    )


def _require_uninvolved(by: Actor, round_: Round) -> None:
    require(by.id not in find_involved(round_.id), paper_rules.INVOLVED)


def _require_entering(round_: Round) -> None:
    require(round_.state != "void", paper_rules.VOID)
    require(round_.state == "entering", paper_rules.NOT_ENTERING)
    require(paper_queries.finish(round_.id) is None, paper_rules.FINISHED_ALREADY)
