"""Reading what a project is late, what that costs, and how its final account stands."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Executable, Select, exists, func, select

from micro_projects.community.journal.models import JournalEntry
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.acceptance.models import Acceptance, CheckItem, CheckTurn
from micro_projects.execution.contracts.models import Contract, Variation
from micro_projects.execution.firms.models import Contractor
from micro_projects.execution.funds.models import LedgerAccount, Posting
from micro_projects.execution.milestones.models import Milestone
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.payments.not_owed import not_owed
from micro_projects.execution.payments.rules import AFTER_SETTLEMENT
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import VOID_PAYMENTS, by_id, pause
from micro_projects.execution.settlement import rules
from micro_projects.execution.settlement.models import (
    PenaltyWaiver,
    Settlement,
    SettlementDraft,
    SettlementPoint,
    Termination,
)
from micro_projects.execution.settlement.rules import Delay, Showing
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.formatting import ZONE


class Penalty(NamedTuple):
    """How late the work is, what the contract says that costs, and what of it stands."""

    delay: Delay
    computed: Money
    stands: Money
    waiver: PenaltyWaiver | None


def undrafted() -> Sequence[Project]:
    """Projects being settled without a drafted account."""
    drafted = select(SettlementDraft.project_id)
    query = select(Project).where(Project.state == "settling", Project.id.not_in(drafted))
    return db.session.scalars(query.order_by(Project.id)).all()


def penalty(contract: Contract, now: datetime) -> Penalty:
    """The penalty for delay as it stands now; nobody types a day or an amount: two statements."""
    late = delay(contract, now)
    computed = rules.penalty(contract.amount, contract.penalty, contract.penalty_most, late.days)
    lowered = waiver(contract)
    if lowered and lowered.at < contract.at and computed <= lowered.stands:
        lowered = None  # another firm's, which changed nothing
    stands = min(computed, lowered.stands) if lowered else computed
    return Penalty(late, computed, stands, lowered)


def waiver(contract: Contract) -> PenaltyWaiver | None:
    """How a contract's penalty was lowered last: while it ran, or by whatever its account was settled with."""
    asked = _waiver(contract.project_id, contract.at, contract.ended_at, ended=contract.ended_at is not None)
    return db.session.scalars(*asked).first()


@built_once
def _waiver(
    project_id: int, since: datetime, until: datetime | None, *, ended: bool
) -> Select[PenaltyWaiver]:
    settled_with = exists().where(
        Settlement.project_id == project_id, Settlement.penalty <= PenaltyWaiver.stands
    )
    own = PenaltyWaiver.at >= since
    of_it = own & (PenaltyWaiver.at <= until) if ended else own | settled_with
    query = select(PenaltyWaiver).where(PenaltyWaiver.project_id == project_id, of_it)
    return query.order_by(PenaltyWaiver.id.desc()).limit(1)


def delay(contract: Contract, now: datetime) -> Delay:
    """From the last day of the contract, as it was moved, to the showing that passed, or to when work stopped."""
    shown = rules.shown_at(_showings(contract.project_id))
    stopped = pause(contract.project_id) if by_id(contract.project_id).state == "suspended" else None
    return Delay(
        signed=contract.planned_on or contract.ends_on,
        last=contract.ends_on,
        until=(shown or (stopped.at if stopped else now)).astimezone(ZONE).date(),
        finished=shown is not None,
    )


def _showings(project_id: int) -> list[Showing]:
    """When each acceptance was asked for, when its last fault was shown as mended, and whether one is left."""
    rows: Any = db.session.execute(*_select_showings(project_id))
    return [Showing(bool(r[0]), max(r[1], r[2] or r[1]), bool(r[3])) for r in rows]


@built_once
def _select_showings(project_id: int) -> Select[bool, datetime, datetime, bool]:
    mended = (
        select(func.max(CheckTurn.at))
        .join(CheckItem, CheckItem.id == CheckTurn.item_id)
        .where(CheckItem.acceptance_id == Acceptance.id, CheckTurn.kind == "answered")
        .correlate(Acceptance)
        .scalar_subquery()
    )
    failing = (
        select(CheckItem.id)
        .where(CheckItem.acceptance_id == Acceptance.id, CheckItem.state == "failed")
        .correlate(Acceptance)
        .exists()
    )
    query = select(Acceptance.confirmed_at.is_not(None), Acceptance.requested_at, mended, failing)
    return query.where(Acceptance.project_id == project_id).order_by(Acceptance.number)


