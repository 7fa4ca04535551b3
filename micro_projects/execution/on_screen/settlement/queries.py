"""Queries for delay, late penalties, payment plan totals and the draft final account."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from datetime import date, datetime, timedelta
from typing import Any, NamedTuple

from sqlalchemy import Executable, Select, exists, func, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.db.types import to_money
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.on_screen.acceptance.models import Acceptance, CheckItem, CheckItemEvent
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.payments.mistaken_payments import not_owed
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.payments.rules import AFTER_SETTLEMENT
from micro_projects.execution.on_screen.services_and_goods.models import DeliveryLine
from micro_projects.execution.on_screen.settlement import rules
from micro_projects.execution.on_screen.settlement.models import (
    PenaltyWaiver,
    Settlement,
    SettlementDraft,
    SettlementPoint,
    Termination,
)
from micro_projects.execution.on_screen.settlement.rules import AcceptanceAttempt, Delay
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.queries import VOID_PAYMENTS, by_id, pause, select_milestone_value
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.formatting import ZONE


class Penalty(NamedTuple):
    """A late penalty: the delay, the contractual amount (`computed`) and what remains after any waiver (`stands`)."""

    delay: Delay
    computed: Money
    stands: Money
    waiver: PenaltyWaiver | None


def undrafted() -> Sequence[Project]:
    drafted = select(SettlementDraft.project_id)
    query = select(Project).where(Project.state == "settling", Project.id.not_in(drafted))
    return db.session.scalars(query.order_by(Project.id)).all()


def penalty(contract: Contract, now: datetime) -> Penalty:
    """Compute a contract's current late penalty from its dates, taking any waiver into account."""
    contract_delay = delay(contract, now)
    computed = rules.penalty(contract.amount, contract.penalty, contract.penalty_most, contract_delay.days)
    applied_waiver = waiver(contract)
    if applied_waiver and applied_waiver.at < contract.at and computed <= applied_waiver.stands:
        applied_waiver = None  # An earlier contractor's waiver, which has no effect here.
    payable = min(computed, applied_waiver.stands) if applied_waiver else computed
    return Penalty(contract_delay, computed, payable, applied_waiver)


def waiver(contract: Contract) -> PenaltyWaiver | None:
    """Return the latest penalty waiver granted during a contract or used in its settlement, or None."""
    statement = _select_waiver(
        contract.project_id, contract.at, contract.ended_at, ended=contract.ended_at is not None
    )
    return db.session.scalars(*statement).first()


@built_once
def _select_waiver(
    project_id: int, since: datetime, until: datetime | None, *, ended: bool
) -> Select[PenaltyWaiver]:
    settled_with = exists().where(
        Settlement.project_id == project_id, Settlement.penalty <= PenaltyWaiver.stands
    )
    after_start = PenaltyWaiver.at >= since
    applies = after_start & (PenaltyWaiver.at <= until) if ended else after_start | settled_with
    query = select(PenaltyWaiver).where(PenaltyWaiver.project_id == project_id, applies)
    return query.order_by(PenaltyWaiver.id.desc()).limit(1)


def delay(contract: Contract, now: datetime) -> Delay:
    """Return a contract's delay until the last delivery or rectification, the start of a pause or `now`."""
    dates = contract.planned_on or contract.ends_on, contract.ends_on
    tasks = db.session.execute(*_select_work_tasks(contract.project_id, contract.at)).all()
    entered_on = max((task.met_at.astimezone(ZONE).date() for task in tasks if task.met_at), default=None)
    if not any(task.done_at for task in tasks):
        entered_on = None
    if last_session := _find_last_session(contract):
        return Delay(*dates, _get_service_end(last_session, tasks), finished=True, entered_on=entered_on)
    if by_id(contract.project_id).state == "suspended" and (current_pause := pause(contract.project_id)):
        now = current_pause.began_at
    if not tasks:  # an account that an earlier release drafted keeps its published figures
        presented_at = rules.find_completion_time(_list_acceptance_attempts(contract.project_id))
        return Delay(*dates, (presented_at or now).astimezone(ZONE).date(), finished=presented_at is not None)
    periods = _list_work_periods(tasks, now)
    was_dropped = contract.ended_at or by_id(contract.project_id).state == "terminated"
    finished = all(task.met_at for task in tasks) and not was_dropped
    until = max(end for _start, end in periods)
    excused = rules.count_waiting_days(periods)
    return Delay(*dates, until, finished, excused, entered_on if finished else None)


