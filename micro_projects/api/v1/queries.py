"""The API's lists, which unlike the pages' may span communities. Each loads one row more than the limit."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement, Select, literal, null, select, union_all

from micro_projects.api.v1.paging import read_cursor
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.cycles.rules import NO_CYCLE
from micro_projects.db.text_search import match_words
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.deliberation.moderation.queries import load_moderation_status
from micro_projects.disclosure.log.models import LogEntry, Notice
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.project.card_queries import select_cards
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refusal, require_found
from micro_projects.proposals.listing.queries import STOPPED
from micro_projects.proposals.notice_queries import is_provisional
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.queries import by_code
from micro_projects.proposals.proposal.rules import NO_PROPOSAL
from micro_projects.voting.rounds.casting_queries import HALF_IMPORTED
from micro_projects.voting.rounds.models import Round
from micro_projects.web.errors import NOT_FOUND

Query = Mapping[str, Any]
Rows = list[dict[str, Any]]
Statement = Select[*tuple[Any, ...]]


def get_batch(code: str) -> Cycle:
    """Return an opened batch. Raises `Refused` (404) if there is none."""
    statement = select(Cycle).join(SubjectRow, SubjectRow.id == Cycle.id).where(Cycle.pack_hash.is_not(None))
    return require_found(
        db.session.scalar(statement.where(SubjectRow.kind == Cycle.KIND, SubjectRow.code == code)), NO_CYCLE
    )


def _select_subjects(model: Any, query: Query, *columns: Any) -> Statement:
    """Select what all subjects of one kind have, and `columns`."""
    statement = (
        select(SubjectRow.id, SubjectRow.code, Place.code.label("community"), model.state, *columns)
        .join_from(SubjectRow, model, model.id == SubjectRow.id)
        .join(Place, Place.id == SubjectRow.place_id)
    )
    # The filters' indexes need the kind. Without a filter it would make SQLite sort every subject of that kind.
    filtered = query.keys() & {"community", "batch", "code"}
    return statement.where(SubjectRow.kind == model.KIND) if filtered else statement


def _apply_filters(statement: Statement, table: Any, query: Query) -> Statement:
    """Apply the list's filters. Raises `Refused` (404) for an unknown community or batch."""
    if "community" in query:
        statement = statement.where(table.place_id == place_queries.community(query["community"]).id)
    if "batch" in query:
        statement = statement.where(table.cycle_id == get_batch(query["batch"]).id)
    for name in ("code", "state"):
        if name in query:
            statement = statement.where(statement.selected_columns[name] == query[name])
    return statement


def _load_page(statement: Statement, query: Query) -> Rows:
    """Return a page of an ordered statement."""
    return [dict(row) for row in db.session.execute(statement.limit(query.get("limit", 0) + 1)).mappings()]


def _load_newest(statement: Statement, query: Query, table: Any = SubjectRow) -> Rows:
    """Return a filtered page, newest first."""
    if cursor := read_cursor(query):
        statement = statement.where(table.id < cursor)
    return _load_page(_apply_filters(statement, table, query).order_by(table.id.desc()), query)


def list_communities(query: Query) -> Sequence[Place]:
    """Return a page of communities, ordered by code."""
    statement = select(Place).where(Place.level == "community", Place.code > query.get("cursor", ""))
    return db.session.scalars(statement.order_by(Place.code).limit(query["limit"] + 1)).all()


def list_batches(query: Query) -> Rows:
    """Return a page of opened batches with their phases."""
    statement = _select_subjects(Cycle, query, Cycle.year, Cycle.batch.label("number"))
    rows = _load_newest(statement.where(Cycle.pack_hash.is_not(None)), query)
    phases = defaultdict(list)
    phase_query = select(Phase).where(Phase.cycle_id.in_([row["id"] for row in rows]))
    for phase in db.session.scalars(phase_query.order_by(Phase.starts_at)):
        phases[phase.cycle_id].append(phase)
    return [row | {"phases": phases[row["id"]]} for row in rows]


def is_own_proposal(person_id: int) -> ColumnElement[bool]:
    """Return the SQL condition that the person made a proposal in their own name."""
    return (Proposal.author_id == person_id) & ~Proposal.by_committee


