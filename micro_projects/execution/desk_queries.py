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

from micro_projects.community.journal.models import JournalEntry, SubjectRow
from micro_projects.db.expressions import in_or_below, starts_with
from micro_projects.db.query_cache import built_once
from micro_projects.execution import hookspecs as project_hooks
from micro_projects.execution.acceptance.models import Acceptance, Impression
from micro_projects.execution.contracts.models import Contract, Variation
from micro_projects.execution.firms.models import Contractor, SpeakerChange
from micro_projects.execution.firms.queries import select_suspended
from micro_projects.execution.funds.models import Posting, Strike
from micro_projects.execution.funds.strikes.queries import is_asked
from micro_projects.execution.milestones.models import Milestone
from micro_projects.execution.payments.models import PaymentRequest, Reversal
from micro_projects.execution.payments.queries import select_tied_to_payee
from micro_projects.execution.procurement.models import BidderTie, Procurement, Quotation
from micro_projects.execution.procurement.tie_queries import found_tied, mendings_barred
from micro_projects.execution.project.asked_queries import has_interest
from micro_projects.execution.project.models import Project, Wait
from micro_projects.execution.project.queries import OPEN_VARIATIONS
from micro_projects.execution.project.waiting import APART, OF_PAYMENTS, PAYING
from micro_projects.execution.settlement.models import Mending, SettlementDraft, Termination
from micro_projects.execution.settlement.queries import HAD_A_HAND
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.desk import MOST
from micro_projects.proposals.proposal.author_queries import select_written
from micro_projects.web import context

OFFICES = frozenset({"worker", "officer", "finance", "district"})
OF_ACCOUNT = ("answer_account", "decide_account")
STRIKING = frozenset({"officer", "finance", "district"})
"""Roles that may be asked to confirm the reversal of a project's ledger entry."""


class Row(NamedTuple):
    """An open task with its deadline and its project's code and title."""

    what: str
    title: str
    due_at: datetime | None
    code: str
    project: str


def waiting_for(actor: Actor, limit: int = MOST, now: datetime | None = None) -> Sequence[Row]:
    """Return the open project tasks that `actor` may do as staff, contractor or supervisor, soonest first."""
    supervises = "supervisor" in actor.roles and project_hooks.find_supervised_projects.is_implemented()
    if not (supervises or actor.roles & {*OFFICES, "contractor"}):
        return []
    supervised = list(project_hooks.find_supervised_projects(actor.id)) if supervises else []
    rows = db.session.execute(*_waiting_for(actor, supervised, limit)).all()
    # Conflicts of interest for repairs and ledger reversals are not stored, so they are computed here.
    at = now or context.now()
    repair_payments = [row[-1] for row in rows if row[-1] is not None and row[0] != "confirm_strike"]
    barred = mendings_barred(actor.id, repair_payments, at) if repair_payments else set()
    return [
        Row(*row)
        for *row, key in rows
        if (is_asked(actor, key, at) if row[0] == "confirm_strike" else key not in barred)
    ]


