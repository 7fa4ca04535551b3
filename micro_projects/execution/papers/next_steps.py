"""The tasks of a project on paper. None has a deadline: nobody is late because nothing has been typed."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace

from sqlalchemy import Executable, case, exists, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.assignment import keep_signers
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.execution.access import OFFICE_HOLDER
from micro_projects.execution.facts.rules import FILED_ONLY, KINDS
from micro_projects.execution.next_steps.queries import build_record, is_in_scope, select_records
from micro_projects.execution.papers import queries, signers
from micro_projects.execution.papers.agenda import CLAIM_TASKS, ENTERING, Agenda
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.leftovers import UNSETTLED
from micro_projects.execution.papers.models import Paper, PaperClaim, PaperOutcome
from micro_projects.execution.papers.private_numbers.next_steps import list_review_steps
from micro_projects.execution.papers.sheet_models import PrintedSheet
from micro_projects.execution.payables.queries import HOLDS_MONEY, IS_CLAIM
from micro_projects.execution.project.impossible_tasks import HAS_PAPER_SUPPLIER, IS_PURCHASE
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

_TYPISTS = frozenset({"worker"})
_CONFIRMERS = frozenset({"finance", "officer"})
_SUPPLY = N_("补录尚未登记的%(count)d项材料，或说明没有")
_ASSIGN = N_("为%(count)d份单据选择所属的合同")
UNASSIGNED = (
    Paper.deal.is_(None) & Paper.kind.in_([code for code, kind in KINDS.items() if kind.has_deal]) & STANDS
)
"""The SQL condition that a paper of release 2.0.0 named its contract ambiguously."""

label_task(_SUPPLY, NC_("task", "补录单据"), Button.ENTER)
label_task(_ASSIGN, NC_("task", "选择单据所属的合同"), Button.EDIT)
label_task("project.confirm_papers", NC_("task", "核对单据"), Button.CHECK)


def list_steps(scope: Scope) -> list[NextStep]:
    if not scope.is_for({*OFFICE_HOLDER.roles, "admin"}):
        return []
    rows = db.session.execute(*_select_projects(scope.place_ids, scope.code, by_code=bool(scope.code))).all()
    ids = [row.id for row in rows if row.has_waiting]
    papers = queries.list_papers(Paper.project_id.in_(ids), queries.WAITING) if ids else []
    barred = signers.find_barred(papers, list(scope.actors), scope.now) if papers else {}
    waiting = defaultdict(list)
    for paper in papers:
        waiting[paper.project_id].append(barred[paper.id])
    steps, agenda = list_review_steps(scope), Agenda(rows, scope.now)
    for row in rows:
        record = build_record(row)
        if row.has_waiting:
            steps += _list_confirming_steps(scope, record, waiting[row.id])
        elif row.missing or row.unassigned:
            what, count = (_ASSIGN, row.unassigned) if row.unassigned else (_SUPPLY, row.missing)
            page = Link("projects.papers", {"code": record.code, "_anchor": "open"})
            steps.append(_assign_to_typists(scope, NextStep(ENTERING, record, what, page, {"count": count})))
        if not row.has_waiting:
            steps += (_assign_to_typists(scope, step) for step in agenda.list_steps(row, record))
    return steps


def _assign_to_typists(scope: Scope, step: NextStep) -> NextStep:
    place_id = step.record.place_id
    roles = _TYPISTS if scope.find_people(_TYPISTS, place_id) else OFFICE_HOLDER.roles
    return replace(step, roles=roles, people=scope.find_people(roles, place_id))


def _list_confirming_steps(scope: Scope, record: OpenRecord, barred: list[set[int]]) -> Iterator[NextStep]:
    """Ask finance and the officer or, for a paper that neither may confirm, all other office holders."""
    step = NextStep(
        "project.confirm_papers",
        record,
        N_("对照原件核对%(count)d份单据"),
        Link("projects.papers", {"code": record.code}),
        {"count": len(barred)},
    )

    def assign(roles: frozenset[str], excluded: set[int]) -> NextStep:
        people = scope.find_people(roles, record.place_id, excluding=excluded)
        return keep_signers(scope, replace(step, roles=roles, people=people))

    anyhow_barred = set().union(*barred)
    choices = (
        assign(_CONFIRMERS, anyhow_barred),
        assign(OFFICE_HOLDER.roles, anyhow_barred),
        assign(OFFICE_HOLDER.roles, set.intersection(*barred)),
    )
    yield next((choice for choice in choices if choice.people and not choice.not_before), choices[-1])


@built_once
def _select_projects(place_ids: Sequence[int], code: str, *, by_code: bool) -> Executable:
    unconfirmed = select(Paper.project_id).where(Paper.confirmed_at.is_(None))
    has_task = exists().where(ProjectTask.project_id == Project.id, ProjectTask.met_at.is_(None))
    # Where papers come first, a new project gets no task on screen.
    awaits_papers = (
        ((Project.state == "funded") & ~has_task)
        | (Project.state.in_(UNSETTLED) & (Project.on_paper | IS_PURCHASE | HAS_PAPER_SUPPLIER))
        | (IS_PURCHASE & ~Project.on_paper & Project.id.in_(unconfirmed))
    )
    # An application that never comes back must not hide the next real thing.
    printed = unconfirmed.join(PrintedSheet, PrintedSheet.paper_id == Paper.id).where(
        Paper.kind.not_in(FILED_ONLY)
    )
    claims = select(Paper.project_id).join(PaperClaim).where(IS_CLAIM, Paper.day.is_(None))
    counts = select(Paper.project_id, func.count().label("papers")).group_by(Paper.project_id)
    missing = counts.join(PaperOutcome).where(~PaperOutcome.is_breach).subquery()
    unassigned = counts.where(UNASSIGNED).subquery()
    has_work = (
        awaits_papers
        | (Project.on_paper & HOLDS_MONEY)
        | Project.id.in_(unconfirmed)
        | (missing.c.papers > 0)
        | (unassigned.c.papers > 0)
    )
    place = aliased(Place)
    community = select(place.code).where(place.id == SubjectRow.place_id).scalar_subquery()
    return (
        select_records()
        .add_columns(
            *(Project.on_paper, Project.kind, Project.by_kind, Project.approved, Project.asked),
            community.label("community"),
            Project.id.in_(printed).label("has_printed"),
            case(
                *((Project.id.in_(claims.where(PaperClaim.step == step)), step) for step in CLAIM_TASKS)
            ).label("claim_step"),
            awaits_papers.label("awaits_papers"),
            Project.id.in_(unconfirmed).label("has_draft"),
            Project.id.in_(unconfirmed.where(queries.WAITING)).label("has_waiting"),
            missing.c.papers.label("missing"),
            unassigned.c.papers.label("unassigned"),
        )
        .outerjoin(missing, missing.c.project_id == Project.id)
        .outerjoin(unassigned, unassigned.c.project_id == Project.id)
        .where(is_in_scope(place_ids, code, by_code), has_work)
        .order_by(Project.id)
    )
