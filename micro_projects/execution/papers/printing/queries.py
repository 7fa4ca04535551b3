"""Reads for filling forms."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from pathlib import Path

from sqlalchemy import Row, select

from micro_projects.community.people.queries import list_ancestor_paths
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.motions.models import Motion
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.papers import sheets
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.printing.models import FormTemplate
from micro_projects.execution.papers.sheet_models import PrintedSheet
from micro_projects.extensions import db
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
    return (Path(__file__).with_name("standard") / f"{kind}.docx").read_bytes()


def find_code(paper: Paper) -> str | None:
    """Return the code that was issued for a draft's present values."""
    named = {"paper_id": paper.id, "version": sheets.hash_printed_values(paper)}
    return db.session.scalar(select(PrintedSheet.code).filter_by(**named))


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
        .where(Allocation.funded, Allocation.explanation != "")
    )
    return db.session.execute(query).all()


def load_notices(proposal_id: int) -> dict[str, Notice]:
    """Return, by kind, the latest notice that showed a proposal."""
    query = select(Notice).join(DisclosedText, DisclosedText.notice_id == Notice.id)
    query = query.where(DisclosedText.proposal_id == proposal_id).order_by(Notice.id)
    return {notice.kind: notice for notice in db.session.scalars(query)}
