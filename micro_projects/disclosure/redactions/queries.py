"""Reading what is withheld, on what ground, and what waits for whom."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, ScalarSelect, Select, String, and_, cast, exists, or_, select

from micro_projects.community.files.models import File
from micro_projects.community.files.queries import open_to_all
from micro_projects.community.journal.models import SubjectRow
from micro_projects.db.expressions import in_or_below, inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry, Notice
from micro_projects.disclosure.log.rules import NO_ENTRY
from micro_projects.disclosure.redactions.models import Redaction, RedactionAppeal, RedactionPart
from micro_projects.disclosure.redactions.rules import NEVER, NO_REDACTION, OFFICES, SHOWN_STATES, other
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require_found


class Case(NamedTuple):
    """A redaction with the entry it is about."""

    redaction: Redaction
    entry: LogEntry
    log: Log


def case(code: str) -> Case:
    """The redaction of that code; refused (404) when there is none."""
    query = (
        select(Redaction, LogEntry, Log)
        .join(LogEntry, and_(LogEntry.log_id == Redaction.log_id, LogEntry.index == Redaction.index))
        .join(Log, Log.id == Redaction.log_id)
        .where(Redaction.code == code)
    )
    row = require_found(db.session.execute(query).first(), NO_REDACTION)
    return Case(row[0], row[1], row[2])


def entry(log: str, index: int) -> tuple[LogEntry, Log]:
    """The entry a request is about; refused (404) when there is none."""
    query = select(LogEntry, Log).join(Log, Log.id == LogEntry.log_id)
    row = require_found(
        db.session.execute(query.where(Log.code == log, LogEntry.index == index)).first(), NO_ENTRY
    )
    return row[0], row[1]


def parts(redaction_id: int) -> Sequence[RedactionPart]:
    """The parts a redaction names, by name."""
    query = select(RedactionPart).where(RedactionPart.redaction_id == redaction_id)
    return db.session.scalars(query.order_by(RedactionPart.name)).all()


def files(row: Redaction) -> Sequence[File]:
    """The photos and documents a redaction names."""
    query = select(File).where(File.token.in_(row.files.split())).order_by(File.id)
    return db.session.scalars(query).all() if row.files else []


def archived(row: Redaction) -> set[int]:
    """The ids of those that are a project's: its accounts rest on them, so they stay sealed and are not destroyed."""
    query = select(File.id).join(SubjectRow, SubjectRow.id == File.subject_id)
    query = query.where(File.token.in_(row.files.split()), SubjectRow.kind == "project")
    return set(db.session.scalars(query)) if row.files else set()


def files_beside(one: LogEntry, tokens: Sequence[str]) -> Sequence[File]:
    """What can be withheld with an entry: the public files of its subject, and those named of its place."""
    subject = select(SubjectRow.id).where(
        SubjectRow.id == one.subject_id, SubjectRow.kind == one.subject_kind
    )
    those = or_(File.subject_id == subject.scalar_subquery(), File.token.in_(tokens))
    return open_to_all(those, File.place_id == one.place_id)


def entry_beside(file: File) -> tuple[str, int]:
    """Log and index of the entry that came with a file, else the last before it: of its subject, else of its cycle."""
    subject = require_found(db.session.get(SubjectRow, file.subject_id or 0), NO_ENTRY)
    query = select(Log.code, LogEntry.index).join(Log, Log.id == LogEntry.log_id)
    query = query.where(
        LogEntry.place_id == file.place_id, *(~LogEntry.kind.startswith(one) for one in NEVER)
    )
    later = LogEntry.issued_at > file.uploaded_at
    query = query.order_by(later, LogEntry.log_id.desc(), LogEntry.index.desc()).limit(1)
    near = (
        db.session.execute(query.where(LogEntry.subject_kind == kind, LogEntry.subject_id == id_)).first()
        for kind, id_ in ((subject.kind, subject.id), ("cycle", subject.cycle_id))
    )
    log, index = require_found(next(filter(None, near), None), NO_ENTRY)
    return log, index


def seals(log_id: int, index: int, names: Sequence[str]) -> Sequence[RedactionPart]:
    """Wherever these parts of an entry were sealed: also by an earlier redaction, which an appeal undid."""
    query = select(RedactionPart).join(Redaction, Redaction.id == RedactionPart.redaction_id)
    query = query.where(Redaction.log_id == log_id, Redaction.index == index, RedactionPart.name.in_(names))
    return db.session.scalars(query).all()


