"""Take, confirm and return key shares; destroy and restore the round's key; remind late trustees.

Key files are deleted after the commit (`delete_confirmed_share`), or by the scheduler after a crash.
"""

from __future__ import annotations

import random
from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import Calendar, add_working_days
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.voting.rounds.actions import disclose_step
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.trustees import files, mnemonics, notifications, queries, rules
from micro_projects.voting.trustees.mnemonics import Share
from micro_projects.voting.trustees.models import KeyShare, KeySplit
from micro_projects.web.access import permit

KEPT = N_(
    "%(round)s的开票钥匙已经分成三份，召集人、居务监督委员会和审计员各保管一份，服务器上不再有钥匙。"
    "截止以后，其中两份合起来才能开票。"
)
RETURNED = N_("%(round)s有两份开票钥匙交回，合成的钥匙与冻结时公布的公钥相符，可以开票。")
LATE_TAKING = N_("%(round)s到了开始投票的时间，开票钥匙还有%(missing)d份没有分好，开始投票的时间推迟。")
LATE_RETURNING = N_("%(round)s截止后到期仍没有两份开票钥匙交回，还差%(missing)d份，暂时不能开票。")


# Before voting opens


def notify_trustees_on_freeze(round_: Round, by: Actor, now: datetime) -> None:
    if queries.has_trustees(round_):
        for seat, person_ids in _find_pending_trustees(round_, "take", now).items():
            notifications.ask(person_ids, round_, seat, step="take", until=return_by(round_), now=now)


def take(by: Actor, round_: Round, seat: str, now: datetime) -> Share:
    """Assign the seat's key share to the trustee and return it, splitting the key on first use.

    It can be shown again until confirmed. Raises `Refused` if someone else holds the seat or the trustee has seen
    another seat's share.
    """
    permit(by, "round.take_share", round_.place_id, round_.path)
    require(queries.has_trustees(round_), rules.NO_KEEPERS)
    require(seat in rules.SEATS and by.holds_own(frozenset({seat}), round_.path), rules.NOT_A_KEEPER)
    require(round_.state == "frozen", rules.TAKE_LATER)
    seat_share = _get_valid_shares(round_, now).get(seat)
    if seat_share is not None:
        holder_name = people_queries.names([seat_share.person_id]).get(seat_share.person_id, "")
        require(seat_share.person_id == by.id, rules.SEAT_TAKEN, name=holder_name)
        require(seat_share.confirmed_at is None, rules.CONFIRMED)
        audit_trail.write_audit_entry(by, "round.show_share", round_.ref, now, seat=seat)
        return files.read_unconfirmed_share(round_.code, seat)
    require(by.id not in queries.find_barred([round_.id])[round_.id, seat], rules.ONE_SHARE)
    if queries.split_of(round_.id) is None:
        files.split(round_.code)
        db.session.add(KeySplit(round_id=round_.id, made_at=now, given_up_at=None, restored_at=None))
        db.session.flush()
    share = files.read_unconfirmed_share(round_.code, seat)
    db.session.merge(_build_share_record(by, round_, seat, share, now))
    audit_trail.write_audit_entry(by, "round.take_share", round_.ref, now, seat=seat)
    return share


def _get_valid_shares(round_: Round, now: datetime) -> dict[str, KeyShare]:
    valid_shares = queries.filter_valid_shares(round_, queries.list_taken_shares(round_.id), now)
    return {share.seat: share for share in valid_shares}


def _build_share_record(by: Actor, round_: Round, seat: str, share: Share, now: datetime) -> KeyShare:
    """Build the record of a trustee taking a key share, choosing at random the words they must later confirm."""
    positions = rules.pick_confirmation_positions(random.SystemRandom())
    return KeyShare(
        round_id=round_.id,
        seat=seat,
        person_id=by.id,
        fingerprint=mnemonics.fingerprint(share),
        asked=" ".join(map(str, positions)),
        taken_at=now,
        confirmed_at=None,
        returned_at=None,
        returned_by=None,
    )


