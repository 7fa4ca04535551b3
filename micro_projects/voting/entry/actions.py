"""Enter paper ballots, settle differing entries, and declare entry complete."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.journal import actions as journal
from micro_projects.db import bulk
from micro_projects.disclosure.facts import own_parts
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require, require_found
from micro_projects.voting.entry import queries as paper_entry_queries
from micro_projects.voting.paper import numbers as paper_numbers
from micro_projects.voting.paper import queries as paper_queries
from micro_projects.voting.paper import rules as paper_rules
from micro_projects.voting.paper.marks import Marks
from micro_projects.voting.paper.models import PaperEntry, PaperFinish, PaperPass, PaperSettlement
from micro_projects.voting.rounds.actions import disclose_step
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
    sitting = paper_entry_queries.open_pass(round_.id, by.id) or _begin(by, round_, "keyboard", now)
    entry = _enter(by, round_, sitting, serial, marks, now)
    journal.write_audit_entry(by, "paper.enter", round_.ref, now)
    return entry


def enter_file(by: Actor, round_: Round, lines: Sequence[tuple[str, Marks]], now: datetime) -> PaperPass:
    """Record an uploaded file's (serial, marks) rows as one finished entry pass of this worker, all or nothing."""
    permit(by, "paper.enter", round_.place_id, round_.path)
    _require_entering(round_)
    require(lines, paper_rules.NOTHING_ENTERED)
    going_on = paper_entry_queries.open_pass(round_.id, by.id)
    require(going_on is None, paper_rules.FINISH_FIRST)
    there = paper_entry_queries.sheets(round_.id, by.id)
    for serial, _marks in lines:
        if against := there.against(serial):
            raise Refused(against, serial=paper_numbers.serial(serial))
        there.mine.add(serial)
    sitting = write_file(by, round_, lines, now)
    journal.write_audit_entry(by, "paper.enter_file", round_.ref, now, ballots=len(lines))
    return sitting


def write_file(by: Actor, round_: Round, lines: Sequence[tuple[str, Marks]], now: datetime) -> PaperPass:
    """Store an uploaded file of paper ballots as one finished data entry session and return it, without validation
    or an audit entry.
    """
    sitting, at = _begin(by, round_, "file", now), bulk.encode_instant(now)
    same = (round_.id, sitting.id, by.id, at)
    rows = [(*same, serial, marks.content, marks.reason) for serial, marks in lines]
    bulk.insert_rows(PaperEntry, "round_id pass_id by_id at serial content reason", rows)
    sitting.finished_at = now
    db.session.flush()
    return sitting


def _begin(by: Actor, round_: Round, way: str, now: datetime) -> PaperPass:
    """Create and return a worker's data entry pass for paper ballots; `way` is the input method."""
    sitting = PaperPass(round_id=round_.id, by_id=by.id, way=way, began_at=now)
    db.session.add(sitting)
    db.session.flush()
    return sitting


