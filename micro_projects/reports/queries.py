"""Queries for the reports. Each costs the same number of statements for a district as for a community."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Row, Select, and_, case, func, or_, select
from sqlalchemy.orm import aliased, undefer

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.notices.page_queries import facts_of
from micro_projects.execution.facts import rules as fact_rules
from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.queries import load_facts
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.money.funds.models import COUNTED_AT, LedgerAccount, Posting
from micro_projects.execution.money.funds.statement.calculation import FlowTotal, ProjectTotals, add_up
from micro_projects.execution.money.funds.year.account_queries import COMPARED
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.neighbourhood.indicators.models import TurnoutCell
from micro_projects.proposals.listing.queries import IS_URGENT_ORDER
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.reports.rules import STAGE_OF_STATE, ProjectRow
from micro_projects.reports.scope import Scope
from micro_projects.supervision.audits.models import Audit, AuditFinding
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.samples.models import MarkAsked, MarkSample
from micro_projects.web.formatting import ZONE

_MIRRORS = {
    *(("cover", source, "committed") for source in ("pool", "contributed")),
    ("cover", "committed", "variation_reserve"),
    *((act, "committed", "grant") for act in ("overspend", "redate")),
}
"""The flows that undo an earlier one when papers arrive. They would inflate both gross totals."""
_NO_DEALS: dict[str, Any] = {"contractor": "", "contracted": None}
_ROW_KINDS = [code for code in fact_rules.KINDS if code not in (*fact_rules.FILED_ONLY, "invoice", "release")]


def get_local_date(at: datetime | None) -> date | None:
    return at.astimezone(ZONE).date() if at else None


def list_projects(scope: Scope, at: datetime) -> list[ProjectRow]:
    """Return the year's projects as they stood at the time `at`, imported ones included, by code."""
    facts = load_facts(scope.select_subjects("project"), *_ROW_KINDS, with_lines=False)
    return _build_rows(scope, at, facts, is_current=False)


def list_outlines(scope: Scope, now: datetime) -> list[ProjectRow]:
    """Return the year's projects as they stand, without their suppliers and contracts, which cost most to load."""
    facts = load_facts(scope.select_subjects("project"), "acceptance", "account", with_lines=False)
    return _build_rows(scope, now, facts, is_current=True)


def _build_rows(
    scope: Scope, at: datetime, facts: Mapping[int, Sequence[ProjectFact]], *, is_current: bool
) -> list[ProjectRow]:
    day = at.astimezone(ZONE).date()
    rows = []
    for row in db.session.execute(_select_projects(scope, at)):
        standing = fact_rules.count_facts(facts[row.id], day)
        state = json.loads(row.next_transition)["from"] if row.next_transition else row.state
        # A project on paper has the stage in which it really stood, whenever its papers were typed.
        if row.on_paper and (state == "settled" or STAGE_OF_STATE[state] not in ("finished", "terminated")):
            state = "terminated" if standing.is_stopped else state if is_current else standing.stage
        rows.append(_build_row(row, state, standing))
    return sorted([*rows, *list_imported(scope, at)], key=lambda row: row.code)


