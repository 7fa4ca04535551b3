"""Load what the projects' next steps depend on, in four statements for any number of projects."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from sqlalchemy import (
    ColumnElement,
    Executable,
    Select,
    and_,
    case,
    exists,
    func,
    literal,
    select,
    union_all,
)

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.next_steps.scope import Scope
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.moderation.models import Contribution
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds.models import LedgerAccount
from micro_projects.execution.money.invoices.models import Invoice
from micro_projects.execution.next_steps.rows import ContractRow, ProjectRow, RecordRow, TaskRow
from micro_projects.execution.on_screen.acceptance.models import Acceptance, CheckItem, Impression
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.payments.models import PaymentRequest, Reversal
from micro_projects.execution.on_screen.payments.queries import ends_early
from micro_projects.execution.on_screen.payments.rules import AFTER_SETTLEMENT
from micro_projects.execution.on_screen.procurement.models import Procurement, Quotation
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.execution.on_screen.settlement.models import RepairOrder, SettlementDraft, Termination
from micro_projects.execution.on_screen.settlement.queries import HAD_A_HAND
from micro_projects.execution.project import queries
from micro_projects.execution.project.interest_queries import select_interests
from micro_projects.execution.project.machine import KEPT, STATES
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.obstacle_queries import select_obstacles
from micro_projects.execution.project.step_rules import OBSTACLES
from micro_projects.execution.project.task_actions import OF_PAYMENTS
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.next_steps import Link, OpenRecord


@dataclass(slots=True)
class OpenProject:
    """A project that is not settled, or still has a task or retention. The rows are those selected below."""

    row: ProjectRow
    record: OpenRecord
    tasks: list[TaskRow] = field(default_factory=list)
    contracts: list[ContractRow] = field(default_factory=list)
    relations: dict[str, set[int]] = field(default_factory=dict)

    @property
    def contract(self) -> ContractRow | None:
        """The contract in force, or None."""
        return next((contract for contract in self.contracts if contract.ended_at is None), None)

    def get_related(self, *relations: str) -> set[int]:
        """Return the ids of the people, holds or defects in any of these relations to the project."""
        return {key for relation in relations for key in self.relations.get(relation, ())}

    def build_link(self, endpoint: str, **args: object) -> Link:
        return Link(endpoint, {"code": self.record.code, **args})


def select_records() -> Select[*tuple[Any, ...]]:
    """Select the columns that `build_record` needs."""
    columns = (
        Project.id,
        Project.title,
        Project.state,
        SubjectRow.code,
        SubjectRow.place_id,
        SubjectRow.cycle_id,
    )
    return select(*columns).join_from(Project, SubjectRow, SubjectRow.id == Project.id)


def is_in_scope(place_ids: Sequence[int], code: str, by_code: bool) -> ColumnElement[bool]:
    """Return the SQL condition for the areas' projects or, `by_code`, for one project."""
    return (SubjectRow.kind == "project") & (
        SubjectRow.code == code if by_code else SubjectRow.place_id.in_(place_ids)
    )


def build_record(row: RecordRow) -> OpenRecord:
    page = Link("projects.project", {"code": row.code})
    return OpenRecord(
        kind="project",
        code=row.code,
        title=row.title,
        stage=STATES[row.state],
        place_id=row.place_id,
        page=page,
        cycle_id=row.cycle_id,
    )


def load_open_projects(scope: Scope) -> list[OpenProject]:
    rows = db.session.execute(*_select_projects(scope.place_ids, scope.code, by_code=bool(scope.code)))
    projects = {row.id: OpenProject(row, build_record(row)) for row in rows}
    if not projects:
        return []
    if ids := [key for key, project in projects.items() if project.row.has_task]:
        for task in db.session.execute(*_select_tasks(ids)):
            projects[task.project_id].tasks.append(task)
    if ids := [key for key, project in projects.items() if project.row.state != "funded"]:
        for contract in db.session.execute(*_select_contracts(ids)):
            projects[contract.project_id].contracts.append(contract)
    for project_id, relations in load_relations(list(projects)).items():
        projects[project_id].relations = relations
    return list(projects.values())


def load_relations(project_ids: Sequence[int]) -> dict[int, dict[str, set[int]]]:
    """Return each project's interested people, supervisors, payment holds and defects, by relation."""
    relations: dict[int, dict[str, set[int]]] = defaultdict(lambda: defaultdict(set))
    for project_id, relation, key in (
        db.session.execute(*_select_relations(project_ids)) if project_ids else ()
    ):
        relations[project_id][relation].add(key)
    return relations