def is_accepted(project_id: int) -> bool:
    """Whether an acceptance of a project was ever confirmed."""
    return db.session.scalar(*_select_is_accepted(project_id)) is not None


@built_once
def _select_is_accepted(project_id: int) -> Select[int]:
    query = select(Acceptance.id).where(
        Acceptance.project_id == project_id, Acceptance.confirmed_at.is_not(None)
    )
    return query.limit(1)


def kept_for_penalty(project: Project, contract: Contract, now: datetime) -> Money:
    """What of the payment plan is not paid yet, so that a penalty still lowers what the contractor gets.

    Until the acceptance has passed the most there can be, then exactly what stands; nothing under a contract that
    ended, nothing more once the account is closed, and none is taken from a terminated project.
    """
    over = contract.ended_at is not None or project.state in AFTER_SETTLEMENT
    if not contract.penalty or over or is_ending(project.id):
        return ZERO
    if is_accepted(project.id):
        return within_unpaid(contract, penalty(contract, now).stands)
    return rules.last_part(contract.amount, contract.penalty, contract.penalty_most)


def is_ending(project_id: int) -> bool:
    """Whether the council carried a project's termination: what was verified is paid whole."""
    return db.session.scalar(*_select_is_ending(project_id)) is not None


@built_once
def _select_is_ending(project_id: int) -> Select[int]:
    query = select(Termination.id).where(
        Termination.project_id == project_id,
        Termination.carried.is_(True),
        Termination.contract_id.is_(None),
    )
    return query.limit(1)


class Worked(NamedTuple):
    """A contract that another one followed: what of it was done, and paid."""

    contract: Contract
    firm: str
    done: int
    """The weights of its verified milestones."""
    worth: Money
    """What those are worth, with their variations."""
    advanced: Money
    paid: Money
    """For milestones."""


def worked_before(contract: Contract) -> list[Worked]:
    """A project's earlier contracts, oldest first: one statement."""
    rows: Any = db.session.execute(*_worked_before(contract.project_id, contract.id))
    return [
        Worked(
            one,
            firm,
            int(done or 0),
            Money(_fen(worth) + _fen(more)),
            Money(_fen(advanced)),
            Money(_fen(paid)),
        )
        for one, firm, done, worth, more, advanced, paid in rows
    ]


@built_once
def _worked_before(project_id: int, contract_id: int) -> Executable:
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
        select(Contract, Contractor.name, *(one.correlate(Contract).scalar_subquery() for one in sums))
        .join(Contractor, Contractor.id == Contract.contractor_id)
        .where(Contract.project_id == project_id, Contract.id < contract_id)
        .order_by(Contract.id)
    )


class Plan(NamedTuple):
    """A contract's payment plan with its variations in effect: advance and milestones, no retention's return."""

    whole: Money
    asked: Money
    """Requested and not returned."""
    released: Money

    @property
    def left(self) -> Money:
        """What nobody asked for yet."""
        return self.whole - self.asked


def plan(contract_id: int) -> Plan:
    """How much of a contract is planned, asked for and paid: one statement."""
    advance, milestones, more, requested, released = _planned(contract_id)
    return Plan(Money(advance + milestones + more), Money(requested), Money(released))


def within_unpaid(contract: Contract, penalty: Money) -> Money:
    """No penalty is more than the firm still gets, of which a reduction may have left less: one statement.

    A payment that comes back after the account was drafted does not make it more.
    """
    if not penalty:
        return ZERO
    advance, milestones, more, _, *released = _planned(contract.id, _released_at_draft(contract))
    return min(penalty, Money(advance + milestones + more - max(released)))


def _released_at_draft(contract: Contract) -> Select[Any]:
    """By the journal's order; nothing before there is a draft."""
    begun = get_alias(JournalEntry, "begun")
    first = select(func.min(begun.id)).where(
        begun.subject_id == contract.project_id, begun.act == "project.begin_settling"
    )
    before = exists().where(
        JournalEntry.subject_id == PaymentRequest.id, JournalEntry.id < first.scalar_subquery()
    )
    return select(func.sum(PaymentRequest.amount)).where(
        PaymentRequest.contract_id == contract.id,
        PaymentRequest.kind.in_(("advance", "milestone")),
        before.where(JournalEntry.act == "payment.release"),
        ~before.where(JournalEntry.act == "payment.reverse"),
    )


