"""Queries for the project entries of the task list."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import (
    ColumnElement,
    Executable,
    Select,
    String,
    and_,
    case,
    cast,
    exists,
    false,
    func,
    literal,
    null,
    or_,
    select,
    union_all,
)
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.db.expressions import in_or_below, starts_with
from micro_projects.db.query_cache import built_once
from micro_projects.execution import hookspecs
from micro_projects.execution.acceptance.models import Acceptance, Impression
from micro_projects.execution.contractors.models import Contractor, RepresentativeChange
from micro_projects.execution.contractors.queries import select_suspended
from micro_projects.execution.contracts.models import Contract, Variation
from micro_projects.execution.funds.income_reversals.queries import is_asked
from micro_projects.execution.funds.models import IncomeReversal, Posting
from micro_projects.execution.milestones.models import Milestone
from micro_projects.execution.payments.models import PaymentRequest, Reversal
from micro_projects.execution.payments.queries import select_tied_to_payee
from micro_projects.execution.procurement.conflict_queries import find_barred_repair_requests, found_tied
from micro_projects.execution.procurement.models import BidderTie, Procurement, Quotation
from micro_projects.execution.project.hook_queries import has_interest
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.queries import OPEN_VARIATIONS
from micro_projects.execution.project.task_actions import APART, OF_PAYMENTS, PAYING
from micro_projects.execution.settlement.models import RepairOrder, SettlementDraft, Termination
from micro_projects.execution.settlement.queries import HAD_A_HAND
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.tasks import MOST
from micro_projects.proposals.proposal.author_queries import select_written
from micro_projects.web import context

OFFICES = frozenset({"worker", "officer", "finance", "district"})
OF_ACCOUNT = ("answer_account", "decide_account")
STRIKING = frozenset({"officer", "finance", "district"})
"""Roles that may be asked to confirm the reversal of a project's ledger entry."""


class TaskRow(NamedTuple):
    """An open task with its deadline and its project's code and title."""

    what: str
    title: str
    due_at: datetime | None
    code: str
    project: str


def waiting_for(actor: Actor, limit: int = MOST, now: datetime | None = None) -> Sequence[TaskRow]:
    """Return the open project tasks that `actor` may do as staff, contractor or supervisor, soonest first."""
    supervises = "supervisor" in actor.roles and hookspecs.find_supervised_projects.is_implemented()
    if not (supervises or actor.roles & {*OFFICES, "contractor"}):
        return []
    supervised = list(hookspecs.find_supervised_projects(actor.id)) if supervises else []
    rows = db.session.execute(*_select_open_tasks(actor, supervised, limit)).all()
    # Conflicts of interest for repairs and ledger reversals are not stored, so they are computed here.
    at = now or context.now()
    repair_payments = [row[-1] for row in rows if row[-1] is not None and row[0] != "confirm_strike"]
    barred = find_barred_repair_requests(actor.id, repair_payments, at) if repair_payments else set()
    return [
        TaskRow(*row)
        for *row, key in rows
        if (is_asked(actor, key, at) if row[0] == "confirm_strike" else key not in barred)
    ]


