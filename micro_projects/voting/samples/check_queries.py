"""Where a round's vote check stands, and who may make it."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import func, select

from micro_projects.community.inbox.disputes.models import OwnDispute
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.appointments.queries import find_doubted
from micro_projects.community.people.models import Person
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.voting.rounds import provenance
from micro_projects.voting.rounds.models import Round, RoundProject
from micro_projects.voting.samples import queries, rules
from micro_projects.voting.samples.models import MarkAsked, MarkSample
from micro_projects.web.i18n.messages import Sentence, build_message

_DISPUTED = N_("居民反映名下选票不实，已查实%(n)d件。")
_DENIED_TO_AUDITOR = N_("审计员抽查发现%(n)d张选票被否认或查无此人。")


@dataclass(frozen=True, slots=True)
class VoteCheck:
    """The voters picked at a round's closing, with their answers so far."""

    sample: MarkSample
    rows: list[MarkAsked]
    checker_name: str | None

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
    """The roles that may make a vote check now, and the people who may not."""

    roles: tuple[str, ...]
    admitters: set[int]
    doubted: set[int]
    """Those whom one administrator could have invented or taken over."""


def find_check(round_: Round) -> VoteCheck | None:
    """Return the round's vote check; None if it has none, as before closing or without the rule."""
    if round_.mark_root is None or round_.resolve_by != "residents":
        return None
    query = select(MarkSample, MarkAsked, Person.public_name).select_from(MarkSample)
    query = query.join(MarkAsked, MarkAsked.sample_id == MarkSample.id)
    query = query.outerjoin(Person, Person.id == MarkSample.by_id)
    query = query.where(MarkSample.round_id == round_.id, MarkSample.lot_id.is_(None))
    rows = db.session.execute(query.order_by(MarkAsked.rank)).all()
    return VoteCheck(rows[0][0], [row[1] for row in rows], rows[0][2]) if rows else None


def list_doubts(round_: Round) -> list[Sentence]:
    """Return what else speaks against a closed vote: upheld disputes of its ballots, and denials to an auditor."""
    if round_.mark_root is None or round_.resolve_by != "residents":
        return []
    disputes = select(func.count()).join_from(
        OwnDispute, Notification, Notification.id == OwnDispute.letter_id
    )
    disputes = disputes.where(OwnDispute.place_id == round_.place_id, OwnDispute.outcome == "upheld")
    disputes = disputes.where(Notification.facts.contains(f'"{round_.code}"'))
    denials = select(func.count(MarkAsked.entry_id.distinct())).join(MarkSample)
    denials = denials.where(MarkSample.round_id == round_.id, MarkSample.lot_id.is_not(None))
    denials = denials.where(MarkSample.reported_at.is_not(None), MarkAsked.answer.in_(("no", "nobody")))
    counts = db.session.execute(select(disputes.scalar_subquery(), denials.scalar_subquery())).one()
    msgids = (_DISPUTED, _DENIED_TO_AUDITOR)
    return [build_message(msgid, n=count) for msgid, count in zip(msgids, counts, strict=True) if count]


def list_adopted_votes(proposal_ids: Collection[int]) -> Sequence[Round]:
    """Return the adopted residents' votes on these proposals."""
    voted_on = select(RoundProject.round_id).where(RoundProject.proposal_id.in_(proposal_ids))
    query = select(Round).where(
        Round.id.in_(voted_on), Round.state == "adopted", Round.resolve_by == "residents"
    )
    return db.session.scalars(query.order_by(Round.id)).all()


def find_checkers(round_: Round, check: VoteCheck, now: datetime) -> Checkers:
    """Return who may check. The reviewer may once it is overdue, or at once if no affairs supervisor is impartial."""
    admitters = provenance.list_admitters(round_, [row.entry_id for row in check.rows])
    holders = people_queries.holders(round_.path, now, tuple(rules.CHECKERS))
    doubted = find_doubted({holder.person_id for holder in holders}, now)
    supervisors = {holder.person_id for holder in holders if holder.role == "affairs"}
    is_theirs_alone = now < check.due_at and supervisors - admitters - doubted
    return Checkers(("affairs",) if is_theirs_alone else tuple(rules.CHECKERS), admitters, doubted)


def require_checker(by: Actor, round_: Round, check: VoteCheck, now: datetime) -> str:
    """Return the role in which the actor checks the vote. Raises `Refused` if they may not."""
    checkers = find_checkers(round_, check, now)
    require(by.id not in checkers.admitters, rules.ADMITTED_THEM)
    require(by.id not in checkers.doubted, rules.CHECKER_UNPROVEN)
    roles = [role for role in checkers.roles if role in by.roles_in(round_.path)]
    require(roles, rules.NOT_CHECKER_YET, until=check.due_at)
    return roles[0]
