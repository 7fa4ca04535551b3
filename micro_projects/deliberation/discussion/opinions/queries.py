"""Queries on professional opinions: the current ones for each proposal, and those still awaited."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Exists, Select, and_, exists, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.discussion import rules
from micro_projects.deliberation.discussion.opinions import rules as opinion_rules
from micro_projects.deliberation.discussion.opinions.models import Opinion, OpinionFile, OpinionItem
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.due_queries import has_missed_vote
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion, Rerun
from micro_projects.proposals.proposal.notice_facts import follow_corrections


@dataclass(frozen=True, slots=True)
class CurrentOpinions:
    """The latest opinion of each kind on one proposal version."""

    version: int
    of: dict[str, Opinion] = field(default_factory=dict)

    @property
    def feasible(self) -> bool | None:
        """Whether the proposal was found feasible; None if there is no feasibility opinion."""
        row = self.of.get("feasibility")
        return row.favourable if row else None

    @property
    def quoted(self) -> bool:
        """Whether the price is a quotation the council commissioned."""
        row = self.of.get("price")
        return row is not None and row.capacity == "quoted"

    @property
    def assessed(self) -> rules.Assessed | None:
        """The version's price or infeasibility, or None while a required opinion is missing."""
        row = self.of.get("price")
        price = row.price if row else None
        return opinion_rules.assessed(self.version, self.feasible, price, quoted=self.quoted)

    @property
    def price(self) -> Money | None:
        """The assessed price, used as the cost on the ballot and of the project; None if missing or infeasible."""
        assessment = self.assessed
        return assessment.price if assessment else None


def in_force(ids: Sequence[int]) -> dict[int, CurrentOpinions]:
    """Return the opinions on each proposal's current version, keyed by proposal id; omits proposals with none."""
    by_proposal: dict[int, CurrentOpinions] = {}
    for row in db.session.scalars(*_select_in_force(ids)):
        by_proposal.setdefault(row.proposal_id, CurrentOpinions(row.version)).of[row.kind] = row
    return by_proposal


@built_once
def _select_in_force(ids: Sequence[int]) -> Select[Opinion]:
    return (
        select(Opinion)
        .join(Proposal, (Proposal.id == Opinion.proposal_id) & (Proposal.version == Opinion.version))
        .where(Opinion.proposal_id.in_(ids))
        .order_by(Opinion.id)
    )


def price(proposal_id: int) -> Money | None:
    """Return the assessed price of a proposal's current version, or None if it is missing or infeasible."""
    current = in_force([proposal_id]).get(proposal_id)
    return current.price if current else None


def get_current_opinions(proposal: Proposal) -> CurrentOpinions:
    return in_force([proposal.id]).get(proposal.id) or CurrentOpinions(proposal.version)


class RecordedOpinion(NamedTuple):
    opinion: Opinion
    by: str


def newest(proposal_id: int) -> dict[str, RecordedOpinion]:
    """Return a proposal's latest opinion of each kind, on any version, keyed by kind."""
    query = select(Opinion, Person.public_name).join(Person, Person.id == Opinion.by_id)
    query = query.where(Opinion.proposal_id == proposal_id).order_by(Opinion.id)
    return {row[0].kind: RecordedOpinion(*row) for row in db.session.execute(query)}


def items(ids: Sequence[int]) -> dict[int, list[OpinionItem]]:
    by_opinion: dict[int, list[OpinionItem]] = defaultdict(list)
    query = select(OpinionItem).where(OpinionItem.opinion_id.in_(ids))
    for row in db.session.scalars(query.order_by(OpinionItem.opinion_id, OpinionItem.number)):
        by_opinion[row.opinion_id].append(row)
    return by_opinion


def files(ids: Sequence[int]) -> dict[int, list[File]]:
    by_opinion: dict[int, list[File]] = defaultdict(list)
    query = select(OpinionFile.opinion_id, File).join(File, File.id == OpinionFile.file_id)
    for row in db.session.execute(query.where(OpinionFile.opinion_id.in_(ids)).order_by(File.id)):
        by_opinion[row[0]].append(row[1])
    return by_opinion


def get_awaited_since(proposal: Proposal) -> datetime:
    """Return the time of the last state change or of the current version, whichever is later."""
    version = proposal_queries.version(proposal.id, proposal.version)
    return max(proposal.state_since, version.made_at)


def get_deadline(proposal: Proposal) -> datetime:
    """Return the officer's deadline for opinions on a proposal's current version (P7)."""
    days = proposal_queries.cycle_of(proposal).pack.opinion_days
    return place_queries.due_after(get_awaited_since(proposal), days)


def blocked(proposal: Proposal) -> str | None:
    """Return why a proposal cannot go on the council's agenda, or None if it can: ``rerun`` (it owes a new version
    after an objection), ``no_opinion`` (professional opinions are missing) or ``price`` (over the cap).
    """
    cap = proposal_queries.cycle_of(proposal).pack.cap(proposal.kind)
    owed = proposal_queries.rerun_pending(proposal.id)
    return rules.blocked(proposal.version, get_current_opinions(proposal).assessed, cap, owed=owed)


