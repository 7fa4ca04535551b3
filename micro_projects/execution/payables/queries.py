"""A community's payables, from its projects' facts and the claims of both routes."""

from collections import defaultdict
from collections.abc import Collection, Iterator
from datetime import date
from typing import NamedTuple

from sqlalchemy import Select, exists, select
from sqlalchemy.orm import contains_eager, joinedload, selectinload

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import inline_literal
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.queries import load_facts
from micro_projects.execution.facts.rules import PAYING, add_up
from micro_projects.execution.money.funds.models import LedgerAccount
from micro_projects.execution.money.funds.real_days import to_day
from micro_projects.execution.on_screen.facts import PAYMENT_KIND
from micro_projects.execution.on_screen.payments.models import PAYEE_CODE, PaymentRequest
from micro_projects.execution.on_screen.sending.queries import NET_AMOUNT, select_state
from micro_projects.execution.papers.facts import IS_NO_WITHDRAWAL, to_fact
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.settings import list_periods
from micro_projects.execution.payables.rules import Claim, Payable, list_payables
from micro_projects.execution.project.models import IS_RUNNING, Project
from micro_projects.execution.project.queries import OPEN_PAYMENTS
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO

HOLDS_MONEY = exists().where(
    LedgerAccount.owner_id == Project.id,
    LedgerAccount.kind.in_(("committed", "contracted", "retention")),
    LedgerAccount.balance > inline_literal(0),
)
"""The SQL condition without which a finished project owes nothing."""
IS_CLAIM = (
    Paper.kind.in_(PAYING)
    & Paper.confirmed_at.is_(None)
    & Paper.replaces_id.is_(None)
    & IS_NO_WITHDRAWAL
    & (Paper.amount > ZERO)
)


class PayableRow(NamedTuple):
    project: Project
    payable: Payable
    is_held: bool
    """Whether paying it now would break a rule."""


def list_rows(place_id: int, today: date) -> list[PayableRow]:
    """Return what a community owes, the longest wait first."""
    local = select(SubjectRow.id).filter_by(place_id=place_id, kind="project")
    claims = defaultdict(list)
    for project_id, claim in (*_list_paper_claims(local, today), *_list_screen_claims(local)):
        claims[project_id].append(claim)
    query = select(Project).join(Project.subject).options(contains_eager(Project.subject))
    query = query.where(Project.id.in_(local), IS_RUNNING | HOLDS_MONEY | Project.id.in_(claims))
    projects = {project.id: project for project in db.session.scalars(query)}
    facts = load_facts(projects.keys())
    payables = {
        key: list_payables(
            add_up(facts[key]), today, claims[key], is_terminated=project.state == "terminated"
        )
        for key, project in projects.items()
    }
    held = find_held([key for key, found in payables.items() if found], today)
    rows = [
        PayableRow(projects[key], payable, (key, payable.kind) in held)
        for key, found in payables.items()
        for payable in found
    ]
    return sorted(rows, key=lambda row: (row.payable.since, row.project.id))


def find_held(project_ids: Collection[int], today: date) -> set[tuple[int, str]]:
    """Return (project id, kind of payment) for what a hold, a freeze or an open defect keeps from being paid."""
    periods = list_periods(list(project_ids)) if project_ids else []
    held = {"hold": PAYING, "defect": ("release",)}
    return {
        (key, kind)
        for key, what, (since, until) in periods
        if since <= today < until
        for kind in held.get(what, ())
    }


def _list_paper_claims(project_ids: Select[int], today: date) -> Iterator[tuple[int, Claim]]:
    query = select(Paper).where(Paper.project_id.in_(project_ids), IS_CLAIM).order_by(Paper.id)
    for paper in db.session.scalars(query.options(joinedload(Paper.claim), selectinload(Paper.lines))):
        followed = paper.claim
        days = [
            paper.day,
            followed.drafted_on if followed else None,
            *(line.day for line in paper.lines),
        ]
        fact = to_fact(paper)._replace(day=min([today, *filter(None, days)]))
        if paper.day and paper.day <= today:
            yield paper.project_id, Claim(fact, "paid", paper.day)
        elif followed:
            yield (
                paper.project_id,
                Claim(fact, followed.step, followed.step_on, followed.typed_on, followed.remark),
            )
        else:
            yield paper.project_id, Claim(fact, "drafted")


def _list_screen_claims(project_ids: Select[int]) -> Iterator[tuple[int, Claim]]:
    request = PaymentRequest
    is_unsent = (request.state == "released") & (select_state() == "unsent")
    query = (
        select(request, PAYMENT_KIND, NET_AMOUNT, Contractor.name)
        .outerjoin(Contractor, Contractor.credit_code == PAYEE_CODE)
        .where(request.project_id.in_(project_ids), request.state.in_(OPEN_PAYMENTS) | is_unsent)
    )
    for row, kind, amount, party in db.session.execute(query.order_by(request.id)):
        fact = ProjectFact(
            kind,
            to_day(row.requested_at),
            amount,
            party=party or "",
            deal=-row.contract_id,
            number=row.number,
        )
        step = "unsent" if row.state == "released" else row.state
        yield row.project_id, Claim(fact, step, to_day(row.state_since))


def list_drafts(place_id: int, paper_ids: Collection[int]) -> list[tuple[Project, Paper]]:
    """Return those of a community's unpaid claims on paper that have these ids."""
    query = (
        select(Project, Paper)
        .join_from(Paper, Project, Project.id == Paper.project_id)
        .join(Project.subject)
        .where(SubjectRow.place_id == place_id, Paper.id.in_(paper_ids), IS_CLAIM, Paper.entered_at.is_(None))
        .options(contains_eager(Project.subject), joinedload(Paper.claim), selectinload(Paper.lines))
    )
    return [(project, paper) for project, paper in db.session.execute(query.order_by(Project.id, Paper.id))]
