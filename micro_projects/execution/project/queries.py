"""Basic queries for a project and its contracts, milestones, payments and tasks."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import ColumnElement, Select, cast, exists, func, literal_column, select
from sqlalchemy.orm import undefer

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.db.types import to_money
from micro_projects.execution.on_screen.acceptance.models import Acceptance, CheckItem
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.contracts.pause_models import Pause
from micro_projects.execution.on_screen.milestones.models import Evidence, Milestone
from micro_projects.execution.on_screen.payments.mistaken_payments import not_owed
from micro_projects.execution.on_screen.payments.models import PaymentRequest, Reversal
from micro_projects.execution.on_screen.procurement.models import Procurement
from micro_projects.execution.on_screen.settlement.models import Settlement, Termination
from micro_projects.execution.project.award_queries import contractor_of as contractor_of
from micro_projects.execution.project.award_queries import procurement as procurement
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.refusals import NO_PROJECT, NO_SUCH_PART
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require_found

OPEN_PAYMENTS = ("requested", "verified")
VOID_PAYMENTS = ("returned", "reversed")
"""States of requests that cost nothing: their invoice and amount can be used again."""
OPEN_VARIATIONS = ("proposed", "moved", "noticed")


def project(code: str) -> Project:
    row: Project | None = db.session.scalars(*_select_project(code)).first()
    return require_found(row, NO_PROJECT)


@built_once
def _select_project(code: str) -> Select[Project]:
    query = select(Project).join(SubjectRow, SubjectRow.id == Project.id)
    return query.where(SubjectRow.kind == "project", SubjectRow.code == code)


def by_id(project_id: int) -> Project:
    return db.session.get_one(Project, project_id)


# Contracts and milestones (X4, X5)


def contract(project_id: int) -> Contract | None:
    return db.session.scalars(*_select_contract(project_id)).first()


@built_once
def _select_contract(project_id: int) -> Select[Contract]:
    return select(Contract).where(Contract.project_id == project_id, Contract.ended_at.is_(None))


def contracts(project_id: int) -> Sequence[Contract]:
    return db.session.scalars(*_select_contracts(project_id)).all()


@built_once
def _select_contracts(project_id: int) -> Select[Contract]:
    return select(Contract).where(Contract.project_id == project_id).order_by(Contract.id)


def contract_of(project_id: int, contractor_id: int) -> Contract | None:
    """Return a contractor's latest contract for a project, even an ended one, or None."""
    query = select(Contract).where(Contract.project_id == project_id, Contract.contractor_id == contractor_id)
    return db.session.scalar(query.order_by(Contract.id.desc()).limit(1))


def milestones(contract_id: int) -> Sequence[Milestone]:
    return db.session.scalars(*_select_milestones(contract_id)).all()


@built_once
def _select_milestones(contract_id: int) -> Select[Milestone]:
    return select(Milestone).where(Milestone.contract_id == contract_id).order_by(Milestone.number)


def milestone(project_id: int, number: int) -> Milestone:
    return require_found(db.session.scalar(*_select_milestone(project_id, number)), NO_SUCH_PART)


@built_once
def _select_milestone(project_id: int, number: int) -> Select[Milestone]:
    return (
        select(Milestone)
        .join(Contract, Contract.id == Milestone.contract_id)
        .where(Milestone.project_id == project_id, Milestone.number == number, Contract.ended_at.is_(None))
    )


def milestone_of(contract_id: int, number: int) -> Milestone:
    return require_found(db.session.scalar(*_select_milestone_of(contract_id, number)), NO_SUCH_PART)


@built_once
def _select_milestone_of(contract_id: int, number: int) -> Select[Milestone]:
    return select(Milestone).where(Milestone.contract_id == contract_id, Milestone.number == number)


def progress(contract_id: int) -> int:
    """Return a contract's percentage complete: the total weight of its verified milestones."""
    return int(db.session.scalar(*_select_progress(contract_id)) or 0)


@built_once
def _select_progress(contract_id: int) -> Select[int]:
    return select(func.sum(Milestone.weight)).where(
        Milestone.contract_id == contract_id, Milestone.state == "verified"
    )


def pause(project_id: int) -> Pause | None:
    query = select(Pause).where(Pause.project_id == project_id, Pause.resumed_at.is_(None))
    return db.session.scalar(query)


def pauses(project_id: int) -> Sequence[Pause]:
    return db.session.scalars(*_select_pauses(project_id)).all()


@built_once
def _select_pauses(project_id: int) -> Select[Pause]:
    query = select(Pause).where(Pause.project_id == project_id).options(undefer(Pause.resumed_reason_told))
    return query.order_by(Pause.id.desc())