def held(proposal: Proposal) -> bool:
    """Return whether notice D1 blocks the proposal again, through a late objection or a supplement."""
    return bool(db.session.scalar(*_select_is_held(proposal.id)))


@built_once
def _select_is_held(proposal_id: int) -> Select[bool]:
    return select(log_queries.holding("D1", proposal_id))


class ReadyProposal(NamedTuple):
    """A proposal ready for the council, with its assessment and the hash of its current text."""

    proposal: Proposal
    cycle: Cycle
    assessed: rules.Assessed
    text_hash: bytes


def before_council(place_id: int, only: int | None = None) -> list[ReadyProposal]:
    """Return assessed proposals in discussion or deferred, unless held or carried over."""
    rows = db.session.execute(*_select_ready_for_council(place_id, only, one=only is not None)).all()
    current = in_force([row[0].id for row in rows])
    candidates = (
        (proposal, cycle, current[proposal.id].assessed if proposal.id in current else None, text_hash)
        for proposal, cycle, text_hash in rows
    )
    return [
        ReadyProposal(proposal, cycle, assessed, text_hash)
        for proposal, cycle, assessed, text_hash in candidates
        if assessed is not None
    ]


@built_once
def _select_ready_for_council(
    place_id: int, only: int | None, *, one: bool
) -> Select[Proposal, Cycle, bytes]:
    """Build the query for (proposal, cycle, text hash) of a community's proposals that are under discussion or
    deferred and not blocked from the council's agenda; just proposal `only` if `one` is true.

    The caller checks that they have their professional opinions.
    """
    owed = select(Rerun.proposal_id).where(Rerun.settled_at.is_(None))
    query = (
        select(Proposal, Cycle, ProposalVersion.text_hash)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .join(
            ProposalVersion,
            (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version),
        )
        .where(SubjectRow.place_id == place_id, Cycle.state == "open", ~has_missed_vote(Cycle.id))
        .where(Proposal.state.in_(("deliberating", "deferred")), Proposal.id.not_in(owed))
        .where(~log_queries.holding("D1", Proposal.id))
        .where(~exists().where(aliased(Proposal).carried_from_id == Proposal.id))
    )
    return query.where(Proposal.id == only) if one else query.order_by(Proposal.number, Proposal.id)


class AwaitedOpinions(NamedTuple):
    """A proposal under discussion that lacks opinions: since when, and which (``opinion``, ``legality``)."""

    proposal: Proposal
    since: datetime
    cycle: Cycle
    lacking: tuple[str, ...]


def awaited() -> list[AwaitedOpinions]:
    """Return all proposals under discussion that still lack opinions, for the scheduler."""
    return _load_awaited(unassessed())


def _load_awaited(query: Select[Proposal, datetime, Cycle]) -> list[AwaitedOpinions]:
    """Run the query and return the proposals that still lack an assessment or a legality opinion."""
    rows = db.session.execute(query).all()
    current = in_force([row[0].id for row in rows]) if rows else {}
    results = []
    for proposal, made_at, cycle in rows:
        opinions = current.get(proposal.id) or CurrentOpinions(proposal.version)
        missing = {"opinion": opinions.assessed is None, "legality": "legality" not in opinions.of}
        lacking = tuple(kind for kind, lacks in missing.items() if lacks)
        if lacking:
            results.append(AwaitedOpinions(proposal, max(proposal.state_since, made_at), cycle, lacking))
    return results


def _has_opinion(kind: str) -> Exists:
    conditions = (
        Opinion.proposal_id == Proposal.id,
        Opinion.version == Proposal.version,
        Opinion.kind == kind,
    )
    return select(Opinion.id).where(*conditions).correlate(Proposal).exists()


def unassessed() -> Select[Proposal, datetime, Cycle]:
    """Build the query for (proposal, time of its current version, cycle) where a proposal under discussion lacks a
    legality, feasibility or price opinion.

    This includes infeasible proposals, which need no price; callers filter those out.
    """
    return (
        select(Proposal, ProposalVersion.made_at, Cycle)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .join(
            ProposalVersion,
            (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version),
        )
        .where(Proposal.state == "deliberating", ~and_(*map(_has_opinion, opinion_rules.KINDS)))
        .order_by(Proposal.id)
    )


def find_corrected_price(proposal_id: int, fen: int | None) -> Opinion | None:
    """Return the price opinion that stands for a quoted price after its corrections, if that was corrected."""
    query = select(Opinion).filter_by(proposal_id=proposal_id, kind="price").order_by(Opinion.id.desc())
    opinions = list(db.session.scalars(query))
    for position, quoted in enumerate(opinions):
        if quoted.price and quoted.price.fen == fen:
            return follow_corrections(proposal_id, [(row.at, row) for row in reversed(opinions[:position])])
    return None


def list_all(proposal_id: int) -> Sequence[Opinion]:
    return db.session.scalars(select(Opinion).filter_by(proposal_id=proposal_id).order_by(Opinion.id)).all()


def load_as_of(proposal_id: int, version: int, at: datetime) -> CurrentOpinions:
    given = [row for row in list_all(proposal_id) if row.version == version and row.at <= at]
    return CurrentOpinions(version, {row.kind: row for row in given})
