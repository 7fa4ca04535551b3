"""Queries for the warranty: open defects, repair deadlines, repair orders and the retention left."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from flask_babel import gettext as _
from sqlalchemy import Select, func, select

from micro_projects.community.places import queries as places
from micro_projects.db.query_cache import built_once
from micro_projects.execution import hookspecs as project_hooks
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.firms.models import Contractor
from micro_projects.execution.hookspecs import Defect
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.execution.project.rules import BEING_ACCEPTED
from micro_projects.execution.settlement.models import Mending
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money

ASKED_WITHIN = timedelta(days=90)
"""How long after a repair order the repairing company may request payment."""


class Open(NamedTuple):
    """An open defect and the contractor's deadline to repair it before another company may be engaged."""

    defect: Defect
    mend_until: datetime | None


def defects(project: Project, days: int) -> list[Open]:
    """Return a project's open defects, oldest first; `days` is the working days allowed for each repair."""
    told: list[Defect] = [
        one for some in project_hooks.collect_project_defects.emit(project.id) for one in some
    ]
    if project.retention_until and project.state in BEING_ACCEPTED:
        told.append(
            Defect(project.id, _("验收被退回，要重新验收"), f"/projects/{project.code}/acceptance", None)
        )
    in_order = sorted(told, key=lambda one: one.id)
    return [Open(one, places.due_after(one.since, days) if one.since else None) for one in in_order]


def mendings(project_id: int) -> Sequence[tuple[Mending, Contractor]]:
    """Return a project's repair orders, each with the company that carries it out."""
    return [(r[0], r[1]) for r in db.session.execute(*_select_mendings(project_id))]


@built_once
def _select_mendings(project_id: int) -> Select[Mending, Contractor]:
    """Build the query for a project's repair orders with their contractors."""
    return (
        select(Mending, Contractor)
        .join(Contractor, Contractor.id == Mending.contractor_id)
        .where(Mending.project_id == project_id)
        .order_by(Mending.id)
    )


def other_firms(project_id: int) -> Sequence[Contractor]:
    """Return the contractors eligible for a repair order: those with a contract elsewhere but none here.

    An existing contract means that the company and its bank account are known.
    """
    own = select(Contract.contractor_id).where(Contract.project_id == project_id)
    others = select(Contract.contractor_id).where(Contract.project_id != project_id)
    query = select(Contractor).where(
        Contractor.id.not_in(own), Contractor.id.in_(others), Contractor.kind != "staff"
    )
    return db.session.scalars(query.order_by(Contractor.name)).all()


def of_firm(project_id: int, contractor_id: int) -> Sequence[Mending]:
    """Return the repair orders given to one company in a project."""
    query = select(Mending).where(Mending.project_id == project_id, Mending.contractor_id == contractor_id)
    return db.session.scalars(query.order_by(Mending.id)).all()


def kept(contract_id: int, but: int = 0) -> Money:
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
    retention, asked_back, mended = (value or ZERO for value in row)
    return retention - asked_back - mended


def left(contract: Contract, now: datetime, but: int = 0) -> Money:
    """Return the retention a contractor can still request, ignoring the payment request with id `but`.

    Money reserved for repair orders is deducted only from the contract in force.
    """
    apart = ZERO if contract.ended_at else promised(contract.project_id, now)
    return kept(contract.id, but) - apart


def promised(project_id: int, now: datetime) -> Money:
    """Return the retention reserved for repair orders: pending requests plus what may still be requested."""
    return Money.sum(one.waiting + one.to_ask for one in standings(project_id, now).values())


class Standing(NamedTuple):
    """The payment status of one repair order: still requestable, pending and paid."""

    to_ask: Money
    waiting: Money
    """Requested, but not yet paid or returned."""
    paid: Money

    @property
    def lapsed(self) -> bool:
        """Whether the warranty repair order has lapsed with nothing paid or payable, so the defect can be
        reassigned.
        """
        return not (self.to_ask or self.waiting or self.paid)


def standings(project_id: int, now: datetime) -> dict[int, Standing]:
    """Return the payment status of each of a project's repair orders, keyed by order id."""
    query = select(Mending, PaymentRequest).outerjoin(PaymentRequest, PaymentRequest.mending_id == Mending.id)
    requests: dict[Mending, list[PaymentRequest]] = {}
    for row, request in db.session.execute(query.where(Mending.project_id == project_id)):
        requests.setdefault(row, []).extend(filter(None, [request]))
    return {row.id: _standing(row, its, now) for row, its in requests.items()}


def _standing(row: Mending, requests: Sequence[PaymentRequest], now: datetime) -> Standing:
    """Compute a repair order's payment status from its payment requests.

    Money not requested within `ASKED_WITHIN` lapses. A timely request that is voided later may be resubmitted
    within another such period.
    """
    until = row.at + ASKED_WITHIN
    live = Money.sum(one.amount for one in requests if one.state not in VOID_PAYMENTS)
    paid = Money.sum(one.amount for one in requests if one.state == "released")
    if now < until:
        return Standing(row.amount - live, live - paid, paid)
    counted = [one for one in requests if one.state not in VOID_PAYMENTS or one.state_since >= until]
    in_time = Money.sum(one.amount for one in counted if one.requested_at < until)
    back = Money.sum(
        one.amount for one in counted if one.state in VOID_PAYMENTS and now < one.state_since + ASKED_WITHIN
    )
    return Standing(max(min(in_time - live, back), ZERO), live - paid, paid)


def given(project_id: int, now: datetime) -> set[int]:
    """Return the ids of the project's defects that have a repair order which has not lapsed."""
    stands = standings(project_id, now)
    return {row.defect_id for row, _firm in mendings(project_id) if not stands[row.id].lapsed}
