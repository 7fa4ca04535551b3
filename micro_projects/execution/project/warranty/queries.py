"""Queries for the warranty: open defects, repair deadlines, repair orders and the retention left."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from flask_babel import gettext as _
from sqlalchemy import Select, func, select

from micro_projects.community.places import queries as place_queries
from micro_projects.db.query_cache import built_once
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.rules import PAYEE_KINDS
from micro_projects.execution.hookspecs import Defect
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.settlement.models import RepairOrder
from micro_projects.execution.papers import queries as paper_queries
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import VOID_PAYMENTS, newest_contract
from micro_projects.execution.project.rules import BEING_ACCEPTED
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money

ASKED_WITHIN = timedelta(days=90)
"""How long after a repair order the repairing company may request payment."""


class OpenDefect(NamedTuple):
    """An open defect, and when another company may be engaged: the contractor's deadline, if it agreed to one."""

    defect: Defect
    mend_until: datetime | None


class Warranty(NamedTuple):
    """The agreed repair time, and who looks after the result as the papers say."""

    repair_days: int
    """0 if no repair time was agreed."""
    maintainer: str = ""


def find_warranty(project: Project, days: int) -> Warranty:
    """Return what the latest contract agreed. One that was drafted on screen has the rules' `days`."""
    maintainer = ""
    if project.on_paper:
        maintainer = paper_queries.find_maintainer(project.id)
        if signed := paper_queries.list_papers(
            Paper.project_id == project.id, Paper.kind == "contract", STANDS
        ):
            return Warranty(signed[-1].repair_days or 0, maintainer)
    contract = newest_contract(project.id)
    if contract is None:
        return Warranty(0 if project.on_paper else days, maintainer)
    return Warranty(days if contract.defect_days is None else contract.defect_days, maintainer)


def defects(project: Project, days: int) -> list[OpenDefect]:
    """Return a project's open defects, oldest first; `days` working days apply unless the contract names its own."""
    reported: list[Defect] = [
        defect for group in execution_hookspecs.collect_project_defects.emit(project.id) for defect in group
    ]
    if project.retention_until and project.state in BEING_ACCEPTED:
        reported.append(
            Defect(project.id, _("验收被退回，须重新验收"), f"/projects/{project.code}/acceptance", None)
        )
    if reported:
        days = find_warranty(project, days).repair_days or days
    in_order = sorted(reported, key=lambda defect: defect.id)
    return [
        OpenDefect(defect, place_queries.due_after(defect.since, days) if defect.since else None)
        for defect in in_order
    ]


def repair_orders(project_id: int) -> Sequence[tuple[RepairOrder, Contractor]]:
    return [(row[0], row[1]) for row in db.session.execute(*_select_repair_orders(project_id))]


@built_once
def _select_repair_orders(project_id: int) -> Select[RepairOrder, Contractor]:
    return (
        select(RepairOrder, Contractor)
        .join(Contractor, Contractor.id == RepairOrder.contractor_id)
        .where(RepairOrder.project_id == project_id)
        .order_by(RepairOrder.id)
    )


def eligible_repairers(project_id: int) -> Sequence[Contractor]:
    """Return those with a contract elsewhere but none here, so their company and account are known."""
    current_ids = select(Contract.contractor_id).where(Contract.project_id == project_id)
    other_ids = select(Contract.contractor_id).where(Contract.project_id != project_id)
    query = select(Contractor).where(
        Contractor.id.not_in(current_ids), Contractor.id.in_(other_ids), Contractor.kind.not_in(PAYEE_KINDS)
    )
    return db.session.scalars(query.order_by(Contractor.name)).all()


def repairs_of_contractor(project_id: int, contractor_id: int) -> Sequence[RepairOrder]:
    query = select(RepairOrder).where(
        RepairOrder.project_id == project_id, RepairOrder.contractor_id == contractor_id
    )
    return db.session.scalars(query.order_by(RepairOrder.id)).all()


