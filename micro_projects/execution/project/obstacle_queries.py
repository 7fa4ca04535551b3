"""When each of `step_rules.OBSTACLES` applies, for one project or for a whole district's."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from flask_babel import gettext as _
from sqlalchemy import (
    ColumnElement,
    Executable,
    bindparam,
    case,
    exists,
    func,
    select,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.on_screen.contracts.models import Variation
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.payments.models import PaymentRequest, Reversal
from micro_projects.execution.on_screen.procurement.models import Withdrawal
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.project import queries, refusals, void_votes
from micro_projects.execution.project.description_queries import lacks_description
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.step_rules import FALLEN_VOTE, STEPS
from micro_projects.execution.project.urgent.queries import is_payment_held
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web import context

_REFUSALS = {
    "variation_open": refusals.VARIATION_OPEN,
    "termination_open": refusals.TERMINATION_OPEN,
    "withdrawal_open": refusals.WITHDRAWAL_OPEN,
    "not_ratified": refusals.NOT_RATIFIED,
    "vote_void": refusals.VOTE_VOID,
    "vote_reversed": refusals.VOTE_REVERSED,
    "correction_open": refusals.CORRECTION_OPEN,
    "undescribed": refusals.UNDESCRIBED,
    "open_payments": refusals.PAYMENTS_OPEN,
    "unverified": refusals.ACCEPTANCE_EARLY,
}
"""The ledger enforces a freeze and the notice an objection, each with its details."""


def require_unblocked(project: Project, what: str) -> None:
    counts = db.session.execute(*_select_for_project(project.id)).one()
    for name in STEPS[what].waits_for:
        if name in _REFUSALS:
            require(not getattr(counts, name), _REFUSALS[name], open=getattr(counts, name))


def list_payment_obstacles(project_id: int) -> list[str]:
    """Return the reasons for which a fallen vote, a pending correction or a hidden proposal holds payments."""
    obstacles = db.session.execute(*_select_for_project(project_id)).one()
    return [
        _(_REFUSALS[name].why)
        for name in (*FALLEN_VOTE, "correction_open", "undescribed")
        if getattr(obstacles, name)
    ]


@built_once
def _select_for_project(project_id: int) -> Executable:
    return select(*select_obstacles(_REFUSALS)).select_from(Project).where(Project.id == project_id)


def select_obstacles(names: Iterable[str]) -> list[ColumnElement[Any]]:
    """Return a column per obstacle, true or a count if it applies to the outer `Project` and its `SubjectRow`."""
    count = select(func.count())
    termination = exists().where(Termination.project_id == Project.id).correlate(Project)
    reversing = exists().where(Reversal.request_id == PaymentRequest.id, Reversal.decided_at.is_(None))
    conditions: dict[str, Any] = {
        "variation_open": exists().where(
            Variation.project_id == Project.id, Variation.state.in_(queries.OPEN_VARIATIONS)
        ),
        "termination_open": termination.where(Termination.closed_at.is_(None)),
        "withdrawal_open": exists().where(
            Withdrawal.project_id == Project.id, Withdrawal.state == "proposed"
        ),
        "not_ratified": exists().where(
            Proposal.id == Project.proposal_id,
            Proposal.state == "not_ratified",
            ~Project.urgent_start,
            Project.state.in_(("funded", "procuring")),
            # By voting against termination afterwards, the council lets the project go on.
            ~termination.where(
                Termination.carried.is_(False),
                Termination.contract_id.is_(None),
                Termination.carried_at >= Proposal.state_since,
            ).correlate(Proposal),
        ),
        "vote_void": select(1).where(void_votes.is_awaiting_vote()),
        "vote_reversed": select(1).where(void_votes.is_reversed()),
        "correction_open": exists().where(
            Correction.subject_id == Project.id,
            Correction.kind.in_(("receipt", "contract", "photos", "quantities", "description")),
            Correction.decided_at.is_(None),
        ),
        "undescribed": select(1).where(lacks_description()),
        "open_payments": count.where(
            PaymentRequest.project_id == Project.id,
            PaymentRequest.state.in_(queries.OPEN_PAYMENTS) | reversing,
        ),
        "unverified": count.where(
            Milestone.project_id == Project.id,
            Milestone.state.not_in(("verified", "dropped")),
            Project.purchase == "",
        ),
        "urgent_notice": select(1).where(
            is_payment_held(bindparam("held_at", callable_=context.now, type_=Notice.ends_at.type))
        ),
        "stopped": select(1).where(Project.stopped_at.is_not(None)),
        "frozen": freeze_queries.in_force(Project.id, SubjectRow.cycle_id),
        "objected": exists().where(
            NoticeSubject.subject_id == Project.id,
            ~Project.urgent_start | (Project.state != "procuring"),
            Notice.id == NoticeSubject.notice_id,
            Notice.kind == case((Project.state == "procuring", "E1"), else_="E3"),
            Objection.notice_id == Notice.id,
            Objection.holds(NoticeSubject.subject_id),
        ),
    }
    return [conditions[name].correlate(Project, SubjectRow).label(name) for name in names]
