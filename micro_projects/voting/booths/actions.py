"""Announce and close booth shifts, and check voters in with a one-time code for the tablet."""

from __future__ import annotations

import secrets
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.voting.codes import keys as code_keys
from micro_projects.voting.codes import notifications as code_notifications
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.codes import rules as code_rules
from micro_projects.voting.codes.models import BoothCheckin, BoothShift
from micro_projects.voting.rounds import casting, households, rules
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.trustees.queries import get_closing_time
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

OPENED = N_("%(round)s的投票点：%(venue)s，从%(starts)s开到%(ends)s。带身份证来，当场投票。")
CLOSED = N_("%(round)s的投票点（%(venue)s）提前关闭，开到%(ends)s为止。")
TAKEN_BACK = N_("%(round)s原定%(starts)s开放的投票点（%(venue)s）取消，不再开放。")


def open_shift(
    by: Actor, round_: Round, venue: str, starts: datetime, ends: datetime, now: datetime
) -> BoothShift:
    """Create and publish a booth shift."""
    permit(by, "booth.open", round_.place_id, round_.path)
    require("booth" in round_.channels.split() and not round_.without_vote, code_rules.NO_BOOTHS)
    require(round_.state != "void", rules.ROUND_VOID)
    require(round_.state in ("frozen", "open"), code_rules.BOOTHS_OVER, closes=round_.closes_at)
    code_rules.require_hours(starts, ends, round_.opens_at, get_closing_time(round_, now), now)
    shift = BoothShift(
        round_id=round_.id,
        number=code_queries.next_number(BoothShift, round_.id),
        token=secrets.token_urlsafe(12),
        venue=venue,
        starts_at=starts,
        ends_at=ends,
        opened_by=by.id,
        opened_at=now,
        closed_at=None,
    )
    db.session.add(shift)
    db.session.flush()
    audit_trail.write_audit_entry(by, "booth.open", round_.ref, now, shift=shift.number)
    _disclose_shift("round.booth_opened", OPENED, round_, shift, now)
    return shift


def close_shift(by: Actor, round_: Round, shift: BoothShift, now: datetime) -> None:
    """End or cancel a shift: no more codes are accepted, but a voter at the tablet may finish."""
    permit(by, "booth.close", round_.place_id, round_.path)
    db.session.refresh(shift)
    require(not shift.taken_back, code_rules.BOOTH_TAKEN_BACK)
    require(shift.closed_at is None and now < shift.ends_at, code_rules.BOOTH_NOT_OPEN, **hours(shift))
    shift.closed_at = now
    audit_trail.write_audit_entry(by, "booth.close", round_.ref, now, shift=shift.number)
    _disclose_shift("round.booth_closed", TAKEN_BACK if shift.taken_back else CLOSED, round_, shift, now)


def _disclose_shift(kind: str, msgid: str, round_: Round, shift: BoothShift, now: datetime) -> None:
    ends = shift.starts_at if shift.taken_back else shift.until
    disclose_about(
        round_,
        kind,
        build_message(msgid, round=round_.code, venue=shift.venue, starts=shift.starts_at, ends=ends),
        at=now,
        facts={
            "round": round_.code,
            "shift": shift.number,
            "venue": shift.venue,
            "starts": shift.starts_at.isoformat(),
            "ends": ends.isoformat(),
        },
    )


def hours(shift: BoothShift) -> dict[str, datetime]:
    return {"starts": shift.starts_at, "ends": shift.until}


class CheckedIn(NamedTuple):
    """A one-time booth code, shown once, and its expiry time."""

    code: str
    expires_at: datetime


def check_in(by: Actor, round_: Round, shift: BoothShift, entry_id: int, now: datetime) -> CheckedIn:
    """Issue a one-time tablet code to a voter whose identity the worker has checked, cancelling any earlier unused
    one.

    Notifies the voter. Raises `Refused` if the booth is not open or the voter has handed in a paper ballot.
    """
    permit(by, "booth.check_in", round_.place_id, round_.path)
    db.session.refresh(shift)
    require(not shift.taken_back, code_rules.BOOTH_TAKEN_BACK)
    staffed = shift.round_id == round_.id and code_rules.staffed(shift, now)
    require(staffed, code_rules.BOOTH_NOT_OPEN, **hours(shift))
    require(casting.require_voter(round_, entry_id, now).channel != "paper", code_rules.HAS_PAPER)
    code_keys.make()
    db.session.execute(
        update(BoothCheckin)
        .where(
            BoothCheckin.round_id == round_.id,
            BoothCheckin.entry_id == entry_id,
            BoothCheckin.cancelled_at.is_(None),
            ~BoothCheckin.used,
        )
        .values(cancelled_at=now)
    )
    code = base32.generate_code(code_rules.BOOTH_LENGTH)
    mac = code_keys.booth(shift.token, code)
    assert mac is not None, "the key was made just before"
    row = BoothCheckin(
        shift_id=shift.id,
        round_id=round_.id,
        entry_id=entry_id,
        mac=mac,
        by_id=by.id,
        at=now,
        expires_at=code_rules.expires(now, shift.ends_at, round_.closes_at),
        cancelled_at=None,
        used=False,
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(by, "booth.check_in", round_.ref, now, shift=shift.number, entry=entry_id)
    code_notifications.checked_in(households.people_of(round_.id, [entry_id]), round_, shift, now)
    return CheckedIn(base32.grouped(code, code_rules.BOOTH_GROUP), row.expires_at)