def retention_held(contract_id: int, but: int = 0) -> Money:
    """Return the retention money still held under one contract, less what was requested back or paid for repairs.

    `but` is the id of a payment request to leave out. Other contracts of the project do not count.
    """
    request = PaymentRequest
    sums = (
        func.sum(request.withheld).filter(request.state == "released"),
        func.sum(request.amount).filter(request.kind == "retention", request.state.not_in(VOID_PAYMENTS)),
        func.sum(request.amount).filter(request.kind == "mending", request.state == "released"),
    )
    row = db.session.execute(select(*sums).where(request.contract_id == contract_id, request.id != but)).one()
    retention, asked_back, paid_for_repairs = (value or ZERO for value in row)
    return retention - asked_back - paid_for_repairs


def retention_requestable(contract: Contract, now: datetime, but: int = 0) -> Money:
    """Return the retention that a contractor can still request.

    Ignore the request `but`. Money reserved for repairs comes only off the contract in force.
    """
    reserved = ZERO if contract.ended_at else retention_reserved(contract.project_id, now)
    return retention_held(contract.id, but) - reserved


def retention_reserved(project_id: int, now: datetime) -> Money:
    """Return the retention reserved for repair orders: pending requests plus what may still be requested."""
    return Money.sum(status.waiting + status.to_ask for status in repair_statuses(project_id, now).values())


class RepairPaymentStatus(NamedTuple):
    to_ask: Money
    waiting: Money
    """Requested, but not yet paid or returned."""
    paid: Money

    @property
    def lapsed(self) -> bool:
        """Whether the order lapsed with nothing paid or payable, so that the defect can be reassigned."""
        return not (self.to_ask or self.waiting or self.paid)


def repair_statuses(project_id: int, now: datetime) -> dict[int, RepairPaymentStatus]:
    return {order.id: status for order, _person_id, status in list_repairs([project_id], now)}


def list_repairs(
    project_ids: Sequence[int], now: datetime
) -> list[tuple[RepairOrder, int, RepairPaymentStatus]]:
    """Return these projects' repair orders, each with its company's representative and its payment status."""
    query = (
        select(RepairOrder, Contractor.person_id, PaymentRequest)
        .join_from(RepairOrder, Contractor, Contractor.id == RepairOrder.contractor_id)
        .outerjoin(PaymentRequest, PaymentRequest.mending_id == RepairOrder.id)
        .where(RepairOrder.project_id.in_(project_ids))
        .order_by(RepairOrder.id)
    )
    requests: dict[tuple[RepairOrder, int], list[PaymentRequest]] = {}
    for order, person_id, request in db.session.execute(query):
        requests.setdefault((order, person_id), []).extend(filter(None, [request]))
    return [
        (order, person_id, _compute_repair_status(order, rows, now))
        for (order, person_id), rows in requests.items()
    ]


def _compute_repair_status(
    order: RepairOrder, requests: Sequence[PaymentRequest], now: datetime
) -> RepairPaymentStatus:
    """Compute a repair order's payment status from its payment requests.

    Money not requested within `ASKED_WITHIN` lapses. A timely request that is voided later may be resubmitted
    within another such period.
    """
    until = order.at + ASKED_WITHIN
    requested = Money.sum(request.amount for request in requests if request.state not in VOID_PAYMENTS)
    paid = Money.sum(request.amount for request in requests if request.state == "released")
    if now < until:
        return RepairPaymentStatus(order.amount - requested, requested - paid, paid)
    counted = [
        request for request in requests if request.state not in VOID_PAYMENTS or request.state_since >= until
    ]
    in_time = Money.sum(request.amount for request in counted if request.requested_at < until)
    voided = Money.sum(
        request.amount
        for request in counted
        if request.state in VOID_PAYMENTS and now < request.state_since + ASKED_WITHIN
    )
    return RepairPaymentStatus(max(min(in_time - requested, voided), ZERO), requested - paid, paid)


def defects_under_repair(project_id: int, now: datetime) -> set[int]:
    """Return the ids of the project's defects that have a repair order which has not lapsed."""
    statuses = repair_statuses(project_id, now)
    return {row.defect_id for row, _contractor in repair_orders(project_id) if not statuses[row.id].lapsed}