def build_completion_facts(contract: Contract, now: datetime) -> dict[str, str]:
    """Return the real day of completion and the day of its entry for the public log, if they differ."""
    days = delay(contract, now)
    if days.entered_on is None or days.entered_on == days.until:
        return {}
    return {"done_on": days.until.isoformat(), "entered_on": days.entered_on.isoformat()}


def _get_service_end(last_session: date, tasks: Sequence[Any]) -> date:
    """Return the day of a service's last session, or a later one that was entered or confirmed for it."""
    days: list[date] = [
        done_at.astimezone(ZONE).date() for *_, done_at, what in tasks if done_at and what == "deliver"
    ]
    return max([last_session, *days])


def _list_work_periods(tasks: Sequence[Any], now: datetime) -> list[tuple[date, date]]:
    periods = []
    first = min(since for since, *_ in tasks)
    for since, met_at, held_at, done_at, _what in tasks:
        end = held_at - timedelta(seconds=1) if held_at else met_at or now
        end = min(end, done_at or end)
        # Work may predate the entry of its contract or fault. Nobody was waited for before the first delivery.
        start = date.min if since == first else min(since, end).astimezone(ZONE).date()
        periods.append((start, end.astimezone(ZONE).date()))
    return periods


def load_accepted_penalties(contract_ids: Sequence[int], now: datetime) -> dict[int, Money]:
    """Return the penalties of accepted, unsettled contracts.

    Older releases' accounts and reversed payments are left out; only `kept_for_penalty` can tell.
    """
    last_session = select(func.max(DeliveryLine.delivered_on)).where(
        DeliveryLine.project_id == Contract.project_id
    )
    waived_to = select(PenaltyWaiver.stands).where(
        PenaltyWaiver.project_id == Contract.project_id, PenaltyWaiver.at >= Contract.at
    )
    query = (
        _build_work_tasks_query(Contract.project_id, Contract.at)
        .add_columns(
            Contract,
            Project,
            last_session.scalar_subquery(),
            waived_to.order_by(PenaltyWaiver.id.desc()).limit(1).scalar_subquery(),
        )
        .where(Contract.id.in_(contract_ids), Project.id == Contract.project_id)
        .where(~exists().where(PaymentRequest.contract_id == Contract.id, PaymentRequest.state == "reversed"))
    )
    tasks: dict[Any, list[Any]] = defaultdict(list)
    for row in db.session.execute(query):
        tasks[row[5:]].append(row[:5])
    penalties = {}
    for (contract, project, last_day, stands), rows in tasks.items():
        periods = (
            [(date.min, _get_service_end(last_day, rows))]
            if last_day and project.paperwork == "service"
            else _list_work_periods(rows, now)
        )
        until = max(end for _start, end in periods)
        excused = rules.count_waiting_days(periods)
        days = Delay(contract.ends_on, contract.ends_on, until, True, excused).days
        computed = rules.penalty(contract.amount, contract.penalty, contract.penalty_most, days)
        penalties[contract.id] = computed if stands is None else min(computed, stands)
    return penalties


@built_once
def _select_work_tasks(project_id: int, since: datetime) -> Executable:
    return _build_work_tasks_query(project_id, since)


