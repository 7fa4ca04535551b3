"""What a committee's session may hold: nothing beyond what the assembly set, checked wherever an item is made."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date

from micro_projects.community.places.models import Place
from micro_projects.deliberation.council import hookspecs as council_hooks
from micro_projects.deliberation.council.committee import queries as committee_queries
from micro_projects.deliberation.council.committee import rules as committee_rules
from micro_projects.deliberation.council.committee.models import StandingCommittee
from micro_projects.deliberation.council.committee.queries import Committee
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.rules import FREE
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require, require_found


def meeting(place: Place, on: date) -> Committee:
    """The committee that may meet on a day; refused when the council has none, or its time is over."""
    return require_found(committee_queries.in_force(place.id, on), committee_rules.NO_COMMITTEE)


def within(committee: Committee, asked: Sequence[tuple[str, int | None]]) -> list[bool]:
    """Of motions (purpose and subject) which lie within a committee's limits, their amounts included."""
    amounts: dict[tuple[str, int | None], Money] = {}
    for purpose in sorted(
        {purpose for purpose, _ in asked if council_hooks.get_motion_amounts.is_implemented(purpose)}
    ):
        ids = [subject_id for one, subject_id in asked if one == purpose and subject_id is not None]
        moved = council_hooks.get_motion_amounts(purpose, ids)
        amounts |= {(purpose, subject_id): amount for subject_id, amount in moved.items()}
    purposes, limit = committee.purposes, committee.row.amount_limit
    return [committee_rules.may_decide(purposes, limit, one[0], amounts.get(one)) for one in asked]


def require_within(session: CouncilSession, asked: Sequence[tuple[str, int | None]]) -> None:
    """Refuse an item (purpose and subject) of a committee's session that the assembly did not leave to it."""
    if session.committee_id is None:
        return
    require(all(within(committee_queries.one(session.committee_id), asked)), committee_rules.BEYOND_LIMITS)


def takes_topics(session: CouncilSession) -> bool:
    """Whether members' own topics may come before a session."""
    return session.committee_id is None or FREE in committee_queries.purposes(session.committee_id)


def was_replaced(session: CouncilSession) -> bool:
    """Whether it is the session of a committee that is no more."""
    own = session.committee_id
    return own is not None and db.session.get_one(StandingCommittee, own).state != "in_force"


def require_runs(session: CouncilSession, on: date) -> None:
    """Refuse a day for a committee's session on which that committee may not meet."""
    if session.committee_id is not None:
        row = db.session.get_one(StandingCommittee, session.committee_id)
        require(row.state == "in_force", committee_rules.REPLACED)
        require(committee_rules.runs(row.until_on, on), committee_rules.TIME_OVER)
