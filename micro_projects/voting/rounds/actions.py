"""Cast web ballots, and open, extend and close a round from the scheduler (P10–P11)."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from sqlalchemy import delete

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people.sign_in.tokens import find_live
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.jobs import require_due
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refused, require, require_found
from micro_projects.kernel.subject import Subject
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import (
    announcements,
    casting,
    enrolment,
    keys,
    notifications,
    queries,
    receipts,
    rules,
)
from micro_projects.voting.rounds.casting_queries import get_voter_statuses
from micro_projects.voting.rounds.households import IN_HOUSEHOLDS
from micro_projects.voting.rounds.models import Round, SealedBallot
from micro_projects.voting.rounds.outage_extension import after_outages
from micro_projects.voting.rounds.queries import NOBODY, CastingRound
from micro_projects.voting.rounds.replacements import notify_of_replacement
from micro_projects.voting.rounds.roots import Roots, refresh_roots
from micro_projects.voting.rounds.rules import MACHINE
from micro_projects.voting.trustees import queries as trustee_queries
from micro_projects.voting.trustees.rules import NOT_KEPT_YET
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.i18n.messages import build_message

OPENED = N_("%(round)s开始投票：名册%(roll)d人，到%(closes)s截止。")
EXTENDED = N_(
    "%(round)s到截止时有%(voted)d人投票，不到名册%(roll)d人的规定比例，延长一次，到%(closes)s截止。"
)
EXTENDED_FOR_NONE = N_("%(round)s到截止时没有人投票，延长一次，到%(closes)s截止。")
MADE_UP = N_("%(round)s投票期间系统曾无法访问，补足耽误的天数，到%(closes)s截止。")
CLOSED = N_("%(round)s投票截止：名册%(roll)d人，%(voted)d人投票。选票和名册登记的指纹已在开启之前公布。")
FEW = 500
"""The most ballots that a transaction hashes and deletes alongside its other work."""


def cast(
    by: Actor, round_: Round | CastingRound, ballot: Ballot, word: str, now: datetime, *, sheet: str = ""
) -> receipts.Receipt | None:
    """Cast a signed-in voter's ballot, replacing any earlier one (invariant 4), and return the receipt if there is
    one.

    Call within ``begin_write(shared=True)``. `now` is read under the lock, so a ballot is in time exactly if it got
    the lock before closing.
    """
    permit(by, "ballot.cast", round_.place_id, round_.path)
    voter_status = queries.get_voter_status(round_.id, by.id)
    sealed = casting.seal(round_, voter_status, channel="web", ballot=ballot, word=word, now=now, sheet=sheet)
    casting.write([sealed])
    notify_of_replacement(round_, voter_status, "web", now, by.id)
    audit_trail.write_at_once([(by, "ballot.cast", round_.ref)], now)
    return sealed.receipt


class BallotSubmission(NamedTuple):
    """A submitted web ballot awaiting a batch. `read` parses it for the round's ballot form."""

    by: Actor
    code: str
    read: Callable[[str], Ballot]
    word: str
    sheet: str
    token: str = ""
    """The sign-in's token, if it has yet to be verified."""


def cast_all(sent: Sequence[BallotSubmission], now: datetime) -> list[receipts.Receipt | Refused | None]:
    """Cast a batch of web ballots with as few queries as one; return a receipt, None or `Refused` for each, in
    order.
    """
    rounds = {code: queries.casting_of(code) for code in {submission.code for submission in sent}}
    voters = {
        code: get_voter_statuses(
            round_.id, {submission.by.id for submission in sent if submission.code == code}
        )
        for code, round_ in rounds.items()
        if round_
    }
    live_tokens = find_live([submission.token for submission in sent if submission.token])
    results: list[receipts.Receipt | Refused | None] = []
    sealed: list[casting.Sealed] = []
    audit_entries: list[tuple[Actor, str, Subject]] = []
    for submission in sent:
        try:
            round_ = require_found(rounds[submission.code], rules.NO_ROUND)
            permit(submission.by, "ballot.cast", round_.place_id, round_.path)
            voter_status = voters[submission.code].get(submission.by.id, NOBODY)
            require(not submission.token or submission.token in live_tokens, NOT_ALLOWED)
            ballot = submission.read(round_.form)
            sealed.append(
                casting.seal(
                    round_,
                    voter_status,
                    channel="web",
                    ballot=ballot,
                    word=submission.word,
                    now=now,
                    sheet=submission.sheet,
                )
            )
        except Refused as refused:
            results.append(refused)
        else:
            notify_of_replacement(round_, voter_status, "web", now, submission.by.id)
            results.append(sealed[-1].receipt)
            audit_entries.append((submission.by, "ballot.cast", round_.ref))
    if sealed:
        casting.write(sealed)
        audit_trail.write_at_once(audit_entries, now)
    return results


