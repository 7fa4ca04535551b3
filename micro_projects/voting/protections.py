"""A restore keeps voting letters cancelled. Their use is never recorded: that would tell who voted, and in order."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.people.protection_record import Protection, State, protect
from micro_projects.voting.codes.models import VotingCode


def _keep_cancelled(row: VotingCode | None, state: State, now: datetime) -> None:
    if row is not None and row.cancelled_at is None:
        row.cancelled_at = state["cancelled_at"]


protect(
    Protection(
        "voting letter", [VotingCode.person_id, VotingCode.mac], [VotingCode.cancelled_at], _keep_cancelled
    )
)
