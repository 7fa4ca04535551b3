"""Load the open proposals of a scope once, for every package that states their next steps."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from flask_babel import gettext as _
from sqlalchemy import ColumnElement, Executable, case, exists, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.next_steps.assignment import (
    involves_viewer,
)
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.models import RollEntry
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.next_steps import OpenBatch, load_batches
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.objections.models import Objection
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_
from micro_projects.proposals import due_queries, notice_queries
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.conditions.rules import ConditionStatus
from micro_projects.proposals.prior_review.queries import IS_PENDING
from micro_projects.proposals.proposal import deferral_queries, page_queries, rules
from micro_projects.proposals.proposal.models import (
    Proposal,
    ProposalVersion,
    Rerun,
    Screening,
    ScreeningAppeal,
)
from micro_projects.proposals.proposal.status_labels import get_state_label
from micro_projects.proposals.screening.substitute_queries import list_acting_deciders

OPEN_STATES = ("pooled", "screened_out", *rules.BEFORE_BALLOT, *rules.UNFINISHED)
UNTITLED = N_("未命名")


class PendingProposal(NamedTuple):
    """An open proposal, with what decides its next step."""

    proposal: Proposal
    record: OpenRecord
    written_at: datetime
    is_author_listed: bool
    is_prepared: bool
    rewrite_demanded_at: datetime | None
    appealed_at: datetime | None
    """The time of an undecided appeal."""
    appeal_ends_at: datetime | None
    """When the right to appeal ends, or was used."""
    approvable_at: datetime | None
    is_objected: bool
    is_held: bool
    """Whether a notice D1, or an urgent project's notice, has yet to release it."""
    has_missed_vote: bool
    lacks_money: bool
    is_referral_declined: bool
    is_vote_disputed: bool = False
    is_provisional: bool = False

    def link_to(self, endpoint: str) -> Link:
        return Link(endpoint, {"code": self.record.code})


def build_record(proposal: Proposal, is_provisional: bool = False) -> OpenRecord:
    stage = (
        N_("等待表决")
        if proposal.state == "on_ballot"
        else get_state_label(proposal.state, proposal.prior_review, is_provisional)
    )
    return OpenRecord(
        "proposal",
        proposal.code,
        proposal.title or _(UNTITLED),
        stage,
        proposal.place_id,
        Link("proposals.proposal", {"code": proposal.code}),
        proposal.cycle_id if proposal.number else None,
        confidential=not proposal.is_public,
    )


def load_proposals(scope: Scope) -> list[PendingProposal]:
    """Return the open proposals; for a resident's task list, only their own."""
    is_staff = involves_viewer(scope, "worker", "committee", "counsel", "council_member")
    author_id = scope.viewer.id if scope.viewer and not is_staff else 0
    query = _select_proposals(scope.place_ids, author_id, by_author=not is_staff)
    return [
        PendingProposal(proposal, build_record(proposal, facts[-1]), *facts)
        for proposal, *facts in db.session.execute(*query)
    ]


def list_in_batches(scope: Scope, *states: str) -> list[tuple[PendingProposal, OpenBatch]]:
    """Return the open proposals in these states, each with its batch."""
    rows = [row for row in scope.load_once(load_proposals) if row.proposal.state in states]
    batches = scope.load_once(load_batches) if rows else {}
    return [(row, batch) for row in rows if (batch := batches.get(row.record.cycle_id or 0))]


def is_objected() -> ColumnElement[bool]:
    return (
        exists()
        .where(
            NoticeSubject.subject_id == Proposal.id,
            Objection.notice_id == NoticeSubject.notice_id,
            Objection.holds(NoticeSubject.subject_id),
        )
        .correlate(Proposal)
    )


def is_author_listed() -> ColumnElement[bool]:
    """Return the SQL condition that a `Proposal`'s author is on the roll of its `SubjectRow`'s community."""
    return (
        exists()
        .where(
            RollEntry.person_id == Proposal.author_id,
            RollEntry.place_id + 0 == SubjectRow.place_id,
            RollEntry.removed_at.is_(None),
        )
        .correlate(Proposal, SubjectRow)
    )