def _build_work_tasks_query(project_id: Any, since: Any) -> Select[*tuple[Any, ...]]:
    """Select the contractor's tasks to deliver and rectify, up to the first confirmed acceptance."""
    task = ProjectTask
    accepted = exists().where(
        Acceptance.project_id == project_id,
        Acceptance.confirmed_at <= task.since,
        task.met_at.is_(None) | (task.met_at > Acceptance.confirmed_at),
    )
    drafted = exists().where(SettlementDraft.project_id == project_id)
    settled = exists().where(Settlement.project_id == project_id)
    return select(task.since, task.met_at, task.held_at, task.done_at, task.what).where(
        task.project_id == project_id,
        task.what.in_(("deliver", "rectify")),
        task.since >= since,
        ~accepted,
        drafted.where(SettlementDraft.timed_by_delivery) | ~(drafted | settled),
    )


def _find_last_session(contract: Contract) -> date | None:
    """Return the day a fully reported service ended; the time taken to check it is not the provider's delay."""
    if by_id(contract.project_id).paperwork != "service":
        return None
    unreported = exists().where(Milestone.contract_id == contract.id, Milestone.state == "planned")
    last = select(func.max(DeliveryLine.delivered_on)).where(DeliveryLine.project_id == contract.project_id)
    return db.session.scalar(last.where(~unreported))


def _list_acceptance_attempts(project_id: int) -> list[AcceptanceAttempt]:
    """Return, for each of a project's acceptances in order, when the work was last presented and its result."""
    rows: Any = db.session.execute(*_select_acceptance_attempts(project_id))
    return [AcceptanceAttempt(bool(row[0]), max(row[1], row[2] or row[1]), bool(row[3])) for row in rows]


@built_once
def _select_acceptance_attempts(project_id: int) -> Select[bool, datetime, datetime, bool]:
    rectified_at = (
        select(func.max(CheckItemEvent.at))
        .join(CheckItem, CheckItem.id == CheckItemEvent.item_id)
        .where(CheckItem.acceptance_id == Acceptance.id, CheckItemEvent.kind == "answered")
        .correlate(Acceptance)
        .scalar_subquery()
    )
    failing = (
        select(CheckItem.id)
        .where(CheckItem.acceptance_id == Acceptance.id, CheckItem.state == "failed")
        .correlate(Acceptance)
        .exists()
    )
    query = select(Acceptance.confirmed_at.is_not(None), Acceptance.requested_at, rectified_at, failing)
    return query.where(Acceptance.project_id == project_id).order_by(Acceptance.number)


def is_accepted(project_id: int) -> bool:
    """Return whether any acceptance of the project has ever been confirmed."""
    return db.session.scalar(*_select_is_accepted(project_id)) is not None


@built_once
def _select_is_accepted(project_id: int) -> Select[int]:
    query = select(Acceptance.id).where(
        Acceptance.project_id == project_id, Acceptance.confirmed_at.is_not(None)
    )
    return query.limit(1)


def kept_for_penalty(project: Project, contract: Contract, now: datetime) -> Money:
    """Return how much of the payment plan must stay unpaid to cover a late penalty.

    This is the maximum penalty before acceptance and the actual one after it. It is zero for an ended contract and
    for a project that is settled or being terminated.
    """
    is_closed = contract.ended_at is not None or project.state in AFTER_SETTLEMENT
    if not contract.penalty or is_closed or is_ending(project.id):
        return ZERO
    if is_accepted(project.id):
        return within_unpaid(contract, penalty(contract, now).stands)
    return rules.compute_penalty_holdback(contract.amount, contract.penalty, contract.penalty_most)


def is_ending(project_id: int) -> bool:
    """Return whether the council has carried the project's termination, so that no penalty is deducted."""
    return db.session.scalar(*_select_is_ending(project_id)) is not None


@built_once
def _select_is_ending(project_id: int) -> Select[int]:
    query = select(Termination.id).where(
        Termination.project_id == project_id,
        Termination.carried.is_(True),
        Termination.contract_id.is_(None),
    )
    return query.limit(1)


