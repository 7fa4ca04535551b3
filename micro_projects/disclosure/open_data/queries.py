"""Log queries for open data. The number of SQL statements does not depend on the size of a cycle."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Select, and_, func, literal, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.rules import NO_CYCLE
from micro_projects.disclosure.facts import redactable_parts
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.disclosure.masks.models import ShownPart
from micro_projects.disclosure.open_data.tables.input_types import ATTACHED, Disclosure
from micro_projects.extensions import db
from micro_projects.kernel.batch import Slug, make_slug, slug_to_ordinal
from micro_projects.kernel.refusal import require_found

_EXPORTED_PART_PATTERNS = ("text", "facts", "said-%", "person-%", *ATTACHED)
"""LIKE patterns for the parts that open data uses: summary, facts, user text, names and round files."""


class LogVersion(NamedTuple):
    """A version stamp of a cycle's log entries. Equal states produce identical files."""

    cycle_id: int
    year: Slug
    entries: int
    newest: datetime | None
    logs: int
    parts: int
    """The number of readable parts, which a redaction lowers."""
    masked: int = 0
    """The checksum of what is shown instead of masked parts."""


def states(
    place_id: int | None = None, year: Slug | None = None, *, parts: bool = True
) -> dict[tuple[int, Slug], LogVersion]:
    """Return version stamps by (area id, slug). Counting `parts` reads all content, so lists skip it."""
    query = (
        select(
            SubjectRow.place_id,
            Cycle.id,
            Cycle.year,
            Cycle.batch,
            func.count(LogEntry.index.distinct()),
            func.max(LogEntry.issued_at),
            func.max(LogEntry.log_id),
            func.count(ContentPart.body) if parts else literal(0),
            func.coalesce(func.sum(ShownPart.checksum), 0) if parts else literal(0),
        )
        .select_from(LogEntry)
        .join(SubjectRow, _build_subject_join())
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .group_by(SubjectRow.place_id, Cycle.id, Cycle.year, Cycle.batch)
        .order_by(SubjectRow.place_id, Cycle.year, Cycle.batch)
    )
    if parts:
        query = query.join(
            ContentPart, and_(ContentPart.log_id == LogEntry.log_id, ContentPart.index == LogEntry.index)
        ).outerjoin(
            ShownPart,
            and_(
                ShownPart.log_id == ContentPart.log_id,
                ShownPart.index == ContentPart.index,
                ShownPart.name == ContentPart.name,
            ),
        )
    if place_id is not None:
        query = query.where(SubjectRow.place_id == place_id)
    if year is not None:
        query = query.where(Cycle.ordinal == slug_to_ordinal(year))
    versions = {}
    for row in db.session.execute(query):
        slug = make_slug(row[2], row[3])
        versions[row[0], slug] = LogVersion(row[1], slug, *row[4:])
    return versions


def state(place: Place, year: Slug) -> LogVersion:
    """Return the version stamp of a cycle's log entries. Raises `Refused` (404) if it has none."""
    return require_found(states(place.id, year).get((place.id, year)), NO_CYCLE)


def _build_subject_join() -> Any:
    return and_(SubjectRow.kind == LogEntry.subject_kind, SubjectRow.id == LogEntry.subject_id)


Also = Sequence[ColumnElement[bool]]
"""SQL conditions selecting log entries in addition to a cycle's own."""


def of_cycle(cycle_id: int, upto: Mapping[str, int] | None = None, also: Also = ()) -> list[Disclosure]:
    """Return a cycle's log entries in log order, limited to the log sizes in `upto`, in two queries."""
    in_cycle = SubjectRow.cycle_id == cycle_id
    query = _select_entries().where(or_(in_cycle, *also))
    if also:  # filter by subject first: no index serves an OR across two tables
        others = (select(LogEntry.subject_id).where(condition).correlate(None) for condition in also)
        query = query.where(
            SubjectRow.id.in_(select(SubjectRow.id).where(in_cycle).correlate(None).union(*others))
        )
    return _load_disclosures(query, upto)