def list_proposals(query: Query, *conditions: ColumnElement[bool]) -> Rows:
    """Return a page of public proposals."""
    columns = (
        Proposal.title,
        Proposal.kind,
        Proposal.estimate,
        Proposal.seconds,
        Proposal.version,
        Proposal.by_committee,
        Proposal.prior_review,
        Proposal.submitted_at,
        STOPPED.label("stopped"),
        is_provisional().label("provisional"),
    )
    statement = _select_subjects(Proposal, query, *columns, photo_queries.first(Proposal.id).label("photo"))
    if "batch" in query:  # a pooled proposal belongs to no batch yet
        statement = statement.where(Proposal.number.is_not(None))
    if query.get("q"):
        statement = statement.where(match_words(query["q"], Proposal.title, SubjectRow.code))
    return _load_newest(statement.where(Proposal.is_public, *conditions), query)


def list_sessions(query: Query) -> Rows:
    """Return a page of council sessions."""
    return _load_newest(
        _select_subjects(CouncilSession, query, CouncilSession.starts_at, CouncilSession.venue), query
    )


def list_agenda(session_id: int) -> Sequence[AgendaItem]:
    """Return all items of an agenda, in order."""
    statement = select(AgendaItem).where(AgendaItem.session_id == session_id)
    return db.session.scalars(statement.order_by(AgendaItem.number)).all()


def list_rounds(query: Query) -> Rows:
    """Return a page of voting rounds."""
    columns = (Round.number, Round.resolve_by, Round.budget, Round.currency, Round.opens_at, Round.closes_at)
    return _load_newest(
        _select_subjects(Round, query, *columns, Round.imported, Round).where(~HALF_IMPORTED), query
    )


def list_notices(query: Query) -> Rows:
    """Return a page of notices with their log entries."""
    statement = (
        select(Notice, LogEntry, Place.code.label("community"))
        .join(LogEntry, (LogEntry.log_id == Notice.log_id) & (LogEntry.index == Notice.log_index))
        .join(Place, Place.id == Notice.place_id)
    )
    return _load_newest(statement, query, Notice)


def list_projects(query: Query) -> Rows:
    """Return a page of projects by descending code, including those known only from an imported ledger."""
    photo = photo_queries.first(Project.proposal_id).label("photo")
    line = ImportedProject
    native = _select_subjects(
        Project,
        query,
        Project.title,
        Project.kind,
        Project.approved,
        SubjectRow.place_id,
        SubjectRow.cycle_id,
        photo,
    )
    imported = (
        select(null(), line.code, Place.code, literal("imported"), line.title, line.kind, line.budget)
        .add_columns(line.place_id, null().label("cycle_id"), null().label("photo"))
        .join_from(line, Place, Place.id == line.place_id)
        .where(line.project_id.is_(None), line.withdrawn_at.is_(None))
    )
    combined = union_all(native, imported).subquery()
    statement = _apply_filters(select(combined), combined.c, query)
    if "cursor" in query:
        statement = statement.where(combined.c.code < query["cursor"])
    return _load_page(statement.order_by(combined.c.code.desc()), query)


def load_progress(project_id: int, place_id: int, now: datetime) -> dict[str, Any]:
    """Return what a project's card shows about its delivery."""
    statement = select_cards(place_id, now).add_columns(Project.location).where(Project.id == project_id)
    card = dict(db.session.execute(statement).mappings().one())
    return {name: card[name] for name in ("location", "contractor", "ends_on", "done", "late")}


def require_one(rows: Rows, missing: Refusal = NOT_FOUND) -> dict[str, Any]:
    """Return the row of a list filtered by code. Raises `Refused` (404) if there is none."""
    return require_found(next(iter(rows), None), missing)


def get_public_proposal(code: str) -> Proposal:
    """Return a proposal. A draft is refused (404) exactly as an unknown code is."""
    proposal = by_code(code)
    return require_found(proposal if proposal.is_public else None, NO_PROPOSAL)


def get_comment_code(comment_id: int) -> str:
    """Return the public identifier of a comment."""
    return load_moderation_status({"comment": [comment_id]})["comment", comment_id].token
