"""One list of facts for any project: its confirmed papers, its steps on screen and its imported balances."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection
from dataclasses import fields
from typing import Any

from sqlalchemy import (
    ColumnElement,
    CompoundSelect,
    ScalarSelect,
    Select,
    case,
    cast,
    exists,
    func,
    null,
    select,
    union_all,
)
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.redactions.redacted_columns import any_withheld, redact_column, select_by_id
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.external_awards.models import ExternalAward
from micro_projects.execution.on_screen.milestones.models import Milestone, MilestoneCheck
from micro_projects.execution.on_screen.payments.models import PAYEE_CODE, PaymentRequest
from micro_projects.execution.on_screen.procurement.models import Award, Quotation
from micro_projects.execution.on_screen.sending.models import Sending
from micro_projects.execution.on_screen.settlement.models import Settlement
from micro_projects.execution.papers import rules
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.rules import ProjectFact, Standing
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE

_withdrawal = aliased(Paper)
STANDS = (
    Paper.confirmed_at.is_not(None)
    & Paper.withdraws_id.is_(None)
    & ~select(_withdrawal.id)
    .where(_withdrawal.withdraws_id == Paper.id, _withdrawal.confirmed_at.is_not(None))
    .exists()
)
"""The SQL condition that a paper counts."""
PUBLIC_PARTY = case(
    (
        any_withheld(select_by_id(SubjectRow.place_id, Paper.project_id), ["project.paper"]),
        redact_column(Paper.party, "project", Paper.project_id, "project.paper", "person"),
    ),
    else_=Paper.party,
)
"""A paper's supplier or payee, unless the name was redacted."""
_OF_PAPER = {
    field.name: Paper.id if field.name == "paper_id" else getattr(Paper, field.name)
    for field in fields(ProjectFact)
}
_COLUMNS = {"project_id": Paper.project_id, "at": Paper.entered_at, "rules": Cycle.pack_json, **_OF_PAPER}
"""A step without a real `day` counts on the day of `at`. A contract with `rules` has their warranty."""


def load_facts(project_ids: Collection[int] | Select[int]) -> dict[int, list[ProjectFact]]:
    """Return each project's facts, in no order; an empty list for a project without any."""
    if isinstance(project_ids, Select):
        rows = db.session.execute(_select_facts(project_ids))
    else:
        rows = db.session.execute(*_select_listed_facts(list(project_ids)))
    facts: dict[int, list[ProjectFact]] = defaultdict(list)
    for project_id, at, frozen_rules, *row in rows:
        values = {name: value for name, value in zip(_OF_PAPER, row, strict=True) if value is not None}
        if "day" not in values:
            values["day"] = at.astimezone(ZONE).date()
        if frozen_rules:
            values["warranty_months"] = Ruleset.thawed(frozen_rules.encode()).retention_months
        facts[project_id].append(ProjectFact(**values))
    return facts


def load_standing(project_id: int) -> Standing:
    return rules.add_up(load_facts([project_id])[project_id])


def to_fact(paper: Paper) -> ProjectFact:
    return ProjectFact(**{name: getattr(paper, column.key) for name, column in _OF_PAPER.items()})


def select_latest(column: Any, *kinds: str) -> ScalarSelect[Any]:
    """Select a value from the outer `Project`'s latest paper of these kinds that has one."""
    query = select(column).where(Paper.project_id == Project.id, Paper.kind.in_(kinds), STANDS)
    query = query.where(column.is_not(None)).order_by(Paper.day.desc(), Paper.amount.desc())
    return query.limit(1).correlate(Project).scalar_subquery()


@built_once
def _select_listed_facts(project_ids: list[int]) -> CompoundSelect[*tuple[Any, ...]]:
    return _select_facts(project_ids)


def _select_facts(project_ids: list[int] | Select[int]) -> CompoundSelect[*tuple[Any, ...]]:
    wanted = select(select(Project.id).where(Project.id.in_(project_ids)).cte("wanted"))
    parts = [
        _select_row(Paper.project_id, **_OF_PAPER | {"party": PUBLIC_PARTY}).where(STANDS),
        *_select_agreements(),
        *_select_work(),
        *_select_money(),
    ]
    return union_all(*(part.where(part.selected_columns[0].element.in_(wanted)) for part in parts))


def _select_row(project_id: Any, kind: Any, **values: Any) -> Select[*tuple[Any, ...]]:
    """Select the columns of the union. PostgreSQL needs the type of each NULL."""
    values |= {"project_id": project_id, "kind": inline_literal(kind) if isinstance(kind, str) else kind}
    return select(
        *(values.get(name, cast(null(), model.type)).label(name) for name, model in _COLUMNS.items())
    ).select_from(project_id.class_)


def _to_money(fen: Any) -> ColumnElement[Any]:
    return cast(fen, Paper.amount.type)