# Variations and payments (X6, X7)


def variations(project_id: int) -> Sequence[Variation]:
    return db.session.scalars(*_select_variations(project_id)).all()


@built_once
def _select_variations(project_id: int) -> Select[Variation]:
    return select(Variation).where(Variation.project_id == project_id).order_by(Variation.number)


def open_variation(project_id: int) -> Variation | None:
    return db.session.scalars(*_select_open_variation(project_id)).first()


@built_once
def _select_open_variation(project_id: int) -> Select[Variation]:
    return select(Variation).where(Variation.project_id == project_id, Variation.state.in_(OPEN_VARIATIONS))


def effective_variations(contract_id: int) -> Sequence[Variation]:
    return db.session.scalars(*_select_effective_variations(contract_id)).all()


@built_once
def _select_effective_variations(contract_id: int) -> Select[Variation]:
    query = select(Variation).where(Variation.contract_id == contract_id, Variation.state == "effective")
    return query.order_by(Variation.number)


def payments(project_id: int) -> Sequence[PaymentRequest]:
    return db.session.scalars(
        select(PaymentRequest).where(PaymentRequest.project_id == project_id).order_by(PaymentRequest.number)
    ).all()


def payment(project_id: int, number: int) -> PaymentRequest:
    query = select(PaymentRequest).where(
        PaymentRequest.project_id == project_id, PaymentRequest.number == number
    )
    return require_found(db.session.scalar(query), NO_SUCH_PART)


def requested(contract_id: int, kind: str, milestone_id: int | None = None) -> Money:
    """Return the amount of one payment kind (such as `advance` or `milestone`) already requested under a contract,
    optionally for one milestone.

    Returned and reversed requests do not count, unless they were reversed as not owed.
    """
    return to_money(
        db.session.scalar(*_select_requested(contract_id, kind, milestone_id, whole=milestone_id is None))
    )


@built_once
def _select_requested(contract_id: int, kind: str, milestone_id: int | None, *, whole: bool) -> Select[Money]:
    query = select(func.sum(PaymentRequest.amount)).where(
        PaymentRequest.contract_id == contract_id,
        PaymentRequest.kind == kind,
        PaymentRequest.state.not_in(VOID_PAYMENTS) | not_owed(),
    )
    if not whole:
        query = query.where(PaymentRequest.milestone_id == milestone_id)
    return query


def paid(contract_id: int, kind: str) -> Money:
    """Return the total of a contract's released payments of this kind, before retention is deducted."""
    return to_money(db.session.scalar(*_select_paid_total(contract_id, kind)))


@built_once
def _select_paid_total(contract_id: int, kind: str) -> Select[Money]:
    return select(func.sum(PaymentRequest.amount)).where(
        PaymentRequest.contract_id == contract_id,
        PaymentRequest.kind == kind,
        PaymentRequest.state == "released",
    )


def sum_closed_payments(contract_id: int, kind: str) -> Money:
    """Sum the payments of one kind that cannot be claimed again: released, or reversed as not owed."""
    return to_money(db.session.scalar(*_select_closed_total(contract_id, kind)))


@built_once
def _select_closed_total(contract_id: int, kind: str) -> Select[Money]:
    of_kind = (PaymentRequest.contract_id == contract_id, PaymentRequest.kind == kind)
    return select(func.sum(PaymentRequest.amount)).where(
        *of_kind, (PaymentRequest.state == "released") | not_owed()
    )


def open_payments(project_id: int) -> int:
    """Count a project's payment requests that await verification, release or a reversal decision."""
    reversing = exists().where(Reversal.request_id == PaymentRequest.id, Reversal.decided_at.is_(None))
    query = select(func.count()).where(
        PaymentRequest.project_id == project_id, PaymentRequest.state.in_(OPEN_PAYMENTS) | reversing
    )
    return db.session.scalar(query) or 0


def select_milestone_value() -> ColumnElement[Money]:
    """Return a milestone's value in SQL.

    Use the planned payment or, in a small purchase, the latest claim, both without variations.
    """
    covered = (
        select(func.coalesce(func.sum(Variation.amount), literal_column("0")))
        .where(Variation.contract_id == PaymentRequest.contract_id, Variation.state == "effective")
        .correlate(PaymentRequest)
    )
    claimed = (
        select(cast(PaymentRequest.amount - covered.scalar_subquery(), PaymentRequest.amount.type))
        .join(Project, Project.id == PaymentRequest.project_id)
        .where(PaymentRequest.project_id == Milestone.project_id, Project.purchase != "")
        .order_by(PaymentRequest.number.desc())
        .limit(1)
        .correlate(Milestone)
    )
    return func.coalesce(claimed.scalar_subquery(), Milestone.amount)


