"""Find the private numbers in a community's papers and imported ledgers, and their copies in the log."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, String, cast, exists, false, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.db import user_text
from micro_projects.db.expressions import BytePosition
from micro_projects.disclosure.log import entry_json
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.masks import rules as mask_rules
from micro_projects.disclosure.masks.cells import Record
from micro_projects.disclosure.masks.models import Mask
from micro_projects.disclosure.masks.queries import read_original
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.disclosure.redactions.rules import IN_FORCE, NUMBERS, may_be_withheld
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.private_numbers.models import NumberReview
from micro_projects.execution.papers.queries import list_papers
from micro_projects.extensions import Base, db
from micro_projects.kernel import pii


class Occurrence(NamedTuple):
    """A private number in one column."""

    record: Record
    passage: str
    """The number as it was typed there."""
    text: str
    code: str
    """Of the project or imported line."""
    paper_number: int | None


def build_cause(place_id: int) -> str:
    """Return what the redactions of a community's numbers have in common."""
    return f"{NUMBERS}{place_id}"


def _is_in_hand(place_id: Any) -> ColumnElement[bool]:
    return exists().where(
        Redaction.cause == NUMBERS + cast(place_id, String),
        Redaction.state.in_(("requested", *IN_FORCE)),
        Mask.cause == Redaction.code,
    )


def list_undecided(place_ids: Collection[int]) -> Sequence[Place]:
    """Return those of the communities whose numbers wait for an officer."""
    query = select(Place).join(NumberReview).where(Place.id.in_(place_ids), ~_is_in_hand(Place.id))
    return db.session.scalars(query).all()


def list_redactions(place_id: int) -> Sequence[Redaction]:
    query = select(Redaction).filter_by(cause=build_cause(place_id))
    return db.session.scalars(query.order_by(Redaction.id)).all()


def find_numbers(place_id: int) -> dict[str, list[Occurrence]]:
    """Return where each number occurs, in withdrawn papers too, and whether or not it is masked."""
    found = defaultdict(list)
    for row, code, paper_number in _iter_rows(place_id):
        for column in user_text.list_columns(row.__tablename__):
            text = read_original(row, column)
            for passage in pii.list_as_written(text):
                found[pii.bare(passage)].append(Occurrence(Record.of(row), passage, text, code, paper_number))
    return dict(found)


def _iter_rows(place_id: int) -> Iterator[tuple[Base, str, int | None]]:
    projects = select(SubjectRow.id, SubjectRow.code).filter_by(kind="project", place_id=place_id)
    codes = dict(db.session.execute(projects).all())
    for paper in list_papers(Paper.project_id.in_(codes), Paper.confirmed_at.is_not(None)):
        for row in (paper, *paper.lines, *paper.signers):
            yield row, codes[paper.project_id], paper.number
    lines = select(ImportedProject).filter_by(place_id=place_id).order_by(ImportedProject.id)
    for line in db.session.scalars(lines).all():
        yield line, line.code, None


def find_signed_parts(place_id: int, passages: Collection[str]) -> dict[LogEntry, set[str]]:
    """Return the names of the readable parts that hold one of the passages, by entry."""
    spellings = {spelling for passage in passages for spelling in mask_rules.list_spellings(passage)}
    query = (
        select(LogEntry, ContentPart.name, ContentPart.body)
        .join(ContentPart, (ContentPart.log_id == LogEntry.log_id) & (ContentPart.index == LogEntry.index))
        .where(LogEntry.place_id == place_id, ContentPart.media.in_(entry_json.TEXTS))
        .where(
            or_(false(), *(BytePosition(ContentPart.body, spelling.encode()) > 0 for spelling in spellings))
        )
    )
    parts = defaultdict(set)
    for entry, name, body in db.session.execute(query):
        text = (body or b"").decode()
        if may_be_withheld(entry.kind) and mask_rules.remove_numbers(text, passages) != text:
            parts[entry].add(name)
    return dict(parts)
