"""One statement over the tables and log entries that record exceptions."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from sqlalchemy import (
    BigInteger,
    Date,
    Executable,
    Integer,
    Select,
    String,
    case,
    cast,
    exists,
    func,
    literal,
    null,
    select,
    union_all,
)
from sqlalchemy.orm import aliased
from sqlalchemy.types import TypeEngine

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.people.leave.models import Substitution
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.moderation.models import InterimHiding, ModerationDecision, ModerationReview
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.departures.rules import ENTRY_KIND
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.facts.outcomes import RULES
from micro_projects.execution.money.funds.top_ups.models import TopUp
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.debts.models import WriteOff
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.procurement.models import Award
from micro_projects.execution.on_screen.settlement.models import PenaltyWaiver
from micro_projects.execution.papers.models import Paper, PaperOutcome
from micro_projects.execution.project.models import Project
from micro_projects.kernel.money import ZERO
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.supervision.audits.flags.scope import overlapping

_URGENT_STATES = ("urgent", "ratified", "not_ratified", "withdrawn")
"""The states that an urgent order can be in."""
_Source = Select[*tuple[Any, ...]]
_COLUMNS: dict[str, TypeEngine[Any]] = {
    **dict.fromkeys(
        ("subject", "place", "asker", "approver", "substitute", "contract", "number", "log", "entry"),
        Integer(),
    ),
    **dict.fromkeys(("reason", "topic", "token", "role", "approving_role"), String()),
    "fen": BigInteger(),
    "from_on": Date(),
}


@built_once
def select_exceptions(below: Sequence[str]) -> Executable:
    """Select the exceptions in and above these areas, each with its record, its project and the people's names."""
    found = union_all(
        *_select_money(), *_select_logged(), _select_marks(), _select_hidings(), *_select_substitutes()
    ).subquery()
    asker, approver, substitute = (aliased(Person) for _ in range(3))
    # In public, a contractor's representative goes by the company's name.
    is_representative = exists().where(
        RoleHolding.person_id == found.c.asker, RoleHolding.role == "contractor"
    )
    company = select(Contractor.name).where(
        Contract.id == found.c.contract, Contractor.id == Contract.contractor_id
    )
    asked_by = func.coalesce(case((is_representative, company.scalar_subquery())), asker.public_name)
    proposed = select(Project.id).where(Project.proposal_id == SubjectRow.id).correlate(SubjectRow)
    return (
        select(found, Place.path, SubjectRow.code, SubjectRow.cycle_id, Project.id.label("project_id"))
        .add_columns(
            func.coalesce(Project.title, Proposal.title).label("title"), Place.code.label("place_code")
        )
        .add_columns(asked_by.label("asked_by"), approver.public_name.label("agreed_by"))
        .add_columns(substitute.public_name.label("substitute_name"))
        .outerjoin_from(found, SubjectRow, SubjectRow.id == found.c.subject)
        .join(Place, Place.id == func.coalesce(SubjectRow.place_id, found.c.place))
        .outerjoin(Proposal, Proposal.id == SubjectRow.id)
        .outerjoin(Project, Project.id == func.coalesce(proposed.scalar_subquery(), SubjectRow.id))
        .outerjoin(asker, asker.id == found.c.asker)
        .outerjoin(approver, approver.id == found.c.approver)
        .outerjoin(substitute, substitute.id == found.c.substitute)
        .where(overlapping(Place.path, below))
    )


def _select_source(kind: str, at: Any, **values: Any) -> _Source:
    """Select one branch of the union, with NULL for the `_COLUMNS` that it lacks."""
    if "fen" in values:
        values["fen"] = cast(values["fen"], BigInteger)
    columns = (values.get(name, cast(null(), type_)).label(name) for name, type_ in _COLUMNS.items())
    return select(literal(kind).label("kind"), at.label("at"), *columns)


def _select_money() -> list[_Source]:
    grounds = execution_hookspecs.select_urgent_grounds().subquery()
    ordered = select(Proposal.id).where(Proposal.state.in_(_URGENT_STATES)).correlate(None)
    waived_under = select(func.max(Contract.id)).where(Contract.project_id == PenaltyWaiver.project_id)
    return [
        _select_source(
            "urgent",
            AuditEntry.at,
            subject=Proposal.id,
            asker=func.coalesce(grounds.c.requester_id, AuditEntry.person_id),
            approver=AuditEntry.person_id,
            fen=Proposal.estimate,
            reason=grounds.c.why,
        )
        .join_from(Proposal, AuditEntry, AuditEntry.subject_id == Proposal.id)
        .outerjoin(grounds, grounds.c.proposal_id == Proposal.id)
        .where(AuditEntry.subject_id.in_(ordered), AuditEntry.act == "proposal.urge"),
        _select_source(
            "overrun",
            Variation.effective_at,
            subject=Variation.project_id,
            contract=Variation.contract_id,
            asker=Variation.proposed_by,
            approver=Variation.decided_by,
            fen=Variation.amount,
            reason=Variation.reason_told,
        ).where(Variation.effective_at.is_not(None), cast(Variation.amount, BigInteger) > 0),
        _select_source(
            "penalty_waiver",
            PenaltyWaiver.at,
            subject=PenaltyWaiver.project_id,
            contract=waived_under.scalar_subquery(),
            approver=PenaltyWaiver.by_id,
            fen=PenaltyWaiver.was - PenaltyWaiver.stands,
            reason=PenaltyWaiver.reason_told,
        ),
        _select_source(
            "write_off",
            WriteOff.decided_at,
            subject=Contract.project_id,
            contract=Contract.id,
            asker=WriteOff.proposed_by,
            approver=WriteOff.decided_by,
            fen=WriteOff.amount,
            log=LogEntry.log_id,
            entry=LogEntry.index,
        )
        .join_from(WriteOff, Contract, Contract.id == WriteOff.contract_id)
        .join(LogEntry, (LogEntry.subject_kind == "project") & (LogEntry.subject_id == Contract.project_id))
        .where(
            WriteOff.confirmed.is_(True),
            LogEntry.kind == "project.debt_written_off",
            LogEntry.issued_at == WriteOff.decided_at,
        ),
        _select_source(
            "budget_cut",
            func.coalesce(TopUp.happened_at, TopUp.state_since),
            subject=TopUp.cycle_id,
            asker=TopUp.recorded_by,
            approver=TopUp.decided_by,
            fen=TopUp.amount,
            reason=TopUp.reason_told,
        ).where(TopUp.is_cut, TopUp.state == "posted"),
    ]


