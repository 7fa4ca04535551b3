"""Track paper ballot sheets: handed out to a worker, handed in by a voter, spoiled, or returned unused."""

from __future__ import annotations

from datetime import datetime
from typing import Any, cast

from sqlalchemy import ColumnElement, CursorResult, func, select, update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people.models import RollEntry
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.voting.double_entry import queries as double_entry_queries
from micro_projects.voting.paper import notifications, numbers, sheet_queries
from micro_projects.voting.paper import rules as paper_rules
from micro_projects.voting.paper.models import PaperIssue, PaperSerial, PaperStub
from micro_projects.voting.rounds import casting, households, queries, rules
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.outage_extension import require_in_time
from micro_projects.web.access import permit

_UNTIL_RECONCILED = ("frozen", "open", "closed", "entering")


def hand_out(
    by: Actor, round_: Round, first: int, last: int, purpose: str, to_id: int, now: datetime
) -> PaperIssue:
    """Hand ballot sheets to a worker.

    The worker `to_id` becomes accountable for the sheets with stubs `first` to `last`.
    """
    permit(by, "paper.hand_out", round_.place_id, round_.path)
    require(round_.state != "void", paper_rules.VOID)
    require(round_.state in ("frozen", "open"), paper_rules.TOO_LATE_TO_PRINT)
    require(first <= last, paper_rules.BACKWARDS)
    require(purpose in paper_rules.PURPOSES, paper_rules.NOT_A_HOLDER)
    require(to_id in sheet_queries.workers(round_, now), paper_rules.NOT_A_HOLDER)
    issue = write_issue(by, round_, first, last, purpose, to_id, now)
    audit_trail.write_audit_entry(
        by, "paper.hand_out", round_.ref, now, to=to_id, first=first, last=last, purpose=purpose
    )
    return issue


def write_issue(
    by: Actor, round_: Round, first: int, last: int, purpose: str, to_id: int, now: datetime
) -> PaperIssue:
    """Record that the ballot sheets with stubs `first` to `last` were issued to worker `to_id` and return the
    record, without permission checks or an audit entry.

    Raises `Refused` if a sheet is unavailable.
    """
    issue = PaperIssue(
        round_id=round_.id, first=first, last=last, purpose=purpose, to_id=to_id, by_id=by.id, at=now
    )
    db.session.add(issue)
    db.session.flush()
    statement = update(PaperStub).where(_match_stub_range(round_, first, last), PaperStub.issue_id.is_(None))
    unavailable = (last - first + 1) - cast(
        CursorResult[Any], db.session.execute(statement.values(issue_id=issue.id))
    ).rowcount
    require(unavailable == 0, paper_rules.NOT_READY, count=unavailable)
    return issue


def hand_in(by: Actor, round_: Round, entry: RollEntry, number: int, press: str, now: datetime) -> None:
    """Register a voter's paper ballot: mark the roll and use stub `number`.

    No row or audit entry links the voter to the stub. `press` is the form's token, which makes a repeated submission
    harmless.
    """
    permit(by, "paper.hand_in", round_.place_id, round_.path)
    require("paper" in round_.channels.split(), paper_rules.NO_PAPER)
    stub = _require_stub(round_, number)
    voter = require_found(queries.voter_of(round_.id, entry.person_id), rules.NOT_VOTER)
    voter_status = queries.get_entry_status(round_.id, voter)
    if voter_status.channel == "paper" and stub.ended == "used" and press and stub.press == press:
        return
    require_in_time(round_, now)
    _require_outstanding(
        stub
    )  # first, so that asking whether somebody has voted risks a ballot in their name
    require(voter_status.channel is None, paper_rules.HAS_VOTED)
    casting.hand_in(round_, voter, now)
    stub.ended = "used"
    stub.press = press
    db.session.flush()
    audit_trail.write_audit_entry(by, "paper.hand_in", round_.ref, now, on_behalf_of=entry.person_id)
    notifications.handed_in(households.people_of(round_.id, [voter]), round_, now)