@built_once
def _select_proposals(place_ids: Sequence[int], author_id: int, *, by_author: bool) -> Executable:
    """Select the fields of `PendingProposal`. A costly one is computed only in the states that need it."""
    demanded_at = select(func.max(Rerun.at)).where(
        Rerun.proposal_id == Proposal.id, Rerun.settled_at.is_(None)
    )
    first_notice_end = (
        select(Notice.ends_at)
        .where(Notice.cycle_id == SubjectRow.cycle_id, Notice.kind == "D1")
        .order_by(Notice.id)
        .limit(1)
    )
    declined = exists().where(
        AuditEntry.subject_id == Proposal.id, AuditEntry.act == "proposal.not_ask_district"
    )
    is_open_batch = exists().where(Cycle.id == SubjectRow.cycle_id, Cycle.state == "open")
    query = (
        select(
            Proposal,
            ProposalVersion.made_at,
            is_author_listed(),
            exists().where(Screening.proposal_id == Proposal.id, Screening.prepared_by.is_not(None)),
            demanded_at.scalar_subquery(),
            case((ScreeningAppeal.decided_at.is_(None), ScreeningAppeal.at)),
            case(
                (
                    Proposal.state == "screened_out",
                    func.coalesce(ScreeningAppeal.at, first_notice_end.scalar_subquery()),
                )
            ),
            case((Proposal.state == "selected", notice_queries.select_result_release_time())),
            is_objected(),
            case(
                (Proposal.state == "urgent", log_queries.holding("E8", Proposal.id)),
                else_=log_queries.holding("D1", Proposal.id),
            ),
            case(
                (
                    Proposal.state.in_(("deliberating", "deferred", "advanced")),
                    due_queries.has_missed_vote(SubjectRow.cycle_id),
                )
            ),
            case((Proposal.state == "deferred", deferral_queries.lacks_money())),
            case((Proposal.state == "refused", declined)),
            case((Proposal.state.in_(("selected", "reconsidering")), notice_queries.is_vote_disputed())),
            notice_queries.is_provisional(),
        )
        .join_from(Proposal, SubjectRow, SubjectRow.id == Proposal.id)
        .join(
            ProposalVersion,
            (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version),
        )
        .outerjoin(ScreeningAppeal, ScreeningAppeal.proposal_id == Proposal.id)
        .where(SubjectRow.place_id.in_(place_ids), Proposal.state.in_(OPEN_STATES))
        .where(
            (Proposal.state != "screened_out")
            | (ScreeningAppeal.decided_at.is_(None) & is_open_batch)
            | IS_PENDING
        )
        .where(~exists().where(aliased(Proposal).carried_from_id == Proposal.id))
        .order_by(Proposal.state_since, Proposal.id)
    )
    return query.where(Proposal.author_id == author_id) if by_author else query


def load_interested_ids(scope: Scope) -> dict[int, set[int | None]]:
    """Return, by proposal id, the people whom `require_no_interest` refuses or who would review themselves."""
    proposals = [row.proposal for row in scope.load_once(load_proposals)]
    interested_ids = page_queries.find_interested_ids(proposals)
    for proposal_id, person_id in list_acting_deciders(proposals):
        interested_ids[proposal_id].add(person_id)
    return interested_ids


def load_unmet_conditions(scope: Scope) -> dict[int, dict[str, ConditionStatus]]:
    """Return the unmet ballot conditions of the proposals in or after deliberation, by proposal id and kind."""
    rows = list_in_batches(scope, "deliberating", "deferred", "advanced")
    return {
        proposal_id: {status.kind: status for status in statuses if not status.met}
        for proposal_id, statuses in condition_queries.load_conditions(
            row.proposal for row, _batch in rows
        ).items()
    }


def load_deliberation_notices(scope: Scope) -> dict[int, Notice]:
    """Return the newest notice D2 since each proposal was advanced, by proposal id."""
    advanced_at = {
        row.proposal.id: row.proposal.state_since for row, _batch in list_in_batches(scope, "advanced")
    }
    notices = log_queries.newest_of_each(list(advanced_at), "D2") if advanced_at else {}
    return {
        proposal_id: notice
        for proposal_id, notice in notices.items()
        if notice.posted_at >= advanced_at[proposal_id]
    }


def _load_available_authors(scope: Scope) -> frozenset[int]:
    """Look up all authors together; the scope remembers who is available."""
    return scope.filter_available(row.proposal.author_id for row in scope.load_once(load_proposals))


def assign_to_author(
    scope: Scope, proposal: Proposal, is_listed: bool, name: str, what: str, page: Link, **details: Any
) -> NextStep:
    """Return a step for the author and, if the author does not act online, for the workers at the counter."""
    if proposal.by_committee:
        roles = {"committee"}
        people = scope.find_people({"committee"}, proposal.place_id)
    else:
        scope.load_once(_load_available_authors)
        roles = {"author"}
        people = scope.filter_available([proposal.author_id] if is_listed else [])
    if proposal.entered_by or not people:
        roles.add("worker")
        people |= scope.find_people({"worker"}, proposal.place_id)
    return NextStep(
        name, build_record(proposal), what, page, roles=frozenset(roles), people=people, **details
    )