def _select_agreements() -> list[Select[*tuple[Any, ...]]]:
    """A purchase's contract row is only a spending limit. A replaced contractor's counts for what it was paid."""
    paid = select(func.sum(PaymentRequest.amount)).where(
        PaymentRequest.contract_id == Contract.id,
        PaymentRequest.state == "released",
        PaymentRequest.kind.in_(("advance", "milestone")),
    )
    is_in_force = Contract.ended_at.is_(None)
    has_warranty = is_in_force & ~(Project.by_kind & (Project.kind == "service"))
    award = _select_row(
        Award.project_id,
        "comparison",
        day=ExternalAward.awarded_on,
        at=Award.at,
        amount=Award.amount,
        party=Contractor.name,
    )
    contract = _select_row(
        Contract.project_id,
        "contract",
        day=Contract.signed_on,
        amount=_to_money(case((is_in_force, Contract.amount), else_=paid.scalar_subquery())),
        party=Contractor.name,
        until=case((is_in_force, Contract.ends_on)),
        warranty_months=case((has_warranty, Contract.warranty_months)),
        rules=case((has_warranty & Contract.warranty_months.is_(None), Cycle.pack_json)),
    )
    change = _select_row(
        Variation.project_id,
        "change",
        at=Variation.effective_at,
        amount=Variation.amount,
        changes_scope=Variation.scope,
    )
    imported = _select_row(
        ImportedProject.project_id,
        "contract",
        at=ImportedProject.confirmed_at,
        amount=ImportedProject.contracted,
        party=ImportedProject.contractor,
    )
    # Earlier releases gave an imported contract a row, and its own paper may be entered for its terms.
    has_row = exists().where(Contract.project_id == ImportedProject.project_id)
    has_paper = exists().where(
        Paper.project_id == ImportedProject.project_id,
        Paper.kind == "contract",
        Paper.amount == ImportedProject.contracted,
        STANDS,
    )
    return [
        imported.where(ImportedProject.contracted > inline_literal(0), ~has_row, ~has_paper),
        award.join(Contractor, Contractor.id == Award.contractor_id)
        .join(Quotation, Quotation.id == Award.quotation_id)
        .outerjoin(ExternalAward, ExternalAward.procurement_id == Quotation.procurement_id)
        .where(Award.cancelled_at.is_(None)),
        contract.join(Contractor, Contractor.id == Contract.contractor_id)
        .join(Project, Project.id == Contract.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(Project.purchase == "", is_in_force | paid.scalar_subquery().is_not(None)),
        change.join(Contract, Contract.id == Variation.contract_id)
        .join(Project, Project.id == Contract.project_id)
        .where(Variation.state == "effective", is_in_force, Project.purchase == ""),
    ]


def _select_work() -> list[Select[*tuple[Any, ...]]]:
    later = aliased(Acceptance)
    is_latest = ~exists().where(later.project_id == Acceptance.project_id, later.number > Acceptance.number)
    delivered_at = func.coalesce(Milestone.done_at, Milestone.delivered_at)
    is_cosigned = Acceptance.cosigned_at.is_not(None)
    is_confirmed = Acceptance.confirmed_at.is_not(None)
    return [
        _select_row(Milestone.project_id, "delivery", at=delivered_at).where(
            Milestone.state.in_(("delivered", "inspected", "verified"))
        ),
        _select_row(Milestone.project_id, "inspection", at=MilestoneCheck.at, is_passed=MilestoneCheck.passed)
        .join(MilestoneCheck, MilestoneCheck.milestone_id == Milestone.id)
        .where(MilestoneCheck.kind == "inspection"),
        _select_row(
            Acceptance.project_id, "inspection", at=Acceptance.cosigned_at, is_passed=is_cosigned
        ).where(is_cosigned),
        _select_row(
            Acceptance.project_id,
            "acceptance",
            at=func.coalesce(Acceptance.failed_at, Acceptance.requested_at),
            is_passed=~Acceptance.did_not_pass(),
        ).where(Acceptance.did_not_pass()),
        _select_row(
            Acceptance.project_id,
            "acceptance",
            at=Acceptance.confirmed_at,
            is_passed=is_confirmed,
            in_use_on=Acceptance.in_use_on,
        ).where(is_confirmed, is_latest),
    ]


def _select_money() -> list[Select[*tuple[Any, ...]]]:
    request = PaymentRequest
    kind = case(
        (request.kind.in_(("retention", "mending")), inline_literal("release")),
        (Contractor.kind == "staff", inline_literal("reimbursement")),
        else_=inline_literal("payment"),
    )
    payment = _select_row(
        request.project_id,
        kind,
        day=Sending.sent_on,
        at=request.released_at,
        amount=_to_money(request.amount - request.withheld),
        withheld=request.withheld,
        party=Contractor.name,
    )
    opening = _select_row(
        ImportedProject.project_id,
        "payment",
        at=ImportedProject.confirmed_at,
        amount=ImportedProject.paid,
        party=ImportedProject.contractor,
    )
    # Older repayments have no row but their postings. A mistaken one is struck.
    is_refund = (Posting.act == "reclaim") & (Posting.credit_id == LedgerAccount.id)
    is_struck = (Posting.act == "strike") & (Posting.debit_id == LedgerAccount.id)
    refund = _select_row(
        LedgerAccount.owner_id,
        "refund",
        at=Posting.at,
        amount=_to_money(case((is_refund, Posting.amount), else_=-Posting.amount)),
    )
    return [
        payment.outerjoin(Contractor, Contractor.credit_code == PAYEE_CODE)
        .outerjoin(Sending, Sending.payment_id == request.id)
        .where(request.state == "released"),
        opening.where(ImportedProject.paid > inline_literal(0)),
        refund.join(Posting, Posting.subject_id == LedgerAccount.owner_id).where(
            LedgerAccount.kind == "paid", is_refund | is_struck
        ),
        _select_row(
            Settlement.project_id,
            "account",
            at=Settlement.at,
            amount=_to_money(Settlement.paid + Settlement.retention + Settlement.owed),
            penalty=Settlement.penalty,
        ),
    ]
