"""Verify typed voting codes, with rate limits on wrong ones.

A correct code is always accepted, however many wrong ones came from the same IP address, so nobody can lock a voter
out. The limits apply only to wrong codes.
"""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from micro_projects.community.inbox.disputes.readers import admit_letter_holder
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.rules import WINDOW, compute_wait_minutes
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require
from micro_projects.voting.booths import queries as booth_queries
from micro_projects.voting.codes import actions
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.codes import rules as code_rules
from micro_projects.voting.codes.models import BoothCheckin, BoothShift, VotingCode
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.outage_extension import require_in_time
from micro_projects.web.context import now
from micro_projects.web.transactions import begin_attempt


def letter(typed: str, address: str) -> VotingCode:
    """Return the stored code for a typed letter code. `address` is the client IP, used for rate limiting.

    Raises `Refused` if the code is mistyped, unknown or cancelled, or its voter cannot cast now.
    """
    code = code_rules.require_typed(typed, code_rules.LETTER_LENGTH)
    row = code_queries.find_letter_code(code)
    if row is None:
        raise _record_failed_attempt(
            {f"letter|{address}": code_rules.LETTER_TRIES, "letter": code_rules.ALL_TRIES}
        )
    # Before the refusals: a new letter or a paper ballot is exactly what its voter must hear of.
    admit_letter_holder(
        db.session.get_one(RollEntry, row.entry_id).person_id, queries.by_id(row.round_id).code
    )
    require(row.cancelled_at is None, code_rules.CANCELLED)
    _require_can_vote(row.round_id, row.entry_id)
    return row


def booth(shift: BoothShift, typed: str) -> BoothCheckin:
    """Return the check-in for a code typed on the shift's tablet."""
    code = code_rules.require_typed(typed, code_rules.BOOTH_LENGTH)
    row = booth_queries.find_checkin_by_code(shift, code)
    if row is None:
        raise _record_failed_attempt({f"booth|{shift.token}": code_rules.BOOTH_TRIES})
    require(not row.used, code_rules.USED)
    require(
        row.cancelled_at is None and shift.closed_at is None and now() < row.expires_at, code_rules.LAPSED
    )
    _require_can_vote(row.round_id, row.entry_id)
    return row


def _require_can_vote(round_id: int, entry_id: int) -> None:
    """Raise `Refused` if the round is not open or the voter cannot cast.

    Only casting tells whether the voter has voted, so nobody can pick out idle codes for free.
    """
    round_ = queries.by_id(round_id)
    require_in_time(round_, now())
    require(queries.get_entry_status(round_id, entry_id).voter, code_rules.JOINED)


def _record_failed_attempt(limits: Mapping[str, int]) -> Refused:
    """Count an unknown code against the rate limits.

    Return the error to raise. Once a limit is reached, nothing is recorded and the user must wait.
    """
    keys = {people_queries.vault().index("code_attempt", key): limit for key, limit in limits.items()}
    minutes = max(_get_wait_minutes(key, limit, now()) for key, limit in keys.items())
    if minutes:
        return Refused(code_rules.WAIT, minutes=minutes)
    with begin_attempt() as at:
        actions.record_failed_attempt(actions.VISITOR, list(keys), at)
    return Refused(code_rules.UNKNOWN)


def _get_wait_minutes(key: bytes, limit: int, at: datetime) -> int:
    return compute_wait_minutes(people_queries.attempts([key], at - WINDOW), at, limit)
