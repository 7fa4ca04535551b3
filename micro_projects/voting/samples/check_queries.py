"""Where a round's vote check stands, and who may make it."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.voting.rounds import provenance
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.samples import queries, rules
from micro_projects.voting.samples.models import MarkAsked, MarkSample


@dataclass(frozen=True, slots=True)
class VoteCheck:
    """The voters picked at a round's closing, with their answers so far."""

    sample: MarkSample
    rows: list[MarkAsked]

    @property
    def due_at(self) -> datetime:
        """When the result stops waiting for it."""
        return place_queries.due_after(self.sample.at, rules.CHECK_DAYS)

    @property
    def totals(self) -> dict[str, int]:
        """The answers counted; before the report, only those given online."""
        return queries.count_answers(self.rows)

    @property
    def outcome(self) -> str:
        """A key of `rules.CHECK_OUTCOMES`."""
        if self.sample.reported_at is None:
            return "unchecked"
        return "denied" if self.totals["denied"] else "checked"

    def is_awaited(self, now: datetime) -> bool:
        """Return whether the result must still wait for it."""
        return self.sample.reported_at is None and now < self.due_at


@dataclass(frozen=True, slots=True)
class Checkers:
    """The roles that may make a vote check now, and the people who never may."""

    roles: tuple[str, ...]
    admitters: set[int]


def find_check(round_: Round) -> VoteCheck | None:
    """Return the round's vote check; None if it has none, as before closing or without the rule."""
    if round_.mark_root is None or round_.resolve_by != "residents":
        return None
    query = select(MarkSample, MarkAsked).join(MarkAsked, MarkAsked.sample_id == MarkSample.id)
    query = query.where(MarkSample.round_id == round_.id, MarkSample.lot_id.is_(None))
    rows = db.session.execute(query.order_by(MarkAsked.rank)).all()
    return VoteCheck(rows[0][0], [row[1] for row in rows]) if rows else None


def find_checkers(round_: Round, check: VoteCheck, now: datetime) -> Checkers:
    """Return who may check. The reviewer may once it is overdue, or at once if no affairs supervisor is impartial."""
    admitters = provenance.list_admitters(round_, [row.entry_id for row in check.rows])
    supervisors = {holder.person_id for holder in people_queries.holders(round_.path, now, ("affairs",))}
    is_theirs_alone = now < check.due_at and supervisors - admitters
    return Checkers(("affairs",) if is_theirs_alone else tuple(rules.CHECKERS), admitters)


def require_checker(by: Actor, round_: Round, check: VoteCheck, now: datetime) -> str:
    """Return the role in which the actor checks the vote. Raises `Refused` if they may not."""
    checkers = find_checkers(round_, check, now)
    require(by.id not in checkers.admitters, rules.ADMITTED_THEM)
    roles = [role for role in checkers.roles if role in by.roles_in(round_.path)]
    require(roles, rules.NOT_CHECKER_YET, until=check.due_at)
    return roles[0]
