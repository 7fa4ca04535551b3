"""Queries on open discussions: where each proposal stands, and who may close it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, exists, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.cycles.models import Cycle
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.recusals.conflict_detection import ConflictSubject, grounds_of
from micro_projects.deliberation.council.summaries import rules
from micro_projects.deliberation.council.summaries.models import DeliberationRequest, DiscussionSummary
from micro_projects.deliberation.discussion import rules as discussion_rules
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.deliberation.discussion.models import Merge, MergePart
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.deliberation.discussion.questions.models import Answer, Question
from micro_projects.deliberation.discussion.site_visits.models import SiteVisit, VisitReport
from micro_projects.deliberation.forums.models import Forum
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.viewpoints.models import Conversation
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.extensions import db
from micro_projects.proposals import due_queries
from micro_projects.proposals.proposal import procedure
from micro_projects.proposals.proposal.author_queries import select_merged
from micro_projects.proposals.proposal.models import DisclosedText, Proposal, ProposalVersion, Rerun
from micro_projects.proposals.step_queries import is_objected
from micro_projects.web.formatting import ZONE


class OpenProposal(NamedTuple):
    """A proposal that awaits a summary. The times are None until its notice D1 takes effect."""

    proposal: Proposal
    status: str
    """A key of `rules.STATUSES`."""
    ends_at: datetime | None = None
    summary_due_at: datetime | None = None


class Council(NamedTuple):
    """The person ids of a council's moderators and members in office."""

    moderator_ids: set[int]
    member_ids: set[int]


@dataclass(frozen=True, slots=True)
class Writers:
    """Who may summarise a batch's discussion."""

    council: Council
    recused_ids: dict[int, set[int]]
    """Person ids by proposal id."""
    members_stand_in: bool
    """Whether the moderator is recused or late. A member may then cover the whole batch, so one notice is enough."""

    def select_for(self, person_id: int, rows: Sequence[OpenProposal]) -> list[OpenProposal]:
        """Return the ready proposals that this person's summary would cover."""
        stands_in = self.members_stand_in and person_id in self.council.member_ids
        if not stands_in and person_id not in self.council.moderator_ids:
            return []
        return [
            row
            for row in rows
            if row.status == "ready" and person_id not in self.recused_ids[row.proposal.id]
        ]


def list_open_proposals(cycle: Cycle, now: datetime) -> list[OpenProposal]:
    return list_proposals_of_batches([cycle], now)


def list_proposals_of_batches(cycles: Sequence[Cycle], now: datetime) -> list[OpenProposal]:
    rulesets = {
        cycle.id: cycle.pack.for_procedure(True) for cycle in cycles if procedure.closes_by_summary(cycle)
    }
    rows = db.session.execute(*_select_open_proposals(list(rulesets), now)).all() if rulesets else []
    if not rows:
        return []
    opinions = opinion_queries.in_force([row.Proposal.id for row in rows])
    calendar = place_queries.calendar()
    proposals = []
    for row in rows:
        proposal = row.Proposal
        ruleset = rulesets[row.Proposal.cycle_id]
        if row.list_closed:
            proposals.append(OpenProposal(proposal, "missed"))
            continue
        if proposal.state == "screened_in":
            awaited = "prior_review" if proposal.prior_review == "pending" else "notice"
            proposals.append(
                OpenProposal(proposal, "rerun" if row.owed else "held" if row.objected else awaited)
            )
            continue
        assessed = opinions[proposal.id].assessed if proposal.id in opinions else None
        ends_at = rules.compute_discussion_end(
            proposal.state_since,
            row.made_at,
            ruleset.notice_days["D1"],
            calendar,
            could_revise=ruleset.streamlined and not row.reopened,
        )
        blocked = discussion_rules.blocked(
            proposal.version, assessed, ruleset.cap(proposal.kind), owed=row.owed
        )
        status = blocked or (
            "held" if row.held else rules.find_wait(ends_at, row.asked_at, row.offered_at, now)
        )
        proposals.append(
            OpenProposal(proposal, status, ends_at, add_working_days(ends_at, ruleset.minutes_days, calendar))
        )
    return proposals