def cycle_of_project(code: str) -> tuple[Place, Slug]:
    """Return a project's area and cycle slug. Raises `Refused` (404) if there is no such project."""
    query = (
        select(Place, Cycle.year, Cycle.batch)
        .select_from(SubjectRow)
        .join(Place, Place.id == SubjectRow.place_id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(SubjectRow.kind == "project", SubjectRow.code == code)
    )
    row: Any = require_found(db.session.execute(query).first(), NO_CYCLE)
    return row[0], make_slug(row[1], row[2])


def of_place(path: str, kinds: Sequence[str], limit: int) -> list[Disclosure]:
    """Return the latest `limit` entries of these kinds in an area and its subareas, in log order, in two queries."""
    query = _select_entries().where(LogEntry.path.startswith(path, autoescape=True), LogEntry.kind.in_(kinds))
    newest = query.order_by(None).order_by(LogEntry.log_id.desc(), LogEntry.index.desc()).limit(limit)
    return _load_disclosures(newest, None)[::-1]


def list_entry_times(path: str, kinds: Sequence[str]) -> Sequence[datetime]:
    """Return when entries of these kinds were published in an area and its subareas, oldest first."""
    below = select(Place.path).where(Place.path.startswith(path, autoescape=True))
    query = select(LogEntry.issued_at).where(LogEntry.path.in_(below), LogEntry.kind.in_(kinds))
    return db.session.scalars(query.order_by(LogEntry.issued_at)).all()


def place_state(path: str) -> tuple[int | None, int | None, int]:
    """Return a cache key for an area's log entries: the highest log id, highest index and count."""
    query = select(func.max(LogEntry.log_id), func.max(LogEntry.index), func.count())
    below = select(Place.path).where(Place.path.startswith(path, autoescape=True))
    row = db.session.execute(query.where(LogEntry.path.in_(below))).one()
    return row[0], row[1], row[2]


def district_state() -> tuple[int | None, int | None]:
    """Return a cache key for all log entries: the newest log's id and the total size of the logs."""
    row = db.session.execute(select(func.max(Log.id), func.sum(Log.size))).one()
    return row[0], row[1]


def _select_entries() -> Select[*tuple[Any, ...]]:
    query: Select[*tuple[Any, ...]] = (
        select(LogEntry, Log.code, SubjectRow.kind, SubjectRow.code)
        .join(Log, Log.id == LogEntry.log_id)
        .join(SubjectRow, _build_subject_join())
        .order_by(LogEntry.log_id, LogEntry.index)
    )
    return query


def _load_disclosures(query: Select[*tuple[Any, ...]], upto: Mapping[str, int] | None) -> list[Disclosure]:
    """Run a query for log entries and return them with their text and facts loaded, as open data input.

    `upto` maps log codes to sizes; if given, later entries and other logs are left out. That is for
    a bundle, whose files follow from its entries' own parts, and so not from the replacement of a redacted one.
    """
    content = func.coalesce(ContentPart.shown_instead, ContentPart.body)
    rows = [
        row
        for row in db.session.execute(query)
        if upto is None or (row[1] in upto and row[0].index < upto[row[1]])
    ]
    keys = query.with_only_columns(LogEntry.log_id, LogEntry.index).subquery()
    parts: dict[tuple[int, int], dict[str, bytes]] = {}
    parts_query = (
        select(ContentPart.log_id, ContentPart.index, ContentPart.name, content)
        .join(keys, and_(keys.c.log_id == ContentPart.log_id, keys.c.index == ContentPart.index))
        .where(
            or_(*(ContentPart.name.like(name) for name in _EXPORTED_PART_PATTERNS)),
            (content if upto is None else ContentPart.body).is_not(None),
        )
    )
    for log_id, index, name, body in db.session.execute(parts_query):
        parts.setdefault((log_id, index), {})[name] = body or b""
    return [
        _build_disclosure(entry, log, kind, code, parts.get((entry.log_id, entry.index), {}))
        for entry, log, kind, code in rows
    ]


def _build_disclosure(
    entry: LogEntry, log: str, kind: str, code: str, parts: Mapping[str, bytes]
) -> Disclosure:
    return Disclosure(
        log,
        entry.index,
        entry.issued_at.replace(microsecond=0),  # match the leaf's precision, which is all that `verify` has
        entry.kind,
        kind,
        code,
        parts["text"].decode() if "text" in parts else "",
        redactable_parts.whole_facts(parts),
        json.loads(entry.shown_facts or "{}") if "text" in parts else {},
        entry.supersedes,
        {name: parts[name] for name in ATTACHED if name in parts},
    )


def offices(path: str) -> dict[str, Place]:
    """Return the area at `path` and its ancestors, by level, in one query."""
    parts = path.strip("/").split("/")
    paths = ["/".join(parts[: n + 1]) + "/" for n in range(len(parts))]
    return {place.level: place for place in db.session.scalars(select(Place).where(Place.path.in_(paths)))}