def verified_worth(contract_id: int) -> Money:
    """Return the value of a contract's verified milestones, including effective variations."""
    base = select(func.sum(select_milestone_value())).where(
        Milestone.contract_id == contract_id, Milestone.state == "verified"
    )
    varied = (
        select(func.sum(Variation.amount))
        .join(Milestone, Milestone.id == Variation.milestone_id)
        .where(
            Variation.contract_id == contract_id,
            Variation.state == "effective",
            Milestone.state == "verified",
        )
    )
    return to_money(db.session.scalar(base)) + to_money(db.session.scalar(varied))


# Acceptance, settlement and termination (X8-X11)


def acceptance(project_id: int) -> Acceptance | None:
    return db.session.scalars(*_select_acceptance(project_id)).first()


@built_once
def _select_acceptance(project_id: int) -> Select[Acceptance]:
    query = select(Acceptance).where(Acceptance.project_id == project_id)
    return query.order_by(Acceptance.number.desc()).limit(1)


def stood_accepted(project_id: int, at: datetime) -> bool:
    """Return whether the work was accepted just before `at`, regardless of later objections."""
    query = select(Acceptance.confirmed_at).where(
        Acceptance.project_id == project_id, Acceptance.requested_at < at
    )
    confirmed = db.session.scalar(query.order_by(Acceptance.number.desc()).limit(1))
    return confirmed is not None and confirmed < at


def get_first_acceptance_request_time(project_id: int) -> datetime:
    return db.session.scalars(*_select_first_acceptance_request_time(project_id)).one()


@built_once
def _select_first_acceptance_request_time(project_id: int) -> Select[datetime]:
    return select(func.min(Acceptance.requested_at)).where(Acceptance.project_id == project_id)


def check_items(acceptance_id: int) -> Sequence[CheckItem]:
    return db.session.scalars(*_select_check_items(acceptance_id)).all()


@built_once
def _select_check_items(acceptance_id: int) -> Select[CheckItem]:
    return select(CheckItem).where(CheckItem.acceptance_id == acceptance_id).order_by(CheckItem.number)


def last_item(acceptance_id: int) -> int:
    query = select(func.max(CheckItem.number)).where(CheckItem.acceptance_id == acceptance_id)
    return db.session.scalar(query) or 0


def settlement(project_id: int) -> Settlement | None:
    return db.session.get(Settlement, project_id)


def termination(project_id: int) -> Termination | None:
    return db.session.scalars(*_select_termination(project_id)).first()


@built_once
def _select_termination(project_id: int) -> Select[Termination]:
    query = select(Termination).where(Termination.project_id == project_id)
    return query.order_by(Termination.id.desc()).limit(1)


def next_number(model: type[Procurement | PaymentRequest | Variation | Acceptance], project_id: int) -> int:
    query = select(func.max(model.number)).where(model.project_id == project_id)
    return (db.session.scalar(query) or 0) + 1


def newest_contract(project_id: int) -> Contract | None:
    query = select(Contract).where(Contract.project_id == project_id)
    return db.session.scalar(query.order_by(Contract.id.desc()).limit(1))


def list_open_tasks(project_id: int) -> Sequence[ProjectTask]:
    return db.session.scalars(*_select_open_tasks(project_id)).all()


@built_once
def _select_open_tasks(project_id: int) -> Select[ProjectTask]:
    query = select(ProjectTask).where(ProjectTask.project_id == project_id, ProjectTask.met_at.is_(None))
    return query.order_by(ProjectTask.due_at.is_(None), ProjectTask.due_at, ProjectTask.id)


def list_overdue_tasks(project_id: int, now: datetime) -> Sequence[ProjectTask]:
    query = select(ProjectTask).where(
        ProjectTask.project_id == project_id, ProjectTask.met_at.is_(None), ProjectTask.due_at <= now
    )
    return db.session.scalars(query.order_by(ProjectTask.due_at, ProjectTask.id)).all()


def reported_in(contract_id: int, start: datetime, end: datetime) -> bool:
    """Return whether any evidence was submitted under a contract from `start` to before `end`."""
    query = (
        select(Evidence.id)
        .join(Milestone, Milestone.id == Evidence.milestone_id)
        .where(Milestone.contract_id == contract_id, Evidence.at >= start, Evidence.at < end)
    )
    return db.session.scalar(query.limit(1)) is not None
