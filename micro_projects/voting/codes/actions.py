"""Issue voting-letter codes, and cast ballots with a letter or booth code."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from sqlalchemy import func, select, update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import actions as people_actions
from micro_projects.db import bulk
from micro_projects.disclosure.extensions.rules import DAYS_OWED
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.kernel.tlog import merkle
from micro_projects.voting.codes import keys, notifications, queries, rules
from micro_projects.voting.codes.models import BoothCheckin, CodeRun, VotingCode
from micro_projects.voting.codes.rules import VerifiedCode
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import casting, households, receipts
from micro_projects.voting.rounds.models import Round, RoundVoter
from micro_projects.voting.rounds.outage_extension import require_in_time, seems_closed
from micro_projects.voting.trustees.queries import get_closing_time
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

VISITOR = Actor(None, "持码的居民")  # zh only
"""The anonymous actor for code holders, so that the audit trail names nobody."""
ISSUED = N_("%(round)s第%(run)d批投票信已印：%(letters)d封；其中补发、同时作废旧码的%(cancelled)d封。")


def issue(
    by: Actor, round_: Round, codes: Mapping[int, str], now: datetime, *, again: bool = False
) -> CodeRun:
    """Activate a print run's voting codes and publish the run's counts and Merkle root.

    `codes` maps roll entry ids to plaintext codes that are already typeset; only their HMACs are stored. With
    `again`, a voter's earlier code is cancelled; without it, `Refused` is raised if a voter already has one.
    """
    permit(by, "code.issue", round_.place_id, round_.path)
    require(not round_.without_vote, rules.NO_LETTERS)
    require_printable(round_, now)
    require(0 < len(codes) <= rules.MOST_LETTERS, rules.NOTHING_TO_PRINT)
    require(_count_eligible(round_.id, list(codes)) == len(codes), rules.HAS_PAPER)
    cancelled = _cancel_codes(round_.id, list(codes), now)
    require(again or not cancelled, rules.LETTER_AGAIN)
    keys.make()
    macs = keys.letters(codes)
    run = CodeRun(
        round_id=round_.id,
        number=queries.next_number(CodeRun, round_.id),
        letters=len(codes),
        cancelled=cancelled,
        root=root_of(list(macs.values())),
        by_id=by.id,
        at=now,
    )
    db.session.add(run)
    db.session.flush()
    rows = [(round_.id, entry, run.id, mac, False) for entry, mac in sorted(macs.items())]
    bulk.insert_rows(VotingCode, "round_id entry_id run_id mac used", rows)
    figures = {"run": run.number, "letters": run.letters, "cancelled": cancelled}
    audit_trail.write_audit_entry(by, "code.issue", round_.ref, now, **figures)
    # A single letter is requested at the counter in a voter's name, so notify that voter.
    if len(codes) == 1:
        notifications.printed(households.people_of(round_.id, codes), round_, now)
    disclose_about(
        round_,
        "round.codes_issued",
        build_message(ISSUED, round=round_.code, **figures),
        at=now,
        facts={"round": round_.code, **figures, "root": run.root.hex()},
    )
    return run


def require_printable(round_: Round, now: datetime) -> None:
    """Raise `Refused` unless voting letters may be printed now.

    A letter states the closing time, so none is printed after it or while it awaits extension.
    """
    require(not seems_closed(round_, now), DAYS_OWED)
    rules.require_letters(round_.channels, round_.state, get_closing_time(round_, now), now)


def _count_eligible(round_id: int, entries: list[int]) -> int:
    """Count the given entries that are on the round's roll and have not handed in a paper ballot."""
    query = select(func.count()).select_from(RoundVoter)
    query = query.where(RoundVoter.round_id == round_id, RoundVoter.entry_id.in_(entries))
    return db.session.scalar(query.where(~queries.ON_PAPER)) or 0


def _cancel_codes(round_id: int, entries: list[int], now: datetime) -> int:
    statement = (
        update(VotingCode)
        .where(
            VotingCode.round_id == round_id,
            VotingCode.entry_id.in_(entries),
            VotingCode.cancelled_at.is_(None),
        )
        .values(cancelled_at=now)
        .returning(VotingCode.id)
    )
    return len(db.session.execute(statement).all())


def root_of(macs: list[bytes]) -> bytes:
    """Return the Merkle root of a run's code HMACs. It is published so that codes added later can be detected."""
    return merkle.root_of(merkle.leaf_hash(mac) for mac in rules.root_lines(macs))


# Casting


def cast_by_code(
    by: Actor,
    proof: VerifiedCode,
    round_: Round,
    ballot: Ballot,
    word: str,
    now: datetime,
    *,
    sheet: str = "",
) -> receipts.Receipt | None:
    """Cast the ballot of the voter whose code `proof` identifies, and return the receipt if the round gives one.

    Call within ``begin_write(shared=True)``; the code is checked again under the lock. `by` is always `VISITOR`, so
    that the audit trail never links a signed-in account to another person's letter.
    """
    permit(by, "ballot.cast_by_code", round_.place_id, round_.path)
    require_in_time(round_, now)
    casting.lock_box(round_.id)
    code = _require_in_force(proof, round_)
    code.used = True  # before the mark, which a trigger allows only with a used code
    db.session.flush()
    receipt, is_new = casting.put_ballot(round_, code.entry_id, proof.kind, ballot, word, now, sheet=sheet)
    if is_new:
        audit_trail.write_at_once([(by, "ballot.cast_by_code", round_.ref)], now)
    return receipt


def deny_by_code(by: Actor, proof: VerifiedCode, round_: Round, now: datetime) -> None:
    """Record "I have not voted" for the voter whose code `proof` identifies."""
    permit(by, "ballot.cast_by_code", round_.place_id, round_.path)
    casting.deny(by, round_, _require_in_force(proof, round_).entry_id, now)


def _require_in_force(proof: VerifiedCode, round_: Round) -> VotingCode | BoothCheckin:
    """Return a verified code's row. Raises `Refused` if it has been cancelled since."""
    where = {"id": proof.id, "round_id": round_.id, "cancelled_at": None}
    if proof.kind == "booth":
        return require_found(db.session.scalar(select(BoothCheckin).filter_by(**where)), rules.LAPSED)
    return require_found(db.session.scalar(select(VotingCode).filter_by(**where)), rules.CANCELLED)


# Wrong codes


def record_failed_attempt(by: Actor, keys: list[bytes], now: datetime) -> None:
    """Record a failed code attempt under the rate-limit `keys`. The code itself is not stored."""
    permit(by, "ballot.cast_by_code", 0, "")
    people_actions.record_attempts(keys, now)