def _select_logged() -> list[_Source]:
    # Nobody requests the corrections that carry another over to its copies, and they take effect at once.
    is_requested = (Correction.requested_at < Correction.decided_at) | exists().where(
        AuditEntry.subject_id == Correction.subject_id,
        AuditEntry.act == "correction.request",
        AuditEntry.facts
        == '{"code":"' + Correction.code + '","number":' + cast(Correction.number, String) + "}",
    )
    return [
        _select_source(
            "correction",
            Correction.decided_at,
            subject=Correction.subject_id,
            asker=Correction.requested_by,
            approver=case((~Correction.is_clerical, Correction.decided_by)),
            topic=Correction.kind,
            log=Correction.log_id,
            entry=Correction.log_index,
        ).where(Correction.log_index.is_not(None), is_requested),
        _select_source(
            "departure",
            LogEntry.issued_at,
            subject=LogEntry.subject_id,
            log=LogEntry.log_id,
            entry=LogEntry.index,
        ).where(LogEntry.kind == ENTRY_KIND),
    ]


def _select_marks() -> _Source:
    breaches = select(PaperOutcome.paper_id).where(PaperOutcome.is_breach, PaperOutcome.code.in_(RULES))
    codes = breaches.with_only_columns(func.aggregate_strings(PaperOutcome.code, " "))
    amounts = breaches.with_only_columns(func.max(PaperOutcome.amount))
    return _select_source(
        "mark",
        Paper.confirmed_at,
        subject=Paper.project_id,
        number=Paper.number,
        topic=Paper.kind,
        reason=codes.where(PaperOutcome.paper_id == Paper.id).scalar_subquery(),
        from_on=Paper.day,
        fen=amounts.where(PaperOutcome.paper_id == Paper.id, PaperOutcome.amount > ZERO).scalar_subquery(),
    ).where(Paper.id.in_(breaches))


def _select_hidings() -> _Source:
    """Select the posts that are hidden now. Only offices are named, as in the log, and never a reporter."""
    review = ModerationReview
    decision = ModerationDecision
    return (
        _select_source(
            "hiding",
            func.coalesce(InterimHiding.at, decision.at, review.state_since),
            place=review.place_id,
            role=InterimHiding.office,
            approving_role=decision.office,
            reason=func.coalesce(decision.ground, InterimHiding.ground),
            topic=review.kind,
            number=review.said_id,
            token=review.token,
        )
        .outerjoin_from(review, InterimHiding, InterimHiding.review_id == review.id)
        .outerjoin(decision, (decision.review_id == review.id) & ~decision.on_appeal)
        .where(review.state.in_(("suspended", "hidden", "appealed", "confirmed")))
    )


def _select_substitutes() -> list[_Source]:
    """Select each appointment, and what its holder signed in that role before it ended."""
    payment = PaymentRequest
    # Tested once, so that no payment is read where nobody has stood in.
    anyone_acted = select(Substitution.id).correlate(None).exists()
    paid = {"fen": payment.amount, "number": payment.number}
    steps: list[tuple[str, tuple[str, ...], Any, Any, Any, dict[str, Any]]] = [
        ("award", ("officer",), Award.project_id, Award.by_id, Award.at, {"fen": Award.amount}),
        ("milestone", ("worker",), Milestone.project_id, Milestone.verified_by, Milestone.verified_at, {}),
        ("accept", ("officer",), Acceptance.project_id, Acceptance.confirmed_by, Acceptance.confirmed_at, {}),
        ("verify", ("worker", "officer"), payment.project_id, payment.verified_by, payment.verified_at, paid),
        ("release", ("finance",), payment.project_id, payment.released_by, payment.released_at, paid),
    ]
    return [
        _select_acting(Substitution.state_since),
        *(
            _select_acting(at, subject=project_id, topic=literal(step), **more).where(
                anyone_acted,
                signer_id == Substitution.person_id,
                RoleHolding.role.in_(roles),
                (Substitution.state == "acting") | (at <= Substitution.state_since),
                SubjectRow.id == project_id,
                Place.id == RoleHolding.place_id,
                SubjectRow.path.startswith(Place.path),
            )
            for step, roles, project_id, signer_id, at, more in steps
        ),
    ]


def _select_acting(at: Any, **values: Any) -> _Source:
    return _select_source(
        "substitute",
        at,
        place=RoleHolding.place_id,
        asker=Substitution.named_by,
        approver=RoleHolding.confirmed_by,
        substitute=Substitution.person_id,
        role=RoleHolding.role,
        reason=Substitution.cause,
        from_on=RoleHolding.from_on,
        **values,
    ).where(RoleHolding.id == Substitution.holding_id)
