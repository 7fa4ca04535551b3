"""Which rows hold a record's text, its photos and its copies.

A copy is in a row that refers to the record. Where several records share a row, `quotations` tells them apart.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Select, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.places.models import Place
from micro_projects.db import user_text
from micro_projects.disclosure.masks.cells import Cell, Record, get_table, read_cells
from micro_projects.extensions import db

TITLED = ("proposal", "project", "imported_project")
"""The tables whose titles are repeated throughout the procedure."""
_CHILDREN = {
    "comment": (("comment_text", "comment_id"), ("argument", "comment_id")),
    "proposal": (("proposal_version", "proposal_id"),),
}
_PHOTO_LINKS = {
    "evidence": ("evidence_file", "evidence_id"),
    "finding": ("finding_attachment", "finding_id"),
    "inspection": ("inspection_photo", "inspection_id"),
    "opinion": ("opinion_file", "opinion_id"),
    "proposal": ("proposal_photo", "proposal_id"),
    "site_visit_report": ("site_visit_photo", "visit_id"),
}
_READ_IN_COUNCIL = frozenset(
    {"agenda_opinion", "interest", "motion", "need", "opinion", "requirement"}
    | {"screening_appeal", "speech", "variation"}
)
_NEVER_SENT = frozenset({"answer", "argument", "comment", "impression", "question", "speech", "statement"})
"""Notifications link to these posts without quoting them."""
_NEVER_OWNERS = frozenset({"contractor", "cycle", "file", "lot", "notice", "person", "place"})


class Rows(NamedTuple):
    """Rows of one table that may repeat a record's text."""

    table_name: str
    condition: ColumnElement[bool]
    is_shared: bool = False
    """Whether they may also be about other records."""


def _match(table_name: str, column: str, values: Any) -> Rows:
    return Rows(table_name, get_table(table_name).c[column].in_(values))


def _select(column: str, rows: Rows) -> Select[Any]:
    return select(get_table(rows.table_name).c[column]).where(rows.condition).correlate(None)


def read_written(record: Record) -> dict[Cell, str]:
    """Return the stored text of a record, with all its versions."""
    cells = read_cells(record.table_name, user_text.list_written_columns(record.table_name), record.match())
    for child, column in _CHILDREN.get(record.table_name, ()):
        rows = _match(child, column, [int(record.row_key)])
        cells |= read_cells(child, user_text.list_written_columns(child), rows.condition)
    return cells


def list_files(record: Record) -> Sequence[File]:
    name = record.table_name
    row = record.load()
    ids = [value for column, value in row.items() if column.endswith("file_id") and value]
    if name == "file":
        ids.append(row["id"])
    elif name in ("comment", "question"):
        photos = _select("file_id", _match("said_photo", "said_id", [row["id"]]))
        ids += db.session.scalars(photos.filter_by(kind=name))
    elif name in _PHOTO_LINKS:
        keys = load_family(record) if name == "proposal" else [int(record.row_key)]
        ids += db.session.scalars(_select("file_id", _match(*_PHOTO_LINKS[name], list(keys))))
    return db.session.scalars(select(File).where(File.id.in_(ids)).order_by(File.id)).all() if ids else []


def load_family(record: Record) -> dict[int, str]:
    """Return the codes, by subject id, of a proposal, its continuations in other batches and its project."""
    if record.table_name not in TITLED:
        return {}
    proposal, project, imported = (get_table(name).c for name in TITLED)
    row = record.load()
    keys = ("project_id", "subject_id") if record.table_name == "imported_project" else ("id",)
    found: set[int] = {row[key] for key in keys if row[key]}
    ids: set[int] = set()
    while found - ids:
        ids |= found
        for left, right in (
            (proposal.id, proposal.carried_from_id),
            (project.id, project.proposal_id),
            (imported.subject_id, imported.project_id),
        ):
            pairs = db.session.execute(select(left, right).where(left.in_(ids) | right.in_(ids)))
            found |= {subject_id for pair in pairs for subject_id in pair if subject_id}
    subjects = db.session.execute(select(SubjectRow.id, SubjectRow.code).where(SubjectRow.id.in_(ids)))
    return {subject.id: subject.code for subject in subjects}


def list_owners(record: Record) -> Sequence[SubjectRow]:
    """Return the subjects that a record is or belongs to, such as an answer's finding and that finding's project."""
    ids: set[int] = set()
    reached = [record]
    for current in reached:
        if current.table_name in TITLED:
            ids.update(load_family(current))
            continue
        row = current.load()
        if current.table_name == "subject":
            ids.add(row["id"])
            parents = [Record(row["kind"], current.row_key)] if row["kind"] in TITLED[:2] else []
        else:
            parents = [
                Record(key.column.table.name, str(row[key.parent.name]))
                for key in get_table(current.table_name).foreign_keys
                if row.get(key.parent.name)
                and key.column.primary_key
                and len(key.column.table.primary_key) == 1
            ]
        reached.extend(
            parent for parent in parents if parent.table_name not in _NEVER_OWNERS and parent not in reached
        )
    return db.session.scalars(
        select(SubjectRow).where(SubjectRow.id.in_(ids), SubjectRow.kind != "cycle")
    ).all()


