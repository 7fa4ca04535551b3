"""Reads for entering and confirming papers. Everything else reads `execution/facts`."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import date

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import aliased, joinedload, selectinload

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.facts import rules
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.papers import facts, refusals
from micro_projects.execution.papers.models import Paper, PaperSigner
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require_found
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.web.optimistic_lock import hash_version

WAITING = Paper.entered_at.is_not(None) & Paper.confirmed_at.is_(None)


def list_papers(*conditions: ColumnElement[bool]) -> list[Paper]:
    """Return the matching papers with their parts, as they happened; undated drafts come last."""
    parts = (Paper.scans, Paper.signers, Paper.lines, Paper.typists)
    return sort_papers(
        db.session.scalars(select(Paper).where(*conditions).options(*map(selectinload, parts))).all()
    )


def list_bare_papers(*conditions: ColumnElement[bool]) -> list[Paper]:
    """Like `list_papers`, for a reader that looks at the parts of few of them, or none."""
    return sort_papers(db.session.scalars(select(Paper).where(*conditions)).all())


def load_editable(project_id: int, named_ids: Collection[int]) -> dict[str, Paper]:
    """Return a project's unconfirmed papers and the named ones, by id as a form gives it."""
    is_editable = Paper.confirmed_at.is_(None) | Paper.id.in_(named_ids)
    return {str(paper.id): paper for paper in list_papers(Paper.project_id == project_id, is_editable)}


def load_answers(paper_ids: Collection[int]) -> None:
    """Fetch at once the answers of papers that the caller holds, which would otherwise cost a query each."""
    if paper_ids:
        query = select(Paper).where(Paper.id.in_(list(paper_ids))).options(joinedload(Paper.answers))
        db.session.scalars(query).unique().all()


def list_earlier_choices(project_id: int) -> tuple[list[int], set[int]]:
    """Return the ids of the office holders who signed a project's papers, and of the findings that those answer."""
    is_holder = (PaperSigner.paper_id == Paper.id) & (PaperSigner.name == "")
    query = select(PaperSigner.person_id, Paper.finding_id).outerjoin_from(Paper, PaperSigner, is_holder)
    query = query.where(Paper.project_id == project_id).group_by(PaperSigner.person_id, Paper.finding_id)
    rows = db.session.execute(query.order_by(func.min(PaperSigner.id))).all()
    return [key for key, _finding_id in rows if key], {key for _person_id, key in rows if key}


def awaits_papers(project: Project) -> bool:
    """Return whether a project is new and has no task on screen, as where papers come first."""
    tasks = select(ProjectTask.id).filter_by(project_id=project.id, met_at=None)
    return project.state == "funded" and db.session.scalar(tasks.limit(1)) is None


def list_unconfirmed(project_id: int, condition: ColumnElement[bool]) -> list[Paper]:
    return list_papers(Paper.project_id == project_id, Paper.confirmed_at.is_(None), condition)


def sort_papers(papers: Collection[Paper]) -> list[Paper]:
    return sorted(
        papers,
        key=lambda paper: (
            paper.day or date.max,
            rules.POSITIONS[paper.kind],
            not paper.withdraws_id,
            paper.id,
        ),
    )


def get_by_number(project_id: int, number: int) -> Paper:
    query = select(Paper).filter_by(project_id=project_id, number=number, withdraws_id=None)
    return require_found(db.session.scalar(query), refusals.NO_PAPER)


def find_withdrawal(paper_id: int) -> Paper | None:
    """Return the withdrawal of a paper, confirmed or not."""
    return db.session.scalar(select(Paper).filter_by(withdraws_id=paper_id))


def list_mirrors(postings: Collection[tuple[str, int]]) -> list[tuple[int, int | None]]:
    """Of postings given as (project code, number), return the number of each mirror and of its withdrawn paper."""
    wrong = aliased(Paper)
    query = (
        select(Posting.number, wrong.number)
        .join_from(Posting, SubjectRow, SubjectRow.id == Posting.subject_id)
        .join(Paper, Paper.id == Posting.voucher_id)
        .join(wrong, wrong.id == Paper.withdraws_id)
        .where(SubjectRow.kind == "project", SubjectRow.code.in_({code for code, _number in postings}))
        .where(Posting.act == "paper", Posting.number.in_([number for _code, number in postings]))
    )
    return [(posting, paper) for posting, paper in db.session.execute(query)]


def find_replacement(paper_id: int) -> Paper | None:
    return db.session.scalar(select(Paper).filter_by(replaces_id=paper_id, confirmed_at=None))


def find_maintainer(project_id: int) -> str:
    """Return who looks after the result, as the latest acceptance or handover that names anybody says in public."""
    query = select(facts.select_public(Paper.maintainer)).where(
        Paper.project_id == project_id, Paper.maintainer != "", facts.STANDS
    )
    return db.session.scalar(query.order_by(Paper.day.desc(), Paper.kind.desc()).limit(1)) or ""


def find_promised_maintainer(project: Project) -> str:
    """Return who undertook the upkeep before approval."""
    return condition_queries.maintainer(project.proposal_id) if project.proposal_id else ""


def find_latest_payer(place_id: int) -> str:
    query = select(Paper.payer).join(SubjectRow, SubjectRow.id == Paper.project_id)
    query = query.where(SubjectRow.place_id == place_id, Paper.payer != "")
    return db.session.scalar(query.order_by(Paper.id.desc()).limit(1)) or ""


def compute_version(paper: Paper) -> str:
    """Return a hash of everything that the confirmer is shown."""
    rows = (paper, *paper.scans, *paper.signers, *paper.lines)
    return hash_version(
        repr([[getattr(row, column.key) for column in row.__table__.columns] for row in rows])
    )


def list_pending_correction(paper_id: int) -> list[Paper]:
    """Return a paper's unconfirmed withdrawal, followed by its replacement if there is one."""
    is_correction = (Paper.withdraws_id == paper_id) | (Paper.replaces_id == paper_id)
    pending = list_papers(is_correction, Paper.confirmed_at.is_(None))
    return sorted(pending, key=lambda paper: not paper.withdraws_id)


def list_payments_of(amounts: Collection[Money]) -> Sequence[Paper]:
    """Return every project's payments of these amounts that count or await confirmation."""
    query = select(Paper).where(Paper.kind.in_(rules.SPENDING), Paper.withdraws_id.is_(None))
    return db.session.scalars(query.where(Paper.amount.in_(amounts), facts.STANDS | WAITING)).all()
