"""Cast web ballots, and open, extend and close a round from the scheduler (P10–P11)."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people.sign_in.tokens import find_live
from micro_projects.deliberation.ballot_box import actions as box_actions
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.jobs import require_due
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refused, require, require_found
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import casting, enrolment, keys, queries, receipts, rules
from micro_projects.voting.rounds.casting_queries import get_voter_statuses
from micro_projects.voting.rounds.households import IN_HOUSEHOLDS
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.outage_extension import after_outages, require_in_time
from micro_projects.voting.rounds.queries import NOBODY, CastingRound
from micro_projects.voting.rounds.rules import MACHINE
from micro_projects.voting.trustees import queries as trustee_queries
from micro_projects.voting.trustees.rules import NOT_KEPT_YET
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.voting.rounds import announcements, notifications
lazy from micro_projects.voting.rounds.roots import Roots, refresh_roots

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
    """Cast a signed-in voter's ballot, and return the receipt if there is one.

    Call within ``begin_write(shared=True)``. `now` is read under the lock, so a ballot is in time exactly if it got
    the lock before closing.
    """
    permit(by, "ballot.cast", round_.place_id, round_.path)
    require_in_time(round_, now)
    casting.lock_box(round_.id)
    entry_id = require_found(queries.voter_of(round_.id, by.id), rules.NOT_VOTER)
    receipt, is_new = casting.put_ballot(round_, entry_id, "web", ballot, word, now, sheet=sheet)
    if is_new:
        audit_trail.write_at_once([(by, "ballot.cast", round_.ref)], now)
    return receipt


def deny_voting(by: Actor, round_: Round, now: datetime) -> None:
    """Record a signed-in voter's "I have not voted"."""
    permit(by, "ballot.cast", round_.place_id, round_.path)
    casting.deny(by, round_, require_found(queries.voter_of(round_.id, by.id), rules.NOT_VOTER), now)


class BallotSubmission(NamedTuple):
    by: Actor
    code: str
    read: Callable[[str], Ballot]
    word: str
    sheet: str
    token: str = ""
    """The sign-in's token, if it has yet to be verified."""


Outcome = receipts.Receipt | Refused | None


def cast_all(sent: Sequence[BallotSubmission], now: datetime) -> list[Outcome]:
    """Cast a batch of web ballots with as few queries as one; return a receipt, None or `Refused` for each."""
    outcomes = {
        code: iter(_cast_in_round(code, [submission for submission in sent if submission.code == code], now))
        for code in sorted({submission.code for submission in sent})  # locks in one order cannot deadlock
    }
    return [next(outcomes[submission.code]) for submission in sent]


def _cast_in_round(code: str, sent: Sequence[BallotSubmission], now: datetime) -> list[Outcome]:
    round_ = queries.casting_of(code)
    if round_ is None:
        return [Refused(rules.NO_ROUND) for _ in sent]
    casting.lock_box(round_.id)
    voters = get_voter_statuses(round_.id, {submission.by.id for submission in sent})
    live_tokens = find_live([submission.token for submission in sent if submission.token])
    outcomes: list[Outcome] = []
    accepted: dict[int, casting.Sealed] = {}
    casters: list[Actor] = []
    for by, _code, read, word, sheet, token in sent:
        try:
            permit(by, "ballot.cast", round_.place_id, round_.path)
            voter = voters.get(by.id, NOBODY)
            require(not token or token in live_tokens, NOT_ALLOWED)
            sealed = casting.seal(round_, voter, "web", read(round_.form), word, now, sheet=sheet)
            if voter.channel:
                casting.require_resent(round_.id, sealed)
            elif first := accepted.get(sealed.entry_id):
                require(first.salt == sealed.salt, rules.ALREADY_VOTED)
            else:
                accepted[sealed.entry_id] = sealed
                casters.append(by)
        except Refused as refused:
            outcomes.append(refused)
        else:
            outcomes.append(sealed.receipt)
    if accepted:
        casting.write(round_, list(accepted.values()))
        audit_trail.write_at_once([(by, "ballot.cast", round_.ref) for by in casters], now)
    return outcomes


def open_round(by: Actor, round_: Round, now: datetime) -> None:
    """Open a frozen round for voting, then publish and announce it (P10). Late key trustees delay its closing."""
    permit(by, "round.run", round_.place_id, round_.path)
    require(now >= round_.opens_at, rules.NOT_OPEN_YET, opens=round_.opens_at)
    require(trustee_queries.may_open(round_), NOT_KEPT_YET)
    enrolment.finish(round_)
    audit_trail.apply_transition(round_, MACHINE, "open", by=by, at=now)
    round_.closes_at += timedelta(days=trustee_queries.late_days(round_))
    disclose_step(round_, "round.opened", OPENED, now, roll=round_.roll_size, closes=round_.closes_at)
    if not round_.has_lost_box:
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
    may_extend = round_.extended_from is None and not round_.has_lost_box
    if may_extend and not rules.enough(voted, round_.roll_size, round_.min_turnout):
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
    """Store the Merkle roots before any ballot is decrypted; `ahead` is reused if still current."""
    current_roots = refresh_roots(round_, ahead)
    round_.mark_root = current_roots.marks
    round_.sealed_root = current_roots.ballots
    db.session.flush()


def roots(round_: Round) -> dict[str, str]:
    """Return the hex roots of who voted (`mark_root`) and of the encrypted ballots (`sealed_root`)."""
    assert round_.mark_root is not None
    assert round_.sealed_root is not None
    return {"mark_root": round_.mark_root.hex(), "sealed_root": round_.sealed_root.hex()}


def enter(by: Actor, round_: Round, now: datetime) -> None:
    """Move a closed round to the state in which paper ballots, if any, are entered."""
    permit(by, "round.run", round_.place_id, round_.path)
    audit_trail.apply_transition(round_, MACHINE, "enter", by=by, at=now)


def few_voted(round_: Round) -> bool:
    """Return whether few people voted.

    With at most 500 voters, ending the round deletes its ballots at once, without the scheduler.
    """
    return sum(queries.turnout(round_.id).values()) <= FEW


def drop_sealed(round_: Round) -> None:
    """Delete all the round's sealed ballots, once they have been decrypted or never will be."""
    box_actions.discard(round_.id)


def disclose_step(
    round_: Round,
    kind: str,
    msgid: str,
    now: datetime,
    extra_facts: Mapping[str, Any] | None = None,
    /,
    **facts: Any,
) -> None:
    """Publish a log entry about the round.

    `facts` fill `msgid` and are logged as data, which `machine` adds to or overrides.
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
    if isinstance(value, Money):
        return value.fen
    return value.isoformat() if isinstance(value, datetime) else value