@built_once
def _select_open_tasks(actor: Actor, supervised: Sequence[int], limit: int) -> Executable:
    """Build the query for the actor's open project tasks, earliest deadline first.

    Tasks barred by a conflict of interest or by separation of duties are left out.
    """
    role_conditions = [
        and_(_is_task_of_role(holding.role), starts_with(SubjectRow.path, holding.path))
        for holding in actor.holdings
        if holding.role in OFFICES
    ]
    if actor.roles & {"contractor", "worker"}:
        role_conditions.append(and_(ProjectTask.holder == "contractor", _is_task_of_contractor(actor.id)))
    if "supervisor" in actor.roles:
        role_conditions.append(
            and_(ProjectTask.holder == "supervisor", ProjectTask.project_id.in_(supervised))
        )
    work = aliased(ProjectTask)
    unfinished = exists().where(
        work.project_id == ProjectTask.project_id,
        work.met_at.is_(None),
        work.what.in_(("deliver", "inspect", "verify")),
    )
    tied = select_tied_to_payee(ProjectTask.ref_id).where(BidderTie.person_id == actor.id).exists()
    wrote_feedback = exists().where(Impression.id == ProjectTask.ref_id, Impression.author_id == actor.id)
    repair_payment = select(PaymentRequest.id).where(
        PaymentRequest.id == ProjectTask.ref_id, PaymentRequest.mending_id.is_not(None)
    )
    tasks = (
        select(ProjectTask.what, ProjectTask.title, ProjectTask.due_at, SubjectRow.code, Project.title)
        .add_columns(
            case((ProjectTask.what.in_(OF_PAYMENTS), repair_payment.scalar_subquery())).label("mending")
        )
        .join(Project, Project.id == ProjectTask.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(
            ProjectTask.met_at.is_(None),
            or_(false(), *role_conditions),
            ProjectTask.what != "draw_evaluation",  # Listed separately, as a random draw.
            or_(ProjectTask.what != "request_acceptance", ~unfinished),
            or_(ProjectTask.what != "confirm_reversal", ~_was_involved_in_payment(actor.id)),
            or_(ProjectTask.what != "decide_account", ~_was_involved_in_project(actor.id)),
            or_(ProjectTask.what != "answer_impression", ~wrote_feedback),
            ~_has_taken_previous_step(actor.id),
            or_(ProjectTask.what.not_in(APART), ~has_interest(actor.id)),
            or_(ProjectTask.what.not_in(OF_PAYMENTS), ~tied),
        )
    )
    if "admin" in actor.roles:
        tasks = tasks.where(ProjectTask.what.not_in(OF_PAYMENTS))
    extra_selects = [_select_representative_changes(actor)] if "finance" in actor.roles else []
    if actor.roles & STRIKING and "admin" not in actor.roles:
        extra_selects.append(_select_pending_income_reversals(actor))
    if not extra_selects:
        return tasks.order_by(ProjectTask.due_at.is_(None), ProjectTask.due_at, ProjectTask.id).limit(limit)
    combined = union_all(tasks.add_columns(ProjectTask.id), *extra_selects).subquery()
    *columns, order = combined.c
    return select(*columns).order_by(combined.c.due_at.is_(None), combined.c.due_at, order).limit(limit)


def _select_representative_changes(actor: Actor) -> Select[*tuple[Any, ...]]:
    """Select the changes of a contractor's representative that `actor` may confirm, as task list rows.

    Rows are ("confirm_speaker", "", NULL deadline, credit code, contractor name, NULL, change id).
    """
    change, contractor_columns = RepresentativeChange, (Contractor.credit_code, Contractor.name)
    return (
        select(literal("confirm_speaker"), literal(""), null(), *contractor_columns, null(), change.id)
        .join(Contractor, Contractor.id == change.contractor_id)
        .where(change.confirmed.is_(None), change.proposed_by != actor.id)
        .where(change.new_id != actor.id, ~found_tied(actor.id))
        .where(in_or_below(change.path, actor.paths("finance")))
    )


def _select_pending_income_reversals(actor: Actor) -> Select[*tuple[Any, ...]]:
    """Select others' proposed ledger reversals that await confirmation in the actor's areas, as task list rows.

    Rows are ("confirm_strike", posting number, NULL deadline, project code, title, reversal id, reversal id again
    for ordering).
    """
    columns = (cast(IncomeReversal.number, String), null(), SubjectRow.code, Project.title)
    area_conditions = [
        starts_with(SubjectRow.path, holding.path) for holding in actor.holdings if holding.role in STRIKING
    ]
    return (
        select(literal("confirm_strike"), *columns, IncomeReversal.id.label("strike"), IncomeReversal.id)
        .select_from(IncomeReversal)
        .join(
            Posting,
            and_(Posting.cycle_id == IncomeReversal.cycle_id, Posting.number == IncomeReversal.number),
        )
        .join(Project, Project.id == Posting.subject_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(
            IncomeReversal.decided_at.is_(None), IncomeReversal.proposed_by != actor.id, or_(*area_conditions)
        )
    )


def _is_task_of_role(role: str) -> ColumnElement[bool]:
    """Return a SQL condition for the tasks that a staff role handles.

    Finance or an officer confirms payment reversals. Officers handle disputed final accounts, as does the district
    once they are overdue.
    """
    is_holder, is_account_task = ProjectTask.holder == role, ProjectTask.what.in_(OF_ACCOUNT)
    if role == "worker":  # also enters the documents of providers that work on paper
        on_paper = select(Contract.id).join(Contractor, Contractor.id == Contract.contractor_id)
        on_paper = on_paper.where(
            Contract.project_id == ProjectTask.project_id, Contract.ended_at.is_(None), Contractor.on_paper
        )
        return is_holder | ((ProjectTask.holder == "contractor") & on_paper.exists())
    if role == "district":
        return is_account_task & (is_holder | ProjectTask.overdue_at.is_not(None))
    if role == "officer":
        is_holder |= is_account_task
    return (
        or_(is_holder, ProjectTask.what == "confirm_reversal")
        if role in ("finance", "officer")
        else is_holder
    )


def _has_taken_previous_step(person_id: int) -> ColumnElement[bool]:
    """Return a SQL condition for tasks whose previous step this person took, so another person must do them.

    This is the SQL counterpart of `task_actions.get_earlier_actor_ids`.
    """
    request = exists().where(
        PaymentRequest.id == ProjectTask.ref_id,
        or_(PaymentRequest.requested_by == person_id, PaymentRequest.verified_by == person_id),
    )
    milestone = exists().where(
        Milestone.id == ProjectTask.ref_id,
        or_(Milestone.delivered_by == person_id, Milestone.inspected_by == person_id),
    )
    later = aliased(Acceptance)
    acceptance = exists().where(
        Acceptance.project_id == ProjectTask.project_id,
        or_(Acceptance.requested_by == person_id, Acceptance.cosigned_by == person_id),
        ~exists().where(later.project_id == Acceptance.project_id, later.number > Acceptance.number),
    )
    variation = exists().where(
        Variation.project_id == ProjectTask.project_id,
        Variation.state.in_(OPEN_VARIATIONS),
        Variation.proposed_by == person_id,
    )
    termination = exists().where(
        Termination.project_id == ProjectTask.project_id,
        Termination.closed_at.is_(None),
        Termination.proposed_by == person_id,
    )
    return case(
        (ProjectTask.what.in_(PAYING), request),
        (ProjectTask.what == "verify", milestone),
        (ProjectTask.what == "accept", acceptance),
        (ProjectTask.what == "vary_officer", variation),
        (ProjectTask.what == "replace_finance", termination),
        else_=false(),
    )


def _was_involved_in_payment(person_id: int) -> ColumnElement[bool]:
    """Return a SQL condition: the person requested or released the payment, or proposed its reversal."""
    proposed = exists().where(
        Reversal.request_id == ProjectTask.ref_id,
        Reversal.decided_at.is_(None),
        Reversal.proposed_by == person_id,
    )
    paid = exists().where(
        PaymentRequest.id == ProjectTask.ref_id,
        or_(PaymentRequest.released_by == person_id, PaymentRequest.requested_by == person_id),
    )
    return or_(proposed, paid)


def _was_involved_in_project(person_id: int) -> ColumnElement[bool]:
    """Return a SQL condition: the person answered the draft final account or otherwise handled the project."""
    answered = exists().where(
        SettlementDraft.project_id == ProjectTask.project_id, SettlementDraft.answered_by == person_id
    )
    acted = exists().where(AuditEntry.about_id == ProjectTask.project_id, AuditEntry.person_id == person_id)
    return or_(answered, acted.where(HAD_A_HAND))


def _is_task_of_contractor(person_id: int) -> ColumnElement[bool]:
    """Return a SQL condition for tasks of the contractor this person represents.

    Covers the contract in force, repair orders and money outstanding under ended contracts.
    """
    contract_ids = (
        select(Contract.id)
        .join(Contractor, Contractor.id == Contract.contractor_id)
        .where(Contractor.person_id == person_id)
    )
    in_force = select(Contract.project_id).where(Contract.id.in_(contract_ids), Contract.ended_at.is_(None))
    request_ids = select(PaymentRequest.id).where(PaymentRequest.contract_id.in_(contract_ids))
    repair_ids = (
        select(RepairOrder.id)
        .join(Contractor, Contractor.id == RepairOrder.contractor_id)
        .where(Contractor.person_id == person_id)
    )
    return case(
        (
            and_(ProjectTask.what.in_(("reclaim", "ask_rest")), ProjectTask.ref_id > 0),
            ProjectTask.ref_id.in_(contract_ids),
        ),
        (ProjectTask.what == "request_again", ProjectTask.ref_id.in_(request_ids)),
        (ProjectTask.what == "mend", ProjectTask.ref_id.in_(repair_ids)),
        else_=ProjectTask.project_id.in_(in_force),
    )


def to_quote(actor: Actor, now: datetime) -> Sequence[TaskRow]:
    """Return the open invitations for which `actor`'s company has not yet quoted.

    Excludes proposals by `actor` or their household, and is empty while the company is suspended.
    """
    newest = (
        select(func.max(Procurement.id))
        .where(Procurement.project_id == Project.id)
        .correlate(Project)
        .scalar_subquery()
    )
    quoted = (
        select(literal(1))
        .select_from(Quotation)
        .join(Contractor, Contractor.id == Quotation.contractor_id)
        .where(
            Quotation.procurement_id == Procurement.id,
            Quotation.sealed.is_not(None),
            Contractor.person_id == actor.id,
        )
        .exists()
    )
    query = (
        select(literal("quote"), literal(""), Procurement.opens_at, SubjectRow.code, Project.title)
        .join(Project, Project.id == Procurement.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(
            Procurement.id == newest,
            Procurement.opened_at.is_(None),
            Procurement.opens_at > now,
            Project.state == "procuring",
            func.coalesce(Project.proposal_id, 0).not_in(select_written(actor.id)),
            ~quoted,
            ~select_suspended(now).where(Contractor.person_id == actor.id).exists(),
            in_or_below(SubjectRow.path, actor.paths("contractor")),
        )
        .order_by(Procurement.opens_at)
        .limit(MOST)
    )
    return [TaskRow(*row) for row in db.session.execute(query)]