def list_codes(record: Record) -> set[str]:
    """Return the codes under which the log prints a record's title; empty if it has none."""
    if record.table_name == "partner":  # the organisation may also be a donor or a contractor
        return {db.session.get_one(SubjectRow, int(record.row_key)).code}
    family = load_family(record)
    lines = _match("imported_project", "project_id", list(family))
    if record.table_name == "imported_project":
        lines = Rows(record.table_name, record.match())
    return {*family.values(), *db.session.scalars(_select("code", lines))}


def find_titled(codes: Collection[str]) -> dict[str, Record]:
    """Return the proposals, projects and imported projects among these codes. A proposal stands for its project."""
    imported = get_table("imported_project").c
    lines = db.session.execute(select(imported.code, imported.id).where(imported.code.in_(codes)))
    subjects = select(SubjectRow).where(SubjectRow.kind.in_(TITLED[:2]), SubjectRow.code.in_(codes))
    return {line.code: Record("imported_project", str(line.id)) for line in lines} | {
        subject.code: Record(subject.kind, str(subject.id))
        for subject in db.session.scalars(subjects.order_by(SubjectRow.id.desc()))
    }


def iter_copy_rows(record: Record, place_id: int) -> Iterator[Rows]:
    """Yield the rows that may repeat a record's text."""
    family = load_family(record)
    item = get_table("agenda_item").c
    if family:
        yield from _iter_family_rows(family)
        rounds = _select("round_id", _match("round_project", "proposal_id", list(family)))
        yield from _iter_council_rows(item.subject_id.in_(list(family)) | item.subject_id.in_(rounds))
    elif record.table_name == "activity":  # its title is prefilled in the delivery record
        yield _match("delivery_line", "project_id", [record.load()["project_id"]])
    elif record.table_name == "paper":  # the library repeats who looks after the result
        yield _match("past_project", "project_id", [record.load()["project_id"]])
    elif record.table_name in _READ_IN_COUNCIL:
        row = record.load()
        sessions = select(SubjectRow.id).filter_by(kind="session", place_id=place_id)
        about = row.get("proposal_id") or row.get("project_id")
        yield from _iter_council_rows(
            item.subject_id == about
            if about
            else item.session_id.in_([row["session_id"]] if row.get("session_id") else sessions)
        )
    if record.table_name not in _NEVER_SENT:
        yield from _iter_message_rows(record, db.session.get_one(Place, place_id))


def _iter_family_rows(family: dict[int, str]) -> Iterator[Rows]:
    ids = list(family)
    codes = list(family.values())
    yield _match("proposal", "id", ids)
    yield _match("proposal_version", "proposal_id", ids)
    yield _match("merge_offer", "survivor_id", ids)
    yield _match("project", "id", ids)
    for name in ("imported_project", "past_project", "procurement", "delivery_line"):
        yield _match(name, "project_id", ids)
    yield (options := _match("round_project", "proposal_id", ids))
    yield _match("allocation", "project_id", _select("id", options))
    yield (items := _match("agenda_item", "subject_id", ids))
    yield _match("motion", "item_id", _select("id", items))
    yield _match("matter", "about_id", ids)
    yield _match("urgent_request", "matter_id", _select("id", _match("matter", "proposal_id", ids)))
    yield Rows("audit_item", or_(*(get_table("audit_item").c.code.startswith(code) for code in codes)))
    yield _match("file", "subject_id", ids)
    for name in ("letter", "mailing"):
        message = get_table(name).c
        yield Rows(name, message.subject_id.in_(ids) | message.topic.in_(codes))


def _iter_council_rows(is_related_item: ColumnElement[bool]) -> Iterator[Rows]:
    yield (items := Rows("agenda_item", is_related_item, is_shared=True))
    yield _match("motion", "item_id", _select("id", items))._replace(is_shared=True)
    for name in ("minutes", "minutes_suggestion", "paper_record", "session_live"):
        yield _match(name, "session_id", _select("session_id", items))._replace(is_shared=True)


def _iter_message_rows(record: Record, place: Place) -> Iterator[Rows]:
    """Yield the messages whose topic may quote the record, and those that were stored without a topic."""
    owners = list_owners(record)
    local = select(SubjectRow.id).filter_by(place_id=place.id)
    titled = local.with_only_columns(SubjectRow.code).where(SubjectRow.kind.in_(TITLED))
    for name in ("letter", "mailing"):
        message = get_table(name).c
        related = message.subject_id.is_(None) & message.topic.is_(None)
        related |= message.topic.startswith(f"{place.code}-") & message.topic.not_in(titled)
        if record.table_name not in TITLED:
            related |= message.topic.in_([owner.code for owner in owners])
            related |= message.subject_id.in_([owner.id for owner in owners])
        yield Rows(name, related, is_shared=True)
    for name in ("announcement", "dispatch"):
        area = get_table(name).c.place_id
        yield Rows(name, area.is_(None) | (area == place.id), is_shared=True)


def read_copies(rows: Rows, needles: Collection[str]) -> dict[Cell, str]:
    """Return the text of those rows that contain one of the needles."""
    table = get_table(rows.table_name)
    columns = user_text.list_columns(rows.table_name)
    starts = {needle[:20] for needle in needles}  # versions mostly share theirs, which keeps the query short
    found = or_(*(table.c[name].contains(start, autoescape=True) for name in columns for start in starts))
    return read_cells(rows.table_name, columns, rows.condition & found)