class EarlierContractWork(NamedTuple):
    contract: Contract
    firm: str
    done: int
    """The total weight of its verified milestones."""
    worth: Money
    """The value of those milestones, including variations."""
    advanced: Money
    paid: Money
    """Released milestone payments."""


def worked_before(contract: Contract) -> list[EarlierContractWork]:
    """Return the work and payments under the project's contracts before this one, oldest first."""
    rows: Any = db.session.execute(*_select_earlier_work(contract.project_id, contract.id))
    return [
        EarlierContractWork(
            earlier_contract,
            contractor_name,
            int(progress or 0),
            to_money(worth) + to_money(variations),
            to_money(advanced),
            to_money(paid),
        )
        for earlier_contract, contractor_name, progress, worth, variations, advanced, paid in rows
    ]


@built_once
def _select_earlier_work(project_id: int, contract_id: int) -> Executable:
    verified = (Milestone.contract_id == Contract.id, Milestone.state == "verified")
    released = (PaymentRequest.contract_id == Contract.id, PaymentRequest.state == "released")
    varied = select(func.sum(Variation.amount)).join(Milestone, Milestone.id == Variation.milestone_id)
    sums = (
        select(func.sum(Milestone.weight)).where(*verified),
        select(func.sum(Milestone.amount)).where(*verified),
        varied.where(*verified, Variation.state == "effective"),
        select(func.sum(PaymentRequest.amount)).where(*released, PaymentRequest.kind == "advance"),
        select(func.sum(PaymentRequest.amount)).where(*released, PaymentRequest.kind == "milestone"),
    )
    return (
        select(Contract, Contractor.name, *(total.correlate(Contract).scalar_subquery() for total in sums))
        .join(Contractor, Contractor.id == Contract.contractor_id)
        .where(Contract.project_id == project_id, Contract.id < contract_id)
        .order_by(Contract.id)
    )


class PaymentPlanTotals(NamedTuple):
    """Totals of a contract's payment plan: advance, milestones and variations, without retention payouts."""

    whole: Money
    asked: Money
    """Requested, and neither returned nor reversed."""
    released: Money

    @property
    def left(self) -> Money:
        return self.whole - self.asked


def plan(contract_id: int) -> PaymentPlanTotals:
    advance, milestones, variations, requested, released = _load_plan_totals(contract_id)
    return PaymentPlanTotals(Money(advance + milestones + variations), Money(requested), Money(released))


def within_unpaid(contract: Contract, penalty: Money) -> Money:
    """Cap `penalty` at the unpaid plan; reversing a payment after the draft does not raise the cap."""
    if not penalty:
        return ZERO
    advance, milestones, variations, _, *released = _load_plan_totals(
        contract.id, _select_released_at_draft(contract)
    )
    return min(penalty, Money(advance + milestones + variations - max(released)))


def _select_released_at_draft(contract: Contract) -> Select[Any]:
    """Sum the payments that stood released when settlement began, by audit order; NULL before then."""
    start_entry = get_alias(AuditEntry, "begun")
    first = select(func.min(start_entry.id)).where(
        start_entry.subject_id == contract.project_id, start_entry.act == "project.begin_settling"
    )
    before = exists().where(
        AuditEntry.subject_id == PaymentRequest.id, AuditEntry.id < first.scalar_subquery()
    )
    return select(func.sum(PaymentRequest.amount)).where(
        PaymentRequest.contract_id == contract.id,
        PaymentRequest.kind.in_(("advance", "milestone")),
        before.where(AuditEntry.act == "payment.release"),
        ~before.where(AuditEntry.act == "payment.reverse"),
    )