def content(log_id: int, index: int) -> dict[str, ContentPart]:
    """What is there of an entry, by name."""
    query = select(ContentPart).where(ContentPart.log_id == log_id, ContentPart.index == index)
    return {part.name: part for part in db.session.scalars(query.order_by(ContentPart.name))}


def waiting(log_id: int, index: int) -> Redaction | None:
    """The request about an entry that waits for the other office."""
    query = select(Redaction).where(
        Redaction.log_id == log_id, Redaction.index == index, Redaction.state == inline_literal("requested")
    )
    return db.session.scalar(query)


def next_number(log_id: int, index: int) -> int:
    """The how-many-eth redaction of an entry the next one is, from 1; a restored back-up leaves gaps."""
    query = select(Redaction.code).where(Redaction.log_id == log_id, Redaction.index == index)
    return max((int(code.rpartition("-R")[2]) for code in db.session.scalars(query)), default=0) + 1


class OfEntry(NamedTuple):
    """A redaction of an entry, with the name of one part."""

    redaction: Redaction
    part: str


def of_entry(log_id: int, index: int) -> Sequence[OfEntry]:
    """What everybody may know of an entry's redactions, a line per part: one statement."""
    return [OfEntry(row[0], row[1]) for row in db.session.execute(*_of_entry(log_id, index))]


@built_once
def _of_entry(log_id: int, index: int) -> Select[Redaction, str]:
    return (
        select(Redaction, RedactionPart.name)
        .join(RedactionPart, RedactionPart.redaction_id == Redaction.id)
        .where(Redaction.log_id == log_id, Redaction.index == index, Redaction.state.in_(SHOWN_STATES))
        .order_by(Redaction.id, RedactionPart.name)
    )


def withheld_in(place_id: int, kinds: Sequence[str], states: Sequence[str]) -> list[tuple[Any, str]]:
    """Each part that redactions in these states name of a place's entries: the entry's facts (if there), its name."""
    return [
        (json.loads(body or b"{}"), name)
        for body, name in db.session.execute(*_select_withheld_in(place_id, kinds, states))
    ]


@built_once
def _select_withheld_in(
    place_id: int, kinds: Sequence[str], states: Sequence[str]
) -> Select[bytes | None, str]:
    facts = and_(ContentPart.log_id == Redaction.log_id, ContentPart.index == Redaction.index)
    return (
        select(ContentPart.body, RedactionPart.name)
        .select_from(Redaction)
        .join(RedactionPart, RedactionPart.redaction_id == Redaction.id)
        .join(LogEntry, and_(LogEntry.log_id == Redaction.log_id, LogEntry.index == Redaction.index))
        .join(ContentPart, and_(facts, ContentPart.name == "facts"))
        .where(Redaction.place_id == place_id, Redaction.state.in_(states))
        .where(LogEntry.kind.in_(kinds))
    )


def without_facts(place_id: int, kinds: Sequence[str]) -> Sequence[Notice]:
    """A place's notices, disclosed as one of these kinds, whose facts are withheld."""
    query = (
        select(Notice)
        .join(LogEntry, and_(LogEntry.log_id == Notice.log_id, LogEntry.index == Notice.log_index))
        .join(ContentPart, and_(ContentPart.log_id == Notice.log_id, ContentPart.index == Notice.log_index))
        .where(Notice.place_id == place_id, LogEntry.kind.in_(kinds))
        .where(ContentPart.name == "facts", ContentPart.body.is_(None))
    )
    return db.session.scalars(query).all()


def own_words(log_id: int, index: int) -> tuple[set[int], list[str]]:
    """Of what people wrote in an entry: how many bytes the withheld parts had, and the others' words."""
    listed = json.loads(db.session.get_one(LogEntry, (log_id, index)).manifest)["parts"]
    said = {name: part.body for name, part in content(log_id, index).items() if name.startswith("said-")}
    sizes = {one["size"] for one in listed if said.get(one["name"], b"") is None}
    return sizes, [body.decode() for body in said.values() if body is not None]


def sentence_entered(subject_id: Any, at: Any, facts: Any) -> list[ScalarSelect[str]]:
    """Message id and facts of the project's entry that a letter's `facts` name; NULL while they are withheld."""
    named = '{"entry":"' + cast(LogEntry.log_id, String) + "-" + cast(LogEntry.index, String) + '"}'
    of_then = (
        LogEntry.subject_kind == "project",
        LogEntry.subject_id == subject_id,
        LogEntry.issued_at == at,
    )
    return [
        select(column)
        .where(*of_then, named == facts, LogEntry.sentence_facts != "")
        .correlate_except(LogEntry)
        .scalar_subquery()
        for column in (LogEntry.sentence, LogEntry.sentence_facts)
    ]