def deny_at_counter(by: Actor, round_: Round, entry: RollEntry, number: int, now: datetime) -> None:
    """Record "I have not voted" for a resident whose paper ballot, with stub `number`, was refused.

    That sheet is spoiled, so a worker who invents denials uses up sheets that are accounted for in public.
    """
    permit(by, "paper.hand_in", round_.place_id, round_.path)
    stub = _require_stub(round_, number)
    _require_outstanding(stub)
    stub.ended = "spoiled"
    audit_trail.write_audit_entry(by, "paper.spoil", round_.ref, now, stub=number)
    voter = require_found(queries.voter_of(round_.id, entry.person_id), rules.NOT_VOTER)
    casting.deny(by, round_, voter, now, on_behalf_of=entry.person_id)


def spoil(by: Actor, round_: Round, number: int, serial: str, now: datetime) -> None:
    """Record a sheet as spoiled.

    `number` is the stub. The `serial`, if given, is cancelled so that it cannot be entered.
    """
    permit(by, "paper.account", round_.place_id, round_.path)
    require(round_.state != "void", paper_rules.VOID)
    require(round_.state in _UNTIL_RECONCILED, paper_rules.RECONCILED)
    stub = _require_stub(round_, number)
    _require_outstanding(stub)
    if serial:
        _cancel_serial(round_, serial)
    stub.ended = "spoiled"
    db.session.flush()
    audit_trail.write_audit_entry(by, "paper.spoil", round_.ref, now, stub=number)


def take_back(by: Actor, round_: Round, first: int, last: int, now: datetime) -> int:
    """Record the outstanding stubs `first` to `last` as returned unused, and return how many."""
    permit(by, "paper.account", round_.place_id, round_.path)
    require(round_.state != "void", paper_rules.VOID)
    require(round_.state in _UNTIL_RECONCILED, paper_rules.RECONCILED)
    require(first <= last, paper_rules.BACKWARDS)
    is_outstanding = (
        _match_stub_range(round_, first, last) & PaperStub.issue_id.is_not(None) & (PaperStub.ended == "")
    )
    returned_count = db.session.scalars(select(func.count()).where(is_outstanding)).one()
    require(returned_count, paper_rules.RETURN_NONE)
    db.session.execute(update(PaperStub).where(is_outstanding).values(ended="returned"))
    audit_trail.write_audit_entry(
        by, "paper.take_back", round_.ref, now, first=first, last=last, sheets=returned_count
    )
    return returned_count


def _match_stub_range(round_: Round, first: int, last: int) -> ColumnElement[bool]:
    return (PaperStub.round_id == round_.id) & PaperStub.number.between(first, last)


def _require_stub(round_: Round, number: int) -> PaperStub:
    formatted_number = numbers.stub(number)
    return require_found(
        db.session.get(PaperStub, (round_.id, number)), paper_rules.NO_STUB, number=formatted_number
    )


def _require_outstanding(stub: PaperStub) -> None:
    formatted_number = numbers.stub(stub.number)
    require(stub.issue_id is not None, paper_rules.NOT_HANDED_OUT, number=formatted_number)
    outcome_label = paper_rules.ENDED.get(stub.ended, "")
    require(not stub.ended, paper_rules.ENDED_ALREADY, number=formatted_number, ended=outcome_label)


def _cancel_serial(round_: Round, serial: str) -> None:
    digits = numbers.read_serial(serial)
    entered = double_entry_queries.entries(round_.id, digits)
    require(not entered, paper_rules.ENTERED_ALREADY, serial=numbers.serial(digits))
    cancelled = db.session.execute(
        update(PaperSerial)
        .where(
            PaperSerial.round_id == round_.id,
            PaperSerial.serial == digits,
            PaperSerial.run_id.is_(None),
            ~PaperSerial.cancelled,
        )
        .values(cancelled=True)
        .returning(PaperSerial.serial)
    ).first()
    if not cancelled:
        known_serial = double_entry_queries.serial(round_.id, digits)
        refusal = paper_rules.CANCELLED_BEFORE if known_serial else paper_rules.NO_SERIAL
        raise Refused(refusal, serial=numbers.serial(digits))