def _load_plan_totals(contract_id: int, *extra_sums: Select[Any]) -> list[int]:
    """Return a contract's advance, milestone, variation, requested and released totals in fen, then `further` sums."""
    query, params = _select_plan_totals(contract_id)
    if extra_sums:
        query = query.add_columns(*(total.scalar_subquery() for total in extra_sums))
    return [to_money(value).fen for value in db.session.execute(query, params).one()]


@built_once
def _select_plan_totals(contract_id: int) -> Select[*tuple[Any, ...]]:
    """Select one row of (advance, milestone total, effective variations, requested, released)."""
    planned = select(func.sum(select_milestone_value())).where(Milestone.contract_id == contract_id)
    varied = select(func.sum(Variation.amount)).where(
        Variation.contract_id == contract_id, Variation.state == "effective"
    )
    requested = select(func.sum(PaymentRequest.amount)).where(
        PaymentRequest.contract_id == contract_id, PaymentRequest.kind.in_(("advance", "milestone"))
    )
    sums = (
        planned,
        varied,
        requested.where(PaymentRequest.state.not_in(VOID_PAYMENTS)),
        requested.where(PaymentRequest.state == "released"),
    )
    query = select(Contract.advance, *(total.scalar_subquery() for total in sums))
    return query.where(Contract.id == contract_id)


# The draft account


def draft(project_id: int) -> SettlementDraft | None:
    return db.session.scalar(*_select_draft(project_id))


@built_once
def _select_draft(project_id: int) -> Select[SettlementDraft]:
    return select(SettlementDraft).where(SettlementDraft.project_id == project_id)


def points(draft_id: int) -> Sequence[SettlementPoint]:
    query = select(SettlementPoint).where(SettlementPoint.draft_id == draft_id)
    return db.session.scalars(query.order_by(SettlementPoint.id)).all()


def drafted(project_id: int) -> tuple[SettlementDraft | None, list[SettlementPoint]]:
    rows: Any = db.session.execute(*_select_draft_with_points(project_id)).all()
    return (rows[0][0] if rows else None), [row[1] for row in rows if row[1] is not None]


@built_once
def _select_draft_with_points(project_id: int) -> Executable:
    return (
        select(SettlementDraft, SettlementPoint)
        .outerjoin(SettlementPoint, SettlementPoint.draft_id == SettlementDraft.id)
        .where(SettlementDraft.project_id == project_id)
        .order_by(SettlementPoint.id)
    )


HAD_A_HAND = AuditEntry.act.not_in(
    [f"objection.{act}" for act in ("acknowledge", "reveal", "reject", "reject_finally")]
)
"""A SQL condition for audit entries that count as handling a project; hearing and rejecting an objection does not."""


def list_handlers(project_id: int) -> set[int | None]:
    """Return everybody whom the audit trail shows to have handled the project."""
    query = select(AuditEntry.person_id).where(AuditEntry.about_id == project_id, HAD_A_HAND)
    return set(db.session.scalars(query))


def sum_reversed_payments(project_id: int) -> dict[int, Money]:
    """Return the payments reversed as not owed after the project ended, summed by contract id."""
    query = select(PaymentRequest.contract_id, func.sum(PaymentRequest.amount)).where(
        PaymentRequest.project_id == project_id, PaymentRequest.kind.in_(("advance", "milestone")), not_owed()
    )
    return {
        row[0]: to_money(row[1]) for row in db.session.execute(query.group_by(PaymentRequest.contract_id))
    }


def sum_returned_funds(project_id: int) -> dict[str, Money]:
    """Return the unused money a project has returned so far, keyed by destination account kind."""
    return {row[0]: to_money(row[1]) for row in db.session.execute(*_select_returned_funds(project_id))}


@built_once
def _select_returned_funds(project_id: int) -> Executable:
    return (
        select(LedgerAccount.kind, func.sum(Posting.amount))
        .join(LedgerAccount, LedgerAccount.id == Posting.debit_id)
        .where(Posting.subject_id == project_id, Posting.act == "settle")
        .group_by(LedgerAccount.kind)
    )