def sentence_withheld(subject_id: Any, at: Any, msgid: Any, facts: Any) -> ColumnElement[bool]:
    """That a sentence which was disclosed of a project at an instant is withheld; all four are columns.

    What filled it is gone from its entry, so it is known by this: no entry of that instant says it any more.
    """
    said = select(LogEntry.index).where(
        LogEntry.subject_kind == "project",
        LogEntry.subject_id == subject_id,
        LogEntry.issued_at == at,
        LogEntry.sentence == msgid,
    )
    said = said.correlate_except(LogEntry)
    gone, stands = (said.where(LogEntry.sentence_facts == one).exists() for one in ("", facts))
    return and_(subject_id.is_not(None), gone, ~stands)


def listed(before: int | None, limit: int) -> Sequence[Case]:
    """Every confirmed redaction, newest first, before an id."""
    query = (
        select(Redaction, LogEntry, Log)
        .join(LogEntry, and_(LogEntry.log_id == Redaction.log_id, LogEntry.index == Redaction.index))
        .join(Log, Log.id == Redaction.log_id)
        .where(Redaction.state.in_(SHOWN_STATES))
        .order_by(Redaction.id.desc())
        .limit(limit)
    )
    if before is not None:
        query = query.where(Redaction.id < before)
    return [Case(row[0], row[1], row[2]) for row in db.session.execute(query)]


def appeals(redaction_id: int) -> Sequence[RedactionAppeal]:
    """The appeals against a redaction, oldest first."""
    query = select(RedactionAppeal).where(RedactionAppeal.redaction_id == redaction_id)
    return db.session.scalars(query.order_by(RedactionAppeal.id)).all()


def open_appeals(redaction_id: int) -> Sequence[RedactionAppeal]:
    """Those not decided yet."""
    return [one for one in appeals(redaction_id) if one.decided_at is None]


def took_part(row: Redaction, person_id: int | None) -> bool:
    """Whether somebody asked for it, confirmed it or appealed against it: then another one decides."""
    if person_id in (row.requested_by, row.confirmed_by):
        return person_id is not None
    return any(one.person_id == person_id for one in appeals(row.id))


def offices_of(actor: Actor, path: str) -> frozenset[str]:
    """For which of the two offices somebody speaks at a place."""
    return frozenset(role for role in OFFICES if actor.holds(frozenset({role}), path))


def may_confirm(row: Redaction, actor: Actor) -> bool:
    """Whether somebody is a second person, of the office that did not ask."""
    return actor.person_id != row.requested_by and other(row.office, offices_of(actor, row.path))


def to_destroy(now: datetime) -> Sequence[Redaction]:
    """Hidden ones whose time for appeals is over and against which none is open."""
    return _over(now, appealed=False)


def kept_for_appeal(now: datetime) -> Sequence[Redaction]:
    """Hidden ones whose time for appeals is over while one is still open."""
    return _over(now, appealed=True)


def _over(now: datetime, *, appealed: bool) -> Sequence[Redaction]:
    still_open = exists().where(
        RedactionAppeal.redaction_id == Redaction.id, RedactionAppeal.decided_at.is_(None)
    )
    query = select(Redaction).where(Redaction.state == inline_literal("hidden"), Redaction.due_at <= now)
    query = query.where(still_open if appealed else ~still_open)
    return db.session.scalars(query.order_by(Redaction.due_at)).all()


def on_desk(actor: Actor) -> Sequence[Redaction]:
    """What an officer of either office may have to confirm or, after an appeal, to decide: one statement."""
    appealed = exists().where(
        RedactionAppeal.redaction_id == Redaction.id, RedactionAppeal.decided_at.is_(None)
    )
    paths = [h.path for h in actor.holdings if h.role in ("officer", "district")]
    if not paths:
        return []
    query = select(Redaction).where(
        in_or_below(Redaction.path, paths),
        or_(
            Redaction.state == inline_literal("requested"),
            and_(Redaction.state == inline_literal("hidden"), appealed),
        ),
    )
    return db.session.scalars(query.order_by(Redaction.id)).all()