def load_buyers(payment_ids: Sequence[int]) -> dict[int, list[str]]:
    """Return the buyers that were read from these payments' invoices and receipts."""
    buyers: dict[int, list[str]] = defaultdict(list)
    for payment_id, name in db.session.execute(*_select_buyers(payment_ids)):
        buyers[payment_id].append(name)
    return buyers


@built_once
def _select_buyers(payment_ids: Sequence[int]) -> Executable:
    return union_all(
        *(
            select(model.payment_id, model.buyer).where(model.payment_id.in_(payment_ids), model.buyer != "")
            for model in (Invoice, PurchaseReceipt)
        )
    )


@built_once
def _select_projects(place_ids: Sequence[int], code: str, *, by_code: bool) -> Executable:
    has_task = exists().where(ProjectTask.project_id == Project.id, ProjectTask.met_at.is_(None))
    has_retention = exists().where(
        LedgerAccount.owner_id == Project.id, LedgerAccount.kind == "retention", LedgerAccount.balance > ZERO
    )
    notice_end = select(func.max(Notice.ends_at)).where(
        NoticeSubject.subject_id == Project.id,
        Notice.id == NoticeSubject.notice_id,
        Notice.kind.in_(("E1", "E3", "E6")),
        NoticeSubject.gated,
        NoticeSubject.released_at.is_(None),
    )
    return (
        select_records()
        .add_columns(
            Project.kind, Project.by_kind, Project.purchase, Project.planned_on, Project.retention_until
        )
        .add_columns(
            has_task.label("has_task"), notice_end.label("notice_ends_at"), *select_obstacles(OBSTACLES)
        )
        .add_columns(
            Project.proposal_id,
            Project.on_paper,
            SettlementDraft.state.label("draft_state"),
            SettlementDraft.due_at.label("draft_due_at"),
        )
        .outerjoin(SettlementDraft, SettlementDraft.project_id == Project.id)
        .where(
            is_in_scope(place_ids, code, by_code),
            Project.state.not_in(AFTER_SETTLEMENT) | has_task | has_retention,
        )
        .order_by(Project.id)
    )


@built_once
def _select_tasks(project_ids: Sequence[int]) -> Executable:
    task = ProjectTask
    payment = PaymentRequest

    def refers_to(model: Any, *kinds: str) -> ColumnElement[bool]:
        return and_(task.what.in_(kinds), model.id == task.ref_id)

    def select_latest(model: Any) -> Any:
        other = get_alias(model, "latest")
        return (
            select(func.max(other.id))
            .where(other.project_id == task.project_id)
            .correlate(task)
            .scalar_subquery()
        )

    def is_latest(model: Any, *kinds: str) -> ColumnElement[bool]:
        return and_(model.id == case((task.what.in_(kinds), select_latest(model))))

    payment_id = case((task.what.in_((*OF_PAYMENTS, "request_again")), task.ref_id))
    return (
        select(
            task.id,
            task.project_id,
            task.what,
            task.ref_id,
            task.title,
            task.holder,
            task.due_at,
            task.missed_at,
        )
        .add_columns(
            task.overdue_at, func.coalesce(Milestone.number, CheckItem.number, payment.number).label("number")
        )
        .add_columns(Milestone.delivered_by, Milestone.inspected_by, Acceptance.cosigned_by)
        .add_columns(func.coalesce(payment.requested_by, Acceptance.requested_by).label("requested_by"))
        .add_columns(payment.verified_by, payment.released_by, payment.contract_id, payment.mending_id)
        .add_columns(payment.id.label("payment_id"), Termination.carried_at)
        .add_columns(payment.kind.label("payment_kind"), payment.state.label("payment_state"))
        .add_columns(
            func.coalesce(Reversal.proposed_by, Variation.proposed_by, Termination.proposed_by).label(
                "proposed_by"
            )
        )
        .add_columns(
            case(
                (Termination.heard_at.is_(None) & Termination.carried_at.is_(None), Termination.hear_until)
            ).label("hear_until")
        )
        .add_columns(
            Impression.author_id, Contribution.token, SettlementDraft.replied_by, SettlementDraft.answered_by
        )
        .add_columns(Procurement.opens_at, Procurement.method, Contractor.person_id.label("repairer_id"))
        .select_from(task)
        .outerjoin(Milestone, refers_to(Milestone, "deliver", "inspect", "verify"))
        .outerjoin(CheckItem, refers_to(CheckItem, "rectify", "reinspect"))
        .outerjoin(payment, payment.id == payment_id)
        .outerjoin(Reversal, (Reversal.request_id == payment.id) & Reversal.decided_at.is_(None))
        .outerjoin(Acceptance, is_latest(Acceptance, "cosign", "reinspect", "accept"))
        .outerjoin(Variation, is_latest(Variation, "vary_officer"))
        .outerjoin(
            Termination, is_latest(Termination, "replace_finance", "terminate_council", "terminate_officer")
        )
        .outerjoin(Procurement, is_latest(Procurement, "open"))
        .outerjoin(Impression, refers_to(Impression, "answer_impression"))
        .outerjoin(
            Contribution, (Contribution.kind == "impression") & (Contribution.said_id == Impression.id)
        )
        .outerjoin(SettlementDraft, SettlementDraft.project_id == task.project_id)
        .outerjoin(
            RepairOrder, RepairOrder.id == case((task.what == "mend", task.ref_id), else_=payment.mending_id)
        )
        .outerjoin(Contractor, Contractor.id == RepairOrder.contractor_id)
        .where(task.project_id.in_(project_ids), task.met_at.is_(None))
        .order_by(task.due_at.is_(None), task.due_at, task.id)
    )


