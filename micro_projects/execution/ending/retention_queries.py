"""The warranty: what is open about a finished project, until when the contractor may mend it, who does instead."""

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
"""So long after it was decided a firm that mends in the contractor's place may ask to be paid."""


class Open(NamedTuple):
    """A defect, and until when the contractor may mend it before somebody else does."""

    defect: Defect
    mend_until: datetime | None


def defects(project: Project, days: int) -> list[Open]:
    """What is open about a project, oldest first; `days` the contractor has to mend one."""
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
    """What other firms mend, and who: one statement."""
    return [(r[0], r[1]) for r in db.session.execute(*_select_mendings(project_id))]


@built_once
def _select_mendings(project_id: int) -> Select[Mending, Contractor]:
    return (
        select(Mending, Contractor)
        .join(Contractor, Contractor.id == Mending.contractor_id)
        .where(Mending.project_id == project_id)
        .order_by(Mending.id)
    )


def other_firms(project_id: int) -> Sequence[Contractor]:
    """Firms that have a contract elsewhere, so that they and their account are known, and never had this one."""
    own = select(Contract.contractor_id).where(Contract.project_id == project_id)
    others = select(Contract.contractor_id).where(Contract.project_id != project_id)
    query = select(Contractor).where(Contractor.id.not_in(own), Contractor.id.in_(others))
    return db.session.scalars(query.order_by(Contractor.name)).all()


def of_firm(project_id: int, contractor_id: int) -> Sequence[Mending]:
    """What a firm mends in a project in the contractor's place."""
    query = select(Mending).where(Mending.project_id == project_id, Mending.contractor_id == contractor_id)
    return db.session.scalars(query.order_by(Mending.id)).all()


def kept(contract_id: int, but: int = 0) -> Money:
    """What is still kept back from one contract and not asked for; `but` leaves out the request being looked at.

    Another firm's contract in the same project is another firm's money.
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
    """The same less what is set apart for mending, which is the business of the contract in force."""
    apart = ZERO if contract.ended_at else promised(contract.project_id, now)
    return kept(contract.id, but) - apart


def promised(project_id: int, now: datetime) -> Money:
    """What of the retention is set apart for other firms: what they asked for, and what they may still ask for."""
    return Money.sum(one.waiting + one.to_ask for one in standings(project_id, now).values())


class Standing(NamedTuple):
    """Where the money of one mending stands."""

    to_ask: Money
    waiting: Money
    """Asked for, and neither paid nor sent back yet."""
    paid: Money

    @property
    def lapsed(self) -> bool:
        """Its firm lost the place: it has nothing and gets nothing, and the defect can go to another."""
        return not (self.to_ask or self.waiting or self.paid)


def standings(project_id: int, now: datetime) -> dict[int, Standing]:
    """Of a project's mendings, by their ids: one statement."""
    query = select(Mending, PaymentRequest).outerjoin(PaymentRequest, PaymentRequest.mending_id == Mending.id)
    requests: dict[Mending, list[PaymentRequest]] = {}
    for row, request in db.session.execute(query.where(Mending.project_id == project_id)):
        requests.setdefault(row, []).extend(filter(None, [request]))
    return {row.id: _standing(row, its, now) for row, its in requests.items()}


def _standing(row: Mending, requests: Sequence[PaymentRequest], now: datetime) -> Standing:
    """What is not asked for within `ASKED_WITHIN` lapses, so that nothing is kept for ever.

    What was asked for in time and came back afterwards may be asked for again, for as long once more.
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
    """The defects that another firm has, and did not lose."""
    stands = standings(project_id, now)
    return {row.defect_id for row, _firm in mendings(project_id) if not stands[row.id].lapsed}