def confirm(by: Actor, round_: Round, typed: Sequence[str], now: datetime) -> KeyShare:
    """Confirm that a key trustee has written down their share, by checking the requested words they `typed`; return
    the share's record.

    Raises `Refused` if a word differs. The caller deletes the server's copy after the commit
    (`delete_confirmed_share`).
    """
    permit(by, "round.take_share", round_.place_id, round_.path)
    own_share = _require_own_share(by, queries.list_taken_shares(round_.id))
    require(own_share.confirmed_at is None, rules.CONFIRMED)
    require(round_.state == "frozen", rules.TAKE_LATER)
    share = files.read_unconfirmed_share(round_.code, own_share.seat)
    for position, word in zip(map(int, own_share.asked.split()), typed, strict=True):
        require(mnemonics.read_word(word, position) == share[position - 1], rules.WORDS_DIFFER, at=position)
    own_share.confirmed_at = now
    audit_trail.write_audit_entry(by, "round.confirm_share", round_.ref, now, seat=own_share.seat)
    return own_share


def _require_own_share(by: Actor, shares: Sequence[KeyShare]) -> KeyShare:
    for share in shares:
        if share.person_id == by.id:
            return share
    raise Refused(rules.NOT_TAKEN)


def delete_confirmed_share(round_: Round, seat: str) -> None:
    """Delete the server's copy of a confirmed key share.

    Call this after the commit. The third confirmation also destroys the round's private key.
    """
    files.forget(round_.code, seat)
    confirmed = [share for share in queries.list_taken_shares(round_.id) if share.confirmed_at]
    if rules.are_all_confirmed(confirmed) and round_.state == "frozen":
        files.give_up(round_.code)


def destroy_server_key(by: Actor, round_: Round, now: datetime) -> None:
    """Destroy the server's copy of the round's key once all three shares are confirmed, and publish that."""
    permit(by, "round.run", round_.place_id, round_.path)
    split = queries.split_of(round_.id)
    shares = _list_shares_in_seat_order(round_)
    require(
        split is not None
        and rules.are_all_confirmed([key_share for key_share in shares if key_share.confirmed_at]),
        rules.NOT_KEPT_YET,
    )
    assert split is not None
    files.give_up(round_.code)
    split.given_up_at = now
    audit_trail.write_audit_entry(by, "round.give_up_key", round_.ref, now)
    _disclose_trustees(round_, "round.keepers", KEPT, shares, now)


# After closing


def give_back(by: Actor, round_: Round, typed: str, now: datetime) -> None:
    """Verify a key share typed in after closing and store it in the key folder until a second one arrives."""
    permit(by, "round.return_share", round_.place_id, round_.path)
    require(queries.has_trustees(round_), rules.NO_KEEPERS)
    shares = queries.list_taken_shares(round_.id)
    own_shares = [
        key_share
        for key_share in shares
        if by.id == key_share.person_id or by.holds_own(frozenset({key_share.seat}), round_.path)
    ]
    require(own_shares, rules.NOT_A_KEEPER)
    require(round_.state != "void" and round_.resolve_by == "residents", rules.NEVER_OPENED)
    require(round_.opened_at is None, rules.OPENED)
    require(round_.state in queries.AFTER and round_.sealed_root is not None, rules.RETURN_LATER)
    require(all(share.returned_by != by.id for share in shares), rules.RETURNED)
    share = mnemonics.read(typed)
    matching_share = next(
        (key_share for key_share in own_shares if key_share.fingerprint == mnemonics.fingerprint(share)),
        None,
    )
    require(matching_share is not None, rules.NOT_YOURS)
    assert matching_share is not None
    require(matching_share.returned_at is None, rules.RETURNED)
    files.keep_returned(round_.code, matching_share.seat, share)
    matching_share.returned_at = now
    matching_share.returned_by = by.id
    audit_trail.write_audit_entry(by, "round.return_share", round_.ref, now, seat=matching_share.seat)