@built_once
def _waiting_for(actor: Actor, supervised: Sequence[int], limit: int) -> Executable:
    """Build the query for the actor's open project tasks, earliest deadline first.

    Tasks barred by a conflict of interest or by separation of duties are left out.
    """
    role_conditions = [
        and_(_turn_of(holding.role), starts_with(SubjectRow.path, holding.path))
        for holding in actor.holdings
        if holding.role in OFFICES
    ]
    if actor.roles & {"contractor", "worker"}:
        role_conditions.append(and_(Wait.holder == "contractor", _of_firm(actor.id)))
    if "supervisor" in actor.roles:
        role_conditions.append(and_(Wait.holder == "supervisor", Wait.project_id.in_(supervised)))
    work = aliased(Wait)
    unfinished = exists().where(
        work.project_id == Wait.project_id,
        work.met_at.is_(None),
        work.what.in_(("deliver", "inspect", "verify")),
    )
    tied = select_tied_to_payee(Wait.ref_id).where(BidderTie.person_id == actor.id).exists()
    wrote_feedback = exists().where(Impression.id == Wait.ref_id, Impression.author_id == actor.id)
    repair_payment = select(PaymentRequest.id).where(
        PaymentRequest.id == Wait.ref_id, PaymentRequest.mending_id.is_not(None)
    )
    tasks = (
        select(Wait.what, Wait.title, Wait.due_at, SubjectRow.code, Project.title)
        .add_columns(case((Wait.what.in_(OF_PAYMENTS), repair_payment.scalar_subquery())).label("mending"))
        .join(Project, Project.id == Wait.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(
            Wait.met_at.is_(None),
            or_(false(), *role_conditions),
            Wait.what != "draw_evaluation",  # Listed separately, as a random draw.
            or_(Wait.what != "request_acceptance", ~unfinished),
            or_(Wait.what != "confirm_reversal", ~_had_a_hand(actor.id)),
            or_(Wait.what != "decide_account", ~_took_part(actor.id)),
            or_(Wait.what != "answer_impression", ~wrote_feedback),
            ~_took_the_step_before(actor.id),
            or_(Wait.what.not_in(APART), ~has_interest(actor.id)),
            or_(Wait.what.not_in(OF_PAYMENTS), ~tied),
        )
    )
    if "admin" in actor.roles:
        tasks = tasks.where(Wait.what.not_in(OF_PAYMENTS))
    extra_selects = [_speakers_to_confirm(actor)] if "finance" in actor.roles else []
    if actor.roles & STRIKING and "admin" not in actor.roles:
        extra_selects.append(_strikes_to_confirm(actor))
    if not extra_selects:
        return tasks.order_by(Wait.due_at.is_(None), Wait.due_at, Wait.id).limit(limit)
    combined = union_all(tasks.add_columns(Wait.id), *extra_selects).subquery()
    *columns, order = combined.c
    return select(*columns).order_by(combined.c.due_at.is_(None), combined.c.due_at, order).limit(limit)


def _speakers_to_confirm(actor: Actor) -> Select[*tuple[Any, ...]]:
    """Select the changes of a contractor's representative that `actor` may confirm, as task list rows.

    Rows are ("confirm_speaker", "", NULL deadline, credit code, contractor name, NULL, change id).
    """
    change, contractor_columns = SpeakerChange, (Contractor.credit_code, Contractor.name)
    return (
        select(literal("confirm_speaker"), literal(""), null(), *contractor_columns, null(), change.id)
        .join(Contractor, Contractor.id == change.contractor_id)
        .where(change.confirmed.is_(None), change.proposed_by != actor.id)
        .where(change.new_id != actor.id, ~found_tied(actor.id))
        .where(in_or_below(change.path, actor.paths("finance")))
    )


def _strikes_to_confirm(actor: Actor) -> Select[*tuple[Any, ...]]:
    """Select others' proposed ledger reversals that await confirmation in the actor's areas, as task list rows.

    Rows are ("confirm_strike", posting number, NULL deadline, project code, title, reversal id, reversal id again
    for ordering).
    """
    columns = (cast(Strike.number, String), null(), SubjectRow.code, Project.title)
    area_conditions = [
        starts_with(SubjectRow.path, holding.path) for holding in actor.holdings if holding.role in STRIKING
    ]
    return (
        select(literal("confirm_strike"), *columns, Strike.id.label("strike"), Strike.id)
        .select_from(Strike)
        .join(Posting, and_(Posting.cycle_id == Strike.cycle_id, Posting.number == Strike.number))
        .join(Project, Project.id == Posting.subject_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(Strike.decided_at.is_(None), Strike.proposed_by != actor.id, or_(*area_conditions))
    )


def _turn_of(role: str) -> ColumnElement[bool]:
    """Return a SQL condition for the tasks that a staff role handles.

    Finance or an officer confirms payment reversals. Officers handle disputed final accounts, as does the district
    once they are overdue.
    """
    is_holder, is_account_task = Wait.holder == role, Wait.what.in_(OF_ACCOUNT)
    if role == "worker":  # also enters the documents of providers that work on paper
        on_paper = select(Contract.id).join(Contractor, Contractor.id == Contract.contractor_id)
        on_paper = on_paper.where(
            Contract.project_id == Wait.project_id, Contract.ended_at.is_(None), Contractor.on_paper
        )
        return is_holder | ((Wait.holder == "contractor") & on_paper.exists())
    if role == "district":
        return is_account_task & (is_holder | Wait.overdue_at.is_not(None))
    if role == "officer":
        is_holder |= is_account_task
    return or_(is_holder, Wait.what == "confirm_reversal") if role in ("finance", "officer") else is_holder


def _took_the_step_before(person_id: int) -> ColumnElement[bool]:
    """Return a SQL condition for tasks whose previous step this person took, so another person must do them.

    This is the SQL counterpart of `waiting.hands_before`.
    """
    request = exists().where(
        PaymentRequest.id == Wait.ref_id,
        or_(PaymentRequest.requested_by == person_id, PaymentRequest.verified_by == person_id),
    )
    milestone = exists().where(
        Milestone.id == Wait.ref_id,
        or_(Milestone.delivered_by == person_id, Milestone.inspected_by == person_id),
    )
    later = aliased(Acceptance)
    acceptance = exists().where(
        Acceptance.project_id == Wait.project_id,
        or_(Acceptance.requested_by == person_id, Acceptance.cosigned_by == person_id),
        ~exists().where(later.project_id == Acceptance.project_id, later.number > Acceptance.number),
    )
    variation = exists().where(
        Variation.project_id == Wait.project_id,
        Variation.state.in_(OPEN_VARIATIONS),
        Variation.proposed_by == person_id,
    )
    termination = exists().where(
        Termination.project_id == Wait.project_id,
        Termination.closed_at.is_(None),
        Termination.proposed_by == person_id,
    )
    return case(
        (Wait.what.in_(PAYING), request),
        (Wait.what == "verify", milestone),
        (Wait.what == "accept", acceptance),
        (Wait.what == "vary_officer", variation),
        (Wait.what == "replace_finance", termination),
        else_=false(),
    )


def _had_a_hand(person_id: int) -> ColumnElement[bool]:
    """Return a SQL condition: the person requested or released the payment, or proposed its reversal."""
    proposed = exists().where(
        Reversal.request_id == Wait.ref_id, Reversal.decided_at.is_(None), Reversal.proposed_by == person_id
    )
    paid = exists().where(
        PaymentRequest.id == Wait.ref_id,
        or_(PaymentRequest.released_by == person_id, PaymentRequest.requested_by == person_id),
    )
    return or_(proposed, paid)


def _took_part(person_id: int) -> ColumnElement[bool]:
    """Return a SQL condition: the person answered the draft final account or otherwise handled the project."""
    answered = exists().where(
        SettlementDraft.project_id == Wait.project_id, SettlementDraft.answered_by == person_id
    )
    acted = exists().where(JournalEntry.about_id == Wait.project_id, JournalEntry.person_id == person_id)
    return or_(answered, acted.where(HAD_A_HAND))


def _of_firm(person_id: int) -> ColumnElement[bool]:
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
        select(Mending.id)
        .join(Contractor, Contractor.id == Mending.contractor_id)
        .where(Contractor.person_id == person_id)
    )
    return case(
        (and_(Wait.what.in_(("reclaim", "ask_rest")), Wait.ref_id > 0), Wait.ref_id.in_(contract_ids)),
        (Wait.what == "request_again", Wait.ref_id.in_(request_ids)),
        (Wait.what == "mend", Wait.ref_id.in_(repair_ids)),
        else_=Wait.project_id.in_(in_force),
    )


def to_quote(actor: Actor, now: datetime) -> Sequence[Row]:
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
    return [Row(*row) for row in db.session.execute(query)]