def _enter(
    by: Actor, round_: Round, sitting: PaperPass, serial: str, marks: Marks, now: datetime
) -> PaperEntry:
    """Store and return one reading of a paper ballot.

    Raises `Refused` if its serial number is unknown or cancelled, or it was already entered by this worker or by
    two people.
    """
    shown = paper_numbers.serial(serial)
    sheet = require_found(paper_entry_queries.serial(round_.id, serial), paper_rules.NO_SERIAL, serial=shown)
    require(not sheet.cancelled, paper_rules.CANCELLED, serial=shown)
    before = paper_entry_queries.entries(round_.id, serial)
    require(all(one.by_id != by.id for one in before), paper_rules.ENTERED_BY_YOU, serial=shown)
    require(len(before) < 2, paper_rules.ENTERED_BY_TWO, serial=shown)
    entry = PaperEntry(
        round_id=round_.id,
        serial=serial,
        pass_id=sitting.id,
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
    sitting = paper_entry_queries.open_pass(round_.id, by.id)
    newest = paper_entry_queries.last_of(sitting.id, 1) if sitting else ()
    require(newest, paper_rules.NOTHING_TO_UNDO)
    require(shown in ("", newest[0].serial), paper_rules.NOT_NEWEST)
    newest[0].undone_at = now
    db.session.flush()
    journal.write_audit_entry(by, "paper.undo", round_.ref, now)
    return newest[0].serial


def finish_pass(by: Actor, round_: Round, now: datetime) -> int:
    """Finish the worker's open session of entering paper ballots and return its ballot count.

    Its entries are then compared with the second worker's and cannot be undone.
    """
    permit(by, "paper.enter", round_.place_id, round_.path)
    _require_entering(round_)
    sitting = require_found(paper_entry_queries.open_pass(round_.id, by.id), paper_rules.NOTHING_ENTERED)
    ballots = paper_entry_queries.count_of(sitting.id)
    sitting.finished_at = now
    db.session.flush()
    journal.write_audit_entry(by, "paper.finish_pass", round_.ref, now, ballots=ballots)
    return ballots


def close_pass(by: Actor, round_: Round, person_id: int, now: datetime) -> None:
    """Finish another worker's open session of entering paper ballots in their absence.

    Its entries stand, and each still needs a second entry.
    """
    permit(by, "paper.close_pass", round_.place_id, round_.path)
    _require_entering(round_)
    readers = {one.person_id for one in paper_entry_queries.progress(round_.id)}
    require(person_id in readers, paper_rules.NO_OPEN_PASS)
    sitting = require_found(paper_entry_queries.open_pass(round_.id, person_id), paper_rules.NO_OPEN_PASS)
    ballots = paper_entry_queries.count_of(sitting.id)
    sitting.finished_at = now
    db.session.flush()
    journal.write_audit_entry(by, "paper.close_pass", round_.ref, now, person=person_id, ballots=ballots)


def settle(by: Actor, round_: Round, serial: str, marks: Marks, now: datetime) -> None:
    """Record a third person's ruling on a paper ballot that two workers entered differently.

    Raises `Refused` if there is no open difference or `by` made one of the two entries.
    """
    permit(by, "paper.settle", round_.place_id, round_.path)
    _require_entering(round_)
    shown = paper_numbers.serial(serial)
    there = paper_entry_queries.differences(round_.id, serial)
    require(there and there[0].settlement is None, paper_rules.NO_DIFFERENCE, serial=shown)
    require(by.id not in (there[0].first.by_id, there[0].second.by_id), paper_rules.NOT_A_THIRD)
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
    journal.write_audit_entry(by, "paper.settle", round_.ref, now)


def finish(by: Actor, round_: Round, in_box: int, because: str, now: datetime) -> None:
    """Declare paper entry complete and publish its figures, so that the round can be reconciled.

    `in_box` is the hand count of the ballot box and must match the entries. `because` is a public reason, required
    after the deadline. Raises `Refused` while a pass is open or a ballot is entered only once or unsettled.
    """
    permit(by, "paper.finish", round_.place_id, round_.path)
    _require_entering(round_)
    going_on = paper_entry_queries.open_passes(round_.id)
    require(not going_on, paper_rules.PASSES_OPEN, count=going_on)
    once = paper_entry_queries.read_once(round_.id)
    require(not once, paper_rules.ENTERED_ONCE, count=once)
    found_ = paper_queries.entered(round_.id)
    require(not found_.differing, paper_rules.DIFFERENCES_OPEN, count=found_.differing)
    ballots = found_.valid + found_.invalid
    require(in_box == ballots, paper_rules.BOX_DIFFERS, in_box=in_box, entered=ballots)
    until, sheets = paper_entry_queries.deadline(round_), paper_queries.account(round_.id)
    require(now <= until or because, paper_rules.LATE_BECAUSE, until=until)
    db.session.add(PaperFinish(round_id=round_.id, by_id=by.id, at=now, in_box=in_box, because=because))
    db.session.flush()
    journal.write_audit_entry(by, "paper.finish", round_.ref, now, in_box=in_box)
    disclose_step(
        round_,
        "round.paper_entered",
        FINISHED,
        now,
        {"because": own_parts.mark_user_text(because)} if because else {},
        handed_out=sheets.handed_out,
        used=sheets.used,
        spoiled=sheets.spoiled,
        returned=sheets.returned,
        missing=sheets.missing,
        in_box=in_box,
        invalid=found_.invalid,
        late=now > until,
    )


def _require_entering(round_: Round) -> None:
    """Raise `Refused` unless the round is still accepting the entry of paper ballots."""
    require(round_.state != "void", paper_rules.VOID)
    require(round_.state == "entering", paper_rules.NOT_ENTERING)
    require(paper_queries.finish(round_.id) is None, paper_rules.FINISHED_ALREADY)