def restore(by: Actor, round_: Round, now: datetime) -> None:
    """Rebuild the private key from two returned shares, check it against the round's public key, and publish that."""
    permit(by, "round.run", round_.place_id, round_.path)
    split = queries.split_of(round_.id)
    returned = [share for share in _list_shares_in_seat_order(round_) if share.returned_at]
    require(split is not None and rules.enough(returned), rules.NOT_TWO_YET)
    assert split is not None and round_.public_key is not None
    files.restore(round_.code, [share.seat for share in returned], round_.public_key)
    split.restored_at = now
    audit_trail.write_audit_entry(by, "round.restore_key", round_.ref, now)
    _disclose_trustees(round_, "round.key_returned", RETURNED, returned, now)


def _list_shares_in_seat_order(round_: Round) -> list[KeyShare]:
    return sorted(queries.list_taken_shares(round_.id), key=lambda share: rules.number_of(share.seat))


def _disclose_trustees(
    round_: Round, kind: str, msgid: str, shares: Sequence[KeyShare], now: datetime
) -> None:
    """Publish a log entry with each trustee's seat, share fingerprint and full name (a separate, redactable part)."""
    names = people_queries.names([share.person_id for share in shares])
    facts: dict[str, Any] = {
        "keepers": [
            {
                "fingerprint": share.fingerprint.hex(),
                "name": mark_person_name(names[share.person_id]),
                "role": share.seat,
            }
            for share in shares
        ]
    }
    disclose_step(round_, kind, msgid, now, facts)


# Reminders and delays


def return_by(round_: Round, working_days: Calendar | None = None) -> datetime:
    """Return the deadline for returning key shares. `working_days` is the calendar; it is loaded if omitted."""
    return add_working_days(round_.closes_at, rules.RETURN_DAYS, working_days or place_queries.calendar())


def remind_at(round_: Round) -> datetime:
    """Return when trustees without a confirmed share are reminded: one day before opening."""
    return round_.opens_at - timedelta(days=1)


def remind(by: Actor, round_: Round, step: str, now: datetime) -> None:
    """Notify the trustees who have not yet completed `step` ("take" or "return")."""
    permit(by, "round.run", round_.place_id, round_.path)
    for seat, person_ids in _find_pending_trustees(round_, step, now).items():
        notifications.ask(person_ids, round_, seat, step, until=return_by(round_), now=now)
    audit_trail.write_audit_entry(by, "round.remind_keepers", round_.ref, now, step=step)


def report_late_trustees(by: Actor, round_: Round, step: str, now: datetime) -> None:
    """Notify the trustees who are late with `step` ("take" or "return") and publish their seats."""
    permit(by, "round.run", round_.place_id, round_.path)
    missing = _find_pending_trustees(round_, step, now)
    for seat, person_ids in missing.items():
        notifications.ask(person_ids, round_, seat, step, until=return_by(round_), now=now)
    audit_trail.write_audit_entry(by, "round.keepers_late", round_.ref, now, step=step, seats=sorted(missing))
    shortfall = len(missing) if step == "take" else mnemonics.NEEDED - (mnemonics.SHARES - len(missing))
    facts: dict[str, Any] = {"keepers": [{"role": seat} for seat in missing], "step": step}
    msgid = LATE_TAKING if step == "take" else LATE_RETURNING
    disclose_step(round_, "round.keepers_late", msgid, now, facts, missing=max(1, shortfall))


def _find_pending_trustees(round_: Round, step: str, now: datetime) -> dict[str, list[int]]:
    """Map each seat that has not done `step` (`take` or `return`) to the ids of the people to remind."""
    shares = _get_valid_shares(round_, now)
    pending: dict[str, list[int]] = {}
    for seat in rules.SEATS:
        share = shares.get(seat)
        done = share and (share.confirmed_at if step == "take" else share.returned_at)
        if not done:
            pending[seat] = [share.person_id] if share else queries.list_eligible_people(round_, seat, now)
    return pending
