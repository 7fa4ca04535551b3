"""Checks that keep a standing committee's sessions within the mandate set by the full council."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date

from micro_projects.community.places.models import Place
from micro_projects.deliberation.council import hookspecs as council_hookspecs
from micro_projects.deliberation.council.committee import queries, rules
from micro_projects.deliberation.council.committee.models import StandingCommittee
from micro_projects.deliberation.council.committee.queries import Committee
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.rules import FREE
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require, require_found


def require_committee(place: Place, on: date) -> Committee:
    """Return the standing committee in force on a date. Raises `Refused` if there is none or its term has ended."""
    return require_found(queries.in_force(place.id, on), rules.NO_COMMITTEE)


def within(committee: Committee, asked: Sequence[tuple[str, int | None]]) -> list[bool]:
    """Return whether each (purpose, subject id) is within the committee's purposes and amount limit."""
    amounts: dict[tuple[str, int | None], Money] = {}
    for purpose in sorted(
        {purpose for purpose, _ in asked if council_hookspecs.get_motion_amounts.is_implemented(purpose)}
    ):
        ids = [
            subject_id
            for item_purpose, subject_id in asked
            if item_purpose == purpose and subject_id is not None
        ]
        purpose_amounts = council_hookspecs.get_motion_amounts(purpose, ids)
        amounts |= {(purpose, subject_id): amount for subject_id, amount in purpose_amounts.items()}
    purposes = committee.purposes
    limit = committee.row.amount_limit
    return [rules.may_decide(purposes, limit, item[0], amounts.get(item)) for item in asked]


def require_within(session: CouncilSession, asked: Sequence[tuple[str, int | None]]) -> None:
    """Raise `Refused` if this is a committee session and any (purpose, subject id) in `asked` exceeds its mandate."""
    if session.committee_id is None:
        return
    require(
        all(within(queries.get_committee(session.committee_id), asked)),
        rules.BEYOND_LIMITS,
    )


def takes_topics(session: CouncilSession) -> bool:
    """Return whether the session may consider free topics raised by members."""
    return session.committee_id is None or FREE in queries.purposes(session.committee_id)


def was_replaced(session: CouncilSession) -> bool:
    committee_id = session.committee_id
    return (
        committee_id is not None and db.session.get_one(StandingCommittee, committee_id).state != "in_force"
    )


def require_runs(session: CouncilSession, on: date) -> None:
    """Raise `Refused` if the session's committee has been replaced or its term has ended by the date `on`."""
    if session.committee_id is not None:
        row = db.session.get_one(StandingCommittee, session.committee_id)
        require(row.state == "in_force", rules.REPLACED)
        require(rules.is_within_term(row.until_on, on), rules.TIME_OVER)