def open_round(by: Actor, round_: Round, now: datetime) -> None:
    """Open a frozen round for voting, then publish and announce it (P10). Late key trustees delay its closing."""
    permit(by, "round.run", round_.place_id, round_.path)
    require(now >= round_.opens_at, rules.NOT_OPEN_YET, opens=round_.opens_at)
    require(trustee_queries.may_open(round_), NOT_KEPT_YET)
    enrolment.finish(round_)
    audit_trail.apply_transition(round_, MACHINE, "open", by=by, at=now)
    round_.closes_at += timedelta(days=trustee_queries.late_days(round_))
    disclose_step(round_, "round.opened", OPENED, now, roll=round_.roll_size, closes=round_.closes_at)
    announcements.began(round_, now)


def close_round(by: Actor, round_: Round, now: datetime, ahead: Roots | None = None) -> None:
    """Close voting and publish the Merkle roots of who voted and of the encrypted ballots, or extend it: first for
    outages, then once for low turnout.

    `ahead` holds the roots, if computed before the transaction.
    """
    permit(by, "round.run", round_.place_id, round_.path)
    require(now >= round_.closes_at, rules.NOT_ROUND_YET)
    by_channel = queries.turnout(round_.id)
    voted = sum(by_channel.values())
    facts = {"roll": round_.roll_size, "voted": voted}
    if new_closing := after_outages(round_, now):
        round_.closes_at = new_closing
        audit_trail.write_audit_entry(by, "round.extend", round_.ref, now, **facts, reason="outage")
        disclose_step(round_, "round.extended", MADE_UP, now, **facts, closes=new_closing)
        announcements.announce_extension(round_, now)
        notifications.leave_box_shut(round_, now)
        return
    if round_.extended_from is None and not rules.enough(voted, round_.roll_size, round_.min_turnout):
        require_due(not keys.is_lost(round_))  # Wait until the round is voided or its key is found.
        round_.extended_from = round_.closes_at
        round_.closes_at = rules.extended_until(round_.closes_at, round_.extension_days, now)
        audit_trail.write_audit_entry(by, "round.extend", round_.ref, now, **facts)
        msgid = EXTENDED if round_.min_turnout else EXTENDED_FOR_NONE
        disclose_step(round_, "round.extended", msgid, now, **facts, closes=round_.closes_at)
        notifications.leave_box_shut(round_, now)
        return
    audit_trail.apply_transition(round_, MACHINE, "close", by=by, at=now, **facts)
    fix_roots(round_, ahead)
    disclose_step(round_, "round.closed", CLOSED, now, **facts, turnout=by_channel, **roots(round_))


def fix_roots(round_: Round, ahead: Roots | None = None) -> None:
    """Store on the round the Merkle roots of who voted and of the encrypted ballots, before any ballot is
    decrypted. `ahead` is reused if still current.
    """
    current_roots = refresh_roots(round_, ahead)
    round_.mark_root = current_roots.marks
    round_.sealed_root = current_roots.ballots
    db.session.flush()


def roots(round_: Round) -> dict[str, str]:
    """Return the round's Merkle roots of who voted (``mark_root``) and of the encrypted ballots (``sealed_root``)
    in hex, for publication.
    """
    assert round_.mark_root is not None
    assert round_.sealed_root is not None
    return {"mark_root": round_.mark_root.hex(), "sealed_root": round_.sealed_root.hex()}


def enter(by: Actor, round_: Round, now: datetime) -> None:
    """Move a closed round to the state in which paper ballots, if any, are entered."""
    permit(by, "round.run", round_.place_id, round_.path)
    audit_trail.apply_transition(round_, MACHINE, "enter", by=by, at=now)


def few_voted(round_: Round) -> bool:
    """Return whether at most 500 people voted, so that ending the round can delete its ballots at once instead of
    leaving that to the scheduler.
    """
    return sum(queries.turnout(round_.id).values()) <= FEW


def drop_sealed(round_: Round) -> None:
    """Delete all the round's sealed ballots, once they have been decrypted or never will be."""
    db.session.flush()
    db.session.execute(delete(SealedBallot).where(SealedBallot.round_id == round_.id))


def disclose_step(
    round_: Round,
    kind: str,
    msgid: str,
    now: datetime,
    extra_facts: Mapping[str, str] | None = None,
    /,
    **facts: Any,
) -> None:
    """Write a public log entry about the round: the message `msgid` filled from `facts`, and the facts as data.

    `machine` adds to or overrides the machine-readable facts.
    """
    message_params = {name: value for name, value in facts.items() if not isinstance(value, dict)}
    msgid = IN_HOUSEHOLDS.get(msgid, msgid) if round_.unit == "household" else msgid
    serialized = {name: _serialize_fact(value) for name, value in facts.items()}
    disclose_about(
        round_,
        kind,
        build_message(msgid, round=round_.code, **message_params),
        at=now,
        facts={"round": round_.code, **serialized, **(extra_facts or {})},
    )


def _serialize_fact(value: Any) -> Any:
    """Convert a fact for the log: a datetime to ISO text and money to fen."""
    if isinstance(value, Money):
        return value.fen
    return value.isoformat() if isinstance(value, datetime) else value