def _select_projects(scope: Scope, at: datetime) -> Select[*tuple[Any, ...]]:
    next_transition = (
        select(AuditEntry.facts)
        .where(AuditEntry.subject_id == Project.id, AuditEntry.subject_kind == "project")
        .where(AuditEntry.at > at, AuditEntry.facts.contains('"from":"'))
        .order_by(AuditEntry.id)
        .limit(1)
    )
    proposed = select(ProposalVersion.made_at).where(
        ProposalVersion.proposal_id == Project.proposal_id, ProposalVersion.number == 1
    )
    proposed = proposed.where(Proposal.id == ProposalVersion.proposal_id, ~IS_URGENT_ORDER)
    evaluated = and_(Evaluation.number == 1, Evaluation.closed_at <= at, Evaluation.satisfaction.is_not(None))
    proposal = aliased(SubjectRow)
    return (
        select(Project.id, Project.title, Project.kind, Project.state, Project.approved, Project.born_at)
        .add_columns(Project.simplified, Project.on_paper, SubjectRow.code, SubjectRow.place_id, Cycle.batch)
        .add_columns(Project.location, Project.proposal_id, Project.planned_on)
        .add_columns(Evaluation.answers, Evaluation.satisfaction)
        .add_columns(SubjectRow.is_corrected, proposal.is_corrected.label("is_proposal_corrected"))
        .add_columns(ImportedProject.imported_at, ImportedProject.approved_on, ImportedProject.stage)
        .add_columns(
            case((Project.state_since > at, next_transition.scalar_subquery())).label("next_transition"),
            proposed.label("proposed_at"),
            select(Proposal.handed_in_on).where(Proposal.id == Project.proposal_id).label("handed_in_on"),
        )
        .join_from(Project, SubjectRow, SubjectRow.id == Project.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .outerjoin(proposal, proposal.id == Project.proposal_id)
        .outerjoin(Evaluation, and_(Evaluation.project_id == Project.id, evaluated))
        .outerjoin(ImportedProject, ImportedProject.project_id == Project.id)
        .where(Project.id.in_(scope.select_subjects("project")), Project.born_at <= at)
    )


def _build_row(row: Any, state: str, standing: Standing) -> ProjectRow:
    # An upheld objection can undo an acceptance.
    accepted = state in ("accepted", "settling") or STAGE_OF_STATE[state] == "finished"
    return ProjectRow(
        id=row.id,
        code=row.code,
        title=row.title,
        place_id=row.place_id,
        kind=row.kind,
        state=state,
        approved=row.approved,
        approved_on=row.approved_on if row.imported_at else get_local_date(row.born_at),
        completed_on=standing.accepted_on if accepted else None,
        is_corrected=bool(row.is_corrected or row.is_proposal_corrected),
        batch=0 if row.imported_at else row.batch,
        simplified=row.simplified,
        proposed_on=row.handed_in_on or get_local_date(row.proposed_at),
        ratings=row.answers or 0,
        rating_sum=row.satisfaction or 0,
        location=row.location,
        imported_stage=row.stage or "",
        proposal_id=row.proposal_id,
        final=standing.final,
        due_on=standing.due_on or row.planned_on,
        done_on=standing.done_on,
        **(_describe_deals(standing) if standing.balances or standing.party else _NO_DEALS),
    )


def _describe_deals(standing: Standing) -> dict[str, Any]:
    in_force = standing.in_force
    ended = [balance.agreed for balance in standing.contracts if balance.ended_on]
    claimants = (balance.party for balance in standing.balances.values() if balance.is_claimant)
    return {
        "contractor": "、".join(standing.parties if in_force or not ended else ()),  # zh only
        "claimant": "、".join(sorted(claimants)),  # zh only
        "contracted": Money.sum(balance.signed for balance in in_force) if in_force else None,
        "changes": Money.sum(balance.changes for balance in in_force) if in_force else None,
        "ended": Money.sum(ended) if ended else None,
        "signed_on": in_force[0].contract.day if in_force and in_force[0].contract else None,
    }


def list_imported(scope: Scope, at: datetime, *, later: bool = False) -> list[ProjectRow]:
    """Return the year's imported projects that were outside the accounts at the time `at`, or were imported `later`."""
    query = select(ImportedProject).where(
        ImportedProject.place_id.in_(place_queries.ids_below(scope.place.path)),
        ImportedProject.year == scope.year,
        ImportedProject.imported_at > at if later else ImportedProject.imported_at <= at,
        ImportedProject.withdrawn_at.is_(None),
        or_(ImportedProject.project_id.is_(None), ImportedProject.confirmed_at > at),
    )
    return [
        ProjectRow(
            id=None,
            code=row.code,
            title=row.title,
            place_id=row.place_id,
            kind=row.kind,
            state=row.stage,
            approved=row.budget,
            approved_on=row.approved_on,
            completed_on=row.finished_on,
            contractor=row.contractor,
            contracted=row.contracted,
            reported_paid=row.paid,
            location=row.location,
            done_on=row.finished_on,
            imported_on=get_local_date(row.imported_at),
        )
        for row in db.session.scalars(query)
    ]


def load_project_accounts(scope: Scope, at: datetime) -> dict[str, ProjectTotals]:
    """Return each project's money at the time `at`, by code, added up as in the public statement."""
    debit = aliased(LedgerAccount)
    credit = aliased(LedgerAccount)
    keys = (SubjectRow.code, Posting.act, credit.kind, debit.kind)
    query = (
        select(*keys, func.sum(Posting.amount))
        .join_from(Posting, SubjectRow, SubjectRow.id == Posting.subject_id)
        .join(debit, debit.id == Posting.debit_id)
        .join(credit, credit.id == Posting.credit_id)
        .where(Posting.subject_id.in_(scope.select_subjects("project")), at >= COUNTED_AT)
        .group_by(*keys)
    )
    statement = add_up(
        FlowTotal(f"project:{code}", act, target, source, -amount.fen)
        if (act, source, target) in _MIRRORS
        else FlowTotal(f"project:{code}", act, source, target, amount.fen)
        for code, act, source, target, amount in db.session.execute(query)
    )
    return {account.code: account for account in statement.projects}


def load_paid_since(scope: Scope, since: datetime, at: datetime) -> dict[int, Money]:
    """Return what was paid between two times, less refunds, by project id. An import's opening balance is older."""
    is_payment = LedgerAccount.id == Posting.debit_id
    query = (
        select(Posting.subject_id, func.sum(case((is_payment, Posting.amount), else_=-Posting.amount)))
        .join(LedgerAccount, is_payment | (LedgerAccount.id == Posting.credit_id))
        .where(LedgerAccount.kind == "paid", Posting.act != "opening", since <= COUNTED_AT)
    )
    return _sum_by_project(query, scope, at)


def load_recoveries(scope: Scope, at: datetime) -> dict[int, Money]:
    """Return the money recovered on findings by project id, without what had been reversed by the time `at`."""
    facts = load_facts(scope.select_subjects("project"), "refund")
    last_day = at.astimezone(ZONE).date()
    return {
        project_id: Money.sum(fact.amount for fact in refunds if fact.finding_id and fact.day <= last_day)
        for project_id, refunds in facts.items()
    }


def load_remainders(scope: Scope, at: datetime) -> dict[int, Money]:
    """Return what final accounts and terminations had returned by the time `at`, by project id."""
    is_retaken = (Posting.act == "cover") & LedgerAccount.kind.in_(("pool", "contributed"))
    query = (
        select(Posting.subject_id, func.sum(case((~is_retaken, Posting.amount), else_=-Posting.amount)))
        .join(LedgerAccount, LedgerAccount.id == Posting.credit_id)
        .where(Posting.act.in_(("settle", "terminate")) | is_retaken)
    )
    return {key: max(amount, ZERO) for key, amount in _sum_by_project(query, scope, at).items()}


def _sum_by_project(query: Select[Any, Money], scope: Scope, at: datetime) -> dict[int, Money]:
    query = query.where(Posting.subject_id.in_(scope.select_subjects("project")), at >= COUNTED_AT)
    return {row[0]: row[1] for row in db.session.execute(query.group_by(Posting.subject_id))}


def load_comparisons(scope: Scope) -> dict[int, dict[str, Any]]:
    """Return the published facts of each community's latest comparison with the finance office's list."""
    query = (
        select(SubjectRow.place_id, LogEntry)
        .join_from(LogEntry, SubjectRow, SubjectRow.id == LogEntry.subject_id)
        .where(LogEntry.subject_kind == Cycle.KIND, LogEntry.subject_id.in_(scope.select_cycles()))
        .where(LogEntry.kind == COMPARED)
        .order_by(LogEntry.issued_at)
    )
    latest = {row.place_id: row.LogEntry for row in db.session.execute(query)}
    return {
        place_id: facts
        for place_id, entry in latest.items()
        if (facts := facts_of({part.name: part for part in log_queries.parts(entry)}))
    }


class LateTask(NamedTuple):
    """An overdue task of a project. `what`, `detail` and `holder` are those of its `ProjectTask`."""

    code: str
    title: str
    place_id: int
    what: str
    detail: str
    holder: str
    due_at: datetime
    purchase: str


def list_late_tasks(condition: ColumnElement[bool], now: datetime) -> list[LateTask]:
    """Return the overdue tasks that meet a condition on `ProjectTask` or the project's `SubjectRow`, oldest first."""
    query = (
        select(SubjectRow.code, Project.title, SubjectRow.place_id)
        .add_columns(
            ProjectTask.what, ProjectTask.title, ProjectTask.holder, ProjectTask.due_at, Project.purchase
        )
        .join_from(ProjectTask, Project, Project.id == ProjectTask.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(
            ProjectTask.met_at.is_(None),
            ProjectTask.due_at <= now,
            ProjectTask.holder != "residents",
            condition,
        )
        .order_by(ProjectTask.due_at, ProjectTask.id)
    )
    return [LateTask(*row) for row in db.session.execute(query)]


def load_turnout(scope: Scope) -> dict[int, tuple[int, int]]:
    """Return (voters, roll size) by community id, summed over the year's valid rounds with a published turnout."""
    query = (
        select(SubjectRow.place_id, func.sum(TurnoutCell.voted), func.sum(TurnoutCell.on_roll))
        .join_from(TurnoutCell, Round, Round.id == TurnoutCell.round_id)
        .join(SubjectRow, SubjectRow.id == Round.id)
        .where(Round.id.in_(scope.select_subjects("round")), Round.state != "void")
        .where(TurnoutCell.part == "all", TurnoutCell.voted.is_not(None))
        .group_by(SubjectRow.place_id)
    )
    return {place_id: (int(voters or 0), int(roll)) for place_id, voters, roll in db.session.execute(query)}


def list_findings(condition: ColumnElement[bool]) -> Sequence[Finding]:
    query = select(Finding).options(undefer(Finding.told)).where(condition).order_by(Finding.id)
    return [finding for finding in db.session.scalars(query) if not finding.dropped]


def list_year_findings(scope: Scope) -> Sequence[Finding]:
    subjects = select(SubjectRow.id).where(SubjectRow.cycle_id.in_(scope.select_cycles()))
    return list_findings(Finding.about_id.in_(subjects))


def list_audit_findings(audit_id: int) -> Sequence[Finding]:
    return list_findings(
        Finding.id.in_(select(AuditFinding.finding_id).where(AuditFinding.audit_id == audit_id))
    )


def list_voter_samples(audit: Audit) -> Sequence[Row[*tuple[Any, ...]]]:
    """Return the samples of voters that were drawn by lot in an audit's area and term, with their answers."""
    answers = (func.count().filter(MarkAsked.answer == answer).label(answer) for answer in ("yes", "no"))
    query = (
        select(SubjectRow.code, MarkSample.population, MarkSample.size, *answers)
        .join_from(MarkSample, SubjectRow, SubjectRow.id == MarkSample.round_id)
        .outerjoin(MarkAsked, MarkAsked.sample_id == MarkSample.id)
        .where(SubjectRow.path.startswith(audit.path), MarkSample.lot_id.is_not(None))
        .where(MarkSample.at.between(audit.opened_at, audit.ends_at))
    )
    return db.session.execute(query.group_by(MarkSample.id, SubjectRow.code).order_by(MarkSample.id)).all()