@built_once
def _select_contracts(project_ids: Sequence[int]) -> Executable:
    payment = PaymentRequest

    def select_sum(model: Any, column: Any) -> Select[Any]:
        return select(func.coalesce(func.sum(column), 0)).where(
            model.project_id == Contract.project_id, model.contract_id == Contract.id
        )

    planned = select_sum(Milestone, Milestone.amount)
    varied = select_sum(Variation, Variation.amount)
    is_verified = Milestone.state == "verified"
    is_effective = Variation.state == "effective"
    is_pending_cut = Variation.state.in_(queries.OPEN_VARIATIONS) & (Variation.amount < ZERO)
    requested = select_sum(payment, payment.amount).where(payment.state.not_in(queries.VOID_PAYMENTS))
    columns: dict[str, Any] = {
        "planned": planned,
        "ends_early": ends_early(),
        "varied": varied.where(is_effective),
        "verified": planned.where(is_verified),
        "verified_varied": varied.where(
            Milestone.id == Variation.milestone_id, is_verified, is_effective | is_pending_cut
        ),
        "progress": select_sum(Milestone, Milestone.weight).where(is_verified),
        "advance_requested": requested.where(payment.kind == "advance"),
        "work_requested": requested.where(payment.kind == "milestone"),
        "retention_requested": requested.where(payment.kind.in_(KEPT)),
        "withheld": select_sum(payment, payment.withheld).where(payment.state == "released"),
        "has_returned_repair": exists().where(
            payment.project_id == Contract.project_id,
            payment.kind == "mending",
            payment.state.in_(queries.VOID_PAYMENTS),
        ),
        "has_repair": exists().where(RepairOrder.project_id == Contract.project_id),
        "presented_at": select(func.max(ProjectTask.met_at)).where(
            ProjectTask.project_id == Contract.project_id,
            ProjectTask.what.in_(("request_acceptance", "rectify")),
        ),
    }
    return (
        select(Contract.id, Contract.project_id, Contract.amount, Contract.advance, Contract.ended_at)
        .add_columns(Contract.starts_on, Contract.ends_on, Contract.penalty, Contract.penalty_most)
        .add_columns(Contractor.person_id, Contractor.credit_code)
        .add_columns(*(column.label(name) for name, column in columns.items()))
        .join(Contractor, Contractor.id == Contract.contractor_id)
        .where(Contract.project_id.in_(project_ids))
        .order_by(Contract.id)
    )


@built_once
def _select_relations(project_ids: Sequence[int]) -> Executable:
    ids = select(select(Project.id).where(Project.id.in_(project_ids)).cte().c.id)
    handlers = select(SettlementDraft.project_id, literal("handler"), AuditEntry.person_id).where(
        SettlementDraft.project_id.in_(ids),
        SettlementDraft.state == "insisted",
        AuditEntry.about_id == SettlementDraft.project_id,
        HAD_A_HAND,
    )
    bidders = select(Procurement.project_id, literal("bidder"), Contractor.person_id).where(
        Procurement.project_id.in_(ids),
        Procurement.opened_at.is_(None),
        Procurement.void_at.is_(None),
        Quotation.procurement_id == Procurement.id,
        Quotation.sealed.is_not(None),
        Contractor.id == Quotation.contractor_id,
    )
    others = [query for group in execution_hookspecs.select_project_relations.emit(ids) for query in group]
    return union_all(*select_interests(ids), handlers, bidders, *others)
