"""Reads for filling forms."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import date, datetime
from pathlib import Path
from typing import Any

from sqlalchemy import Row, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.queries import list_ancestor_paths
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.motions.models import Motion
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.activities.models import Activity
from micro_projects.execution.papers import sheets
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.printing.models import FormTemplate
from micro_projects.execution.papers.printing.refusals import NO_TEMPLATE
from micro_projects.execution.papers.printing.rules import ONLY_UPLOADED
from micro_projects.execution.papers.sheet_models import PrintedSheet
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal.models import DisclosedText
from micro_projects.voting.rounds.models import Allocation, Round, RoundProject, Tally


def load_templates(path: str) -> dict[str, FormTemplate]:
    """Return, by kind, the uploaded template of the area or else of the nearest one above it."""
    query = select(FormTemplate).join(Place).where(Place.path.in_(list_ancestor_paths(path)))
    return {row.kind: row for row in db.session.scalars(query.order_by(Place.path))}


def read_template(path: str, kind: str) -> bytes:
    own = load_templates(path).get(kind)
    return own.body if own else read_standard(kind)


def read_standard(kind: str) -> bytes:
    require(kind not in ONLY_UPLOADED, NO_TEMPLATE)
    return (Path(__file__).with_name("standard") / f"{kind}.docx").read_bytes()


def find_code(paper: Paper) -> str | None:
    """Return the code that was issued for a draft's present values."""
    named = {"paper_id": paper.id, "version": sheets.dump_printed_values(paper)}
    return db.session.scalar(select(PrintedSheet.code).filter_by(**named))


def find_early_sheet(proposal_id: int) -> PrintedSheet | None:
    """Return the application that was printed before approval."""
    return db.session.scalar(select(PrintedSheet).filter_by(proposal_id=proposal_id))


def load_particulars(place_id: int, owner_id: int, paper: Paper | None = None) -> dict[str, Any]:
    """Return what was last typed for a project's or proposal's forms, and the telephone of any in its community."""
    owner = func.coalesce(PrintedSheet.project_id, PrintedSheet.proposal_id)
    query = select(PrintedSheet, owner == owner_id).join(SubjectRow, SubjectRow.id == owner)
    query = query.where(
        SubjectRow.place_id == place_id, (owner == owner_id) | (PrintedSheet.kind == "application")
    )
    present = (paper.id, sheets.dump_printed_values(paper)) if paper else None
    typed: dict[str, Any] = {}
    rows = db.session.execute(query.order_by(PrintedSheet.id))
    for sheet, is_own in sorted(rows, key=lambda row: ((row[0].paper_id, row[0].version) == present, row[1])):
        values = json.loads(sheet.particulars).items()
        typed |= {key: text for key, text in values if is_own or (key == "phone" and text)}
    day = typed.get("delivered_on")
    return typed | {"delivered_on": day and date.fromisoformat(day)}


def find_rating(project_id: int) -> Row[*tuple[Any, ...]] | None:
    """Return the latest evaluation that had enough answers for a result."""
    query = select(Evaluation.answers, Evaluation.yes, Evaluation.satisfaction).filter_by(
        project_id=project_id
    )
    return db.session.execute(
        query.where(Evaluation.answers > 0, Evaluation.yes >= 0).order_by(Evaluation.number.desc())
    ).first()


def sum_activities(project_id: int, now: datetime) -> Row[datetime, int | None]:
    """Return the start of the last activity that was held, and how many came to all."""
    query = select(func.max(Activity.starts_at), func.sum(Activity.attendance)).where(Activity.ends_at <= now)
    return db.session.execute(query.filter_by(project_id=project_id, cancelled_at=None)).one()


def list_votes(proposal_id: int) -> Sequence[Row[datetime, str, Motion]]:
    """Return the day and purpose of each carried motion to advance or fund a proposal."""
    query = (
        select(CouncilSession.starts_at, AgendaItem.purpose, Motion)
        .join_from(AgendaItem, CouncilSession, CouncilSession.id == AgendaItem.session_id)
        .join(Motion, Motion.item_id == AgendaItem.id)
        .where(AgendaItem.subject_id == proposal_id, Motion.kind == "main", Motion.state == "carried")
        .where(AgendaItem.purpose.in_(("proposal.advance", "proposal.resolve")))
    )
    return db.session.execute(query).all()


def list_polls(proposal_id: int) -> Sequence[Row[datetime, datetime, int]]:
    """Return the start, end and votes of each residents' vote that funded a proposal."""
    query = (
        select(Round.opens_at, Round.closes_at, Tally.votes)
        .join_from(RoundProject, Round, Round.id == RoundProject.round_id)
        .join(Tally, Tally.project_id == RoundProject.id)
        .join(Allocation, Allocation.project_id == RoundProject.id)
        .where(RoundProject.proposal_id == proposal_id, Round.state == "adopted")
        .where(Allocation.funded, ~Allocation.is_in_doubt, Allocation.explanation != "")
    )
    return db.session.execute(query).all()


def load_notices(proposal_id: int) -> dict[str, Notice]:
    """Return, by kind, the latest notice that showed a proposal."""
    query = select(Notice).join(DisclosedText, DisclosedText.notice_id == Notice.id)
    query = query.where(DisclosedText.proposal_id == proposal_id).order_by(Notice.id)
    return {notice.kind: notice for notice in db.session.scalars(query)}