@built_once
def _select_open_proposals(cycle_ids: Sequence[int], now: datetime) -> Select[*tuple[Any, ...]]:
    """Build the query for a cycle's simplified proposals under discussion, with whatever can delay each."""
    asked_at = select(func.min(Question.at)).where(
        Question.proposal_id == Proposal.id,
        Question.answer_by > now,
        ~exists().where(Answer.question_id == Question.id),
        Question.id.not_in(moderation_queries.hidden_ids("question")),
    )
    offered_at = (
        select(func.min(Merge.at))
        .join(MergePart, MergePart.merge_id == Merge.id)
        .where(MergePart.proposal_id == Proposal.id, Merge.outcome == inline_literal("open"))
    )
    is_current = (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version)
    return (
        select(
            Proposal,
            ProposalVersion.made_at,
            exists().where(Rerun.proposal_id == Proposal.id, Rerun.settled_at.is_(None)).label("owed"),
            log_queries.holding("D1", Proposal.id).label("held"),
            exists()
            .where(DisclosedText.proposal_id == Proposal.id, DisclosedText.kind == "D2")
            .label("reopened"),
            is_objected().label("objected"),
            asked_at.scalar_subquery().label("asked_at"),
            offered_at.scalar_subquery().label("offered_at"),
            (due_queries.is_list_closed(Cycle.id, True) & ~due_queries.awaits_later_meeting(Cycle.id)).label(
                "list_closed"
            ),
        )
        .join_from(Proposal, SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .join(ProposalVersion, is_current)
        .where(Cycle.id.in_(cycle_ids), Proposal.simplified, Proposal.state.in_(procedure.DISCUSSED))
        .where(~exists().where(aliased(Proposal).carried_from_id == Proposal.id))
        .order_by(Proposal.number)
    )


def has_views(proposal_ids: Sequence[int]) -> bool:
    """Return whether anybody was heard on these proposals or any merged into them. Hidden words count too."""
    ids = select(select_merged(proposal_ids).c.id)
    commented = exists().where(Comment.proposal_id.in_(ids))
    asked = exists().where(Question.proposal_id.in_(ids))
    visited = exists().where(SiteVisit.proposal_id.in_(ids), VisitReport.visit_id == SiteVisit.id)
    met = exists().where(Forum.about_id.in_(ids), Forum.held_at.is_not(None))
    surveyed = exists().where(Conversation.proposal_id.in_(ids))
    return bool(db.session.scalar(select(commented | asked | visited | met | surveyed)))


def list_awaited_answers(proposal_ids: Sequence[int]) -> dict[int, dict[str, datetime]]:
    """Return, by proposal id, the roles that owe an answer to a visible question, with their earliest deadlines."""
    query = select(Question).where(
        Question.proposal_id.in_(proposal_ids),
        ~exists().where(Answer.question_id == Question.id),
        Question.id.not_in(moderation_queries.hidden_ids("question")),
    )
    awaited: dict[int, dict[str, datetime]] = {}
    for question in db.session.scalars(query.order_by(Question.answer_by, Question.id)):
        awaited.setdefault(question.proposal_id, {}).setdefault(question.to_role, question.answer_by)
    return awaited


def load_council(cycle: Cycle, now: datetime) -> Council:
    holders = people_queries.holders(cycle.path, now, ("moderator", "council_member"))
    return Council(
        {holder.person_id for holder in holders if holder.role == "moderator"},
        {holder.person_id for holder in holders if holder.role == "council_member"},
    )


def load_writers(cycle: Cycle, rows: Sequence[OpenProposal], now: datetime) -> Writers:
    """Return who may summarise these proposals, under the same grounds for recusal as in a session."""
    return load_writers_by_batch([(cycle, load_council(cycle, now), rows)], now)[cycle.id]


def load_writers_by_batch(
    batches: Sequence[tuple[Cycle, Council, Sequence[OpenProposal]]], now: datetime
) -> dict[int, Writers]:
    subjects = [
        ConflictSubject("proposal", row.proposal.id, cycle.place_id, cycle.pack.recusal_metres)
        for cycle, _council, rows in batches
        for row in rows
    ]
    people = {
        person_id
        for _cycle, council, _rows in batches
        for person_id in council.moderator_ids | council.member_ids
    }
    grounds = grounds_of(subjects, people, now.astimezone(ZONE).date())
    recused_ids = {subject.id: set(by_person) for subject, by_person in zip(subjects, grounds, strict=True)}
    return {
        cycle.id: _build_writers(
            council, {row.proposal.id: recused_ids[row.proposal.id] for row in rows}, rows, now
        )
        for cycle, council, rows in batches
    }


def _build_writers(
    council: Council, recused_ids: dict[int, set[int]], rows: Sequence[OpenProposal], now: datetime
) -> Writers:
    due_at = find_summary_deadline(rows)
    is_late = due_at is not None and due_at <= now
    return Writers(council, recused_ids, is_late or rules.needs_stand_in(council.moderator_ids, recused_ids))


def find_summary_deadline(rows: Sequence[OpenProposal]) -> datetime | None:
    """Return when the summary is due, or None if no proposal is ready for it."""
    return min(
        (row.summary_due_at for row in rows if row.status == "ready" and row.summary_due_at), default=None
    )


def list_requester_ids(cycle_id: int) -> set[int]:
    return set(db.session.scalars(select(DeliberationRequest.person_id).filter_by(cycle_id=cycle_id)))


def list_summaries(cycle_id: int) -> Sequence[Notice]:
    query = select(Notice).join(DiscussionSummary, DiscussionSummary.notice_id == Notice.id)
    return db.session.scalars(query.where(Notice.cycle_id == cycle_id).order_by(Notice.id)).all()