def _planned(contract_id: int, *further: Select[Any]) -> list[int]:
    """In fen: the advance, the milestones, the variations, what is asked for, what is released."""
    query, given = _sums(contract_id)
    if further:
        query = query.add_columns(*(one.scalar_subquery() for one in further))
    return [_fen(value) for value in db.session.execute(query, given).one()]


@built_once
def _sums(contract_id: int) -> Select[*tuple[Any, ...]]:
    planned = select(func.sum(Milestone.amount)).where(Milestone.contract_id == contract_id)
    varied = select(func.sum(Variation.amount)).where(
        Variation.contract_id == contract_id, Variation.state == "effective"
    )
    asked = select(func.sum(PaymentRequest.amount)).where(
        PaymentRequest.contract_id == contract_id, PaymentRequest.kind.in_(("advance", "milestone"))
    )
    sums = (
        planned,
        varied,
        asked.where(PaymentRequest.state.not_in(VOID_PAYMENTS)),
        asked.where(PaymentRequest.state == "released"),
    )
    query = select(Contract.advance, *(one.scalar_subquery() for one in sums))
    return query.where(Contract.id == contract_id)


def _fen(value: object) -> int:
    return value.fen if isinstance(value, Money) else int(value or 0)  # type: ignore[call-overload]


# -- the draft -----------------------------------------------------------------------------------------------


def draft(project_id: int) -> SettlementDraft | None:
    """The draft of a project's final account."""
    return db.session.scalar(*_select_draft(project_id))


@built_once
def _select_draft(project_id: int) -> Select[SettlementDraft]:
    return select(SettlementDraft).where(SettlementDraft.project_id == project_id)


def points(draft_id: int) -> Sequence[SettlementPoint]:
    """What the contractor disagrees about."""
    query = select(SettlementPoint).where(SettlementPoint.draft_id == draft_id)
    return db.session.scalars(query.order_by(SettlementPoint.id)).all()


def drafted(project_id: int) -> tuple[SettlementDraft | None, list[SettlementPoint]]:
    """The draft with what the contractor disagrees about: one statement."""
    rows: Any = db.session.execute(*_drafted(project_id)).all()
    return (rows[0][0] if rows else None), [row[1] for row in rows if row[1] is not None]


@built_once
def _drafted(project_id: int) -> Executable:
    return (
        select(SettlementDraft, SettlementPoint)
        .outerjoin(SettlementPoint, SettlementPoint.draft_id == SettlementDraft.id)
        .where(SettlementDraft.project_id == project_id)
        .order_by(SettlementPoint.id)
    )


HAD_A_HAND = JournalEntry.act.not_in(
    [f"objection.{act}" for act in ("acknowledge", "reveal", "reject", "reject_finally")]
)
"""Who only heard an objection and rejected it was chosen for having no part, and changed nothing."""


def took_part(project_id: int, person_id: int) -> bool:
    """Whether somebody ever did anything about a project or a part of it, by the journal."""
    query = select(JournalEntry.id).where(
        JournalEntry.about_id == project_id, JournalEntry.person_id == person_id, HAD_A_HAND
    )
    return db.session.scalar(query.limit(1)) is not None


def came_back(project_id: int) -> dict[int, Money]:
    """By contract, what came back as not owed once the project was over: one statement."""
    query = select(PaymentRequest.contract_id, func.sum(PaymentRequest.amount)).where(
        PaymentRequest.project_id == project_id, PaymentRequest.kind.in_(("advance", "milestone")), not_owed()
    )
    return {
        row[0]: Money(_fen(row[1])) for row in db.session.execute(query.group_by(PaymentRequest.contract_id))
    }


def given_back(project_id: int) -> dict[str, Money]:
    """Where the remainder of a project went so far, by kind of account: one statement."""
    return {row[0]: Money(_fen(row[1])) for row in db.session.execute(*_given_back(project_id))}


@built_once
def _given_back(project_id: int) -> Executable:
    return (
        select(LedgerAccount.kind, func.sum(Posting.amount))
        .join(LedgerAccount, LedgerAccount.id == Posting.debit_id)
        .where(Posting.subject_id == project_id, Posting.act == "settle")
        .group_by(LedgerAccount.kind)
    )
