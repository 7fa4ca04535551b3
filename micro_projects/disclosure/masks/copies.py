"""Which rows hold a record's text, its photos and its copies, as their models declare it (`db.text_copies`).

Where several records share a row, `quotations` tells them apart.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Table, or_, select

from micro_projects.community.audit_trail.models import IsSubject, SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.db import text_copies, user_text
from micro_projects.db.text_copies import Original, Titled, get_column, get_model, get_target
from micro_projects.disclosure.log.models import Notice, RandomDraw
from micro_projects.disclosure.masks.cells import Cell, Record, get_table, read_cells
from micro_projects.extensions import db

_NEVER_OWNERS = frozenset(model.__tablename__ for model in (Cycle, File, Notice, Person, Place, RandomDraw))


class Rows(NamedTuple):
    """Rows of one table that may repeat a record's text."""

    table_name: str
    condition: ColumnElement[bool]
    is_shared: bool = False
    """Whether they may also be about other records."""
    is_refilled: bool = True


def _iter_parts(table_name: str, keys: Collection[Any]) -> Iterator[Rows]:
    """Yield the rows that are part of these records. Versions come first: their key includes the record's."""
    for part in sorted(text_copies.PARTS, key=lambda part: not get_column(part.key).primary_key):
        if get_target(part.key, part.owner).table.name == table_name:
            yield Rows(get_column(part.key).table.name, part.key.in_([int(key) for key in keys]) & part.where)


def read_written(record: Record) -> dict[Cell, str]:
    """Return the stored text of a record, with all its versions."""
    cells = read_cells(record.table_name, user_text.list_written_columns(record.table_name), record.match())
    for rows in _iter_parts(record.table_name, [record.row_key]):
        if columns := user_text.list_written_columns(rows.table_name):
            cells |= read_cells(rows.table_name, columns, rows.condition)
    return cells


def list_files(record: Record) -> Sequence[File]:
    row = record.load()
    ids = [value for column, value in row.items() if column.endswith("file_id") and value]
    if record.table_name == File.__tablename__:
        ids.append(row["id"])
    for rows in _iter_parts(record.table_name, load_family(record) or [record.row_key]):
        if (file_id := get_table(rows.table_name).c.get("file_id")) is not None:
            ids += db.session.scalars(select(file_id).where(rows.condition))
    return db.session.scalars(select(File).where(File.id.in_(ids)).order_by(File.id)).all() if ids else []


def load_family(record: Record) -> dict[int, str]:
    """Return the codes, by subject id, of a proposal, its continuations in other batches and its project."""
    if not record.is_titled:
        return {}
    row = record.load()
    found: set[int] = {row[key.key] for key in get_model(record.table_name).get_family_keys()} - {None}
    ids: set[int] = set()
    while found - ids:
        ids |= found
        for left, right in (model.get_family_keys() for model in Titled.__subclasses__()):
            pairs = db.session.execute(select(left, right).where(left.in_(ids) | right.in_(ids)))
            found |= {subject_id for pair in pairs for subject_id in pair if subject_id}
    subjects = db.session.execute(select(SubjectRow.id, SubjectRow.code).where(SubjectRow.id.in_(ids)))
    return {subject.id: subject.code for subject in subjects}


def _list_titled_kinds() -> list[str]:
    """Return the titled tables whose rows are subjects. Each is named like its kind."""
    return [name for name in text_copies.list_titled_tables() if issubclass(get_model(name), IsSubject)]


def list_ledgers() -> list[Table]:
    """Return the other titled tables, whose lines have codes of their own."""
    return [get_table(name) for name in text_copies.list_titled_tables() if name not in _list_titled_kinds()]


def list_owners(record: Record) -> Sequence[SubjectRow]:
    """Return the subjects that a record is or belongs to, such as an answer's finding and that finding's project."""
    ids: set[int] = set()
    reached = [record]
    for current in reached:
        if current.is_titled:
            ids.update(load_family(current))
            continue
        row = current.load()
        if current.table_name == SubjectRow.__tablename__:
            ids.add(row["id"])
            parents = [Record(row["kind"], current.row_key)] if row["kind"] in _list_titled_kinds() else []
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
        select(SubjectRow).where(SubjectRow.id.in_(ids), SubjectRow.kind != Cycle.KIND)
    ).all()


def list_codes(record: Record) -> set[str]:
    """Return the codes under which the log prints a titled record."""
    family = load_family(record)
    codes = set(family.values())
    for table in list_ledgers():
        _own_subject, continued_by = get_model(table.name).get_family_keys()
        lines = record.match() if table.name == record.table_name else continued_by.in_(family)
        codes.update(db.session.scalars(select(table.c.code).where(lines)))
    return codes


def find_titled(codes: Collection[str]) -> dict[str, Record]:
    """Return the proposals, projects and imported projects among these codes. A proposal stands for its project."""
    subjects = select(SubjectRow).where(SubjectRow.kind.in_(_list_titled_kinds()), SubjectRow.code.in_(codes))
    return {
        line.code: Record(table.name, str(line.id))
        for table in list_ledgers()
        for line in db.session.execute(select(table.c.code, table.c.id).where(table.c.code.in_(codes)))
    } | {
        subject.code: Record(subject.kind, str(subject.id))
        for subject in db.session.scalars(subjects.order_by(SubjectRow.id.desc()))
    }


def list_copy_rows(record: Record, place_id: int) -> list[Rows]:
    """Return the rows that may repeat a record's text, with the shared ones last."""
    family = load_family(record)
    own = Rows(record.table_name, record.match())
    if family:
        own = Rows(SubjectRow.__tablename__, SubjectRow.id.in_(family))
    reached = [own, *_iter_matched(record, family, place_id)]
    for rows in reached:
        reached.extend(_iter_joined(rows))
    conditions = defaultdict(list)
    for rows in reached[1:]:
        conditions[rows.is_shared, rows.table_name, rows.is_refilled].append(rows.condition)
    return [
        Rows(table_name, or_(*ways), is_shared, is_refilled)
        for (is_shared, table_name, is_refilled), ways in sorted(conditions.items())
    ]


def _iter_matched(record: Record, family: dict[int, str], place_id: int) -> Iterator[Rows]:
    model = get_model(record.table_name)
    declared = [
        copy
        for copy in text_copies.MATCHED_COPIES
        if issubclass(model, copy.of) and not issubclass(model, copy.unless)
        if family or copy.of is not Titled  # a ledger's line may have no subject
    ]
    if declared:
        owners = family or {owner.id: owner.code for owner in list_owners(record)}
        place = db.session.get_one(Place, place_id)
        original = Original(record.is_titled, record.load(), family, owners, place.id, place.code)
        for copy in declared:
            yield Rows(get_column(copy.columns[0]).table.name, copy.where(original), copy.is_shared)


def _iter_joined(sources: Rows) -> Iterator[Rows]:
    for copy in text_copies.JOINED_COPIES:
        source = get_target(copy.key, copy.source)
        if source.table.name == sources.table_name:
            condition = copy.key.in_(select(source).where(sources.condition).correlate(None))
            is_shared = copy.is_shared or sources.is_shared
            yield Rows(get_column(copy.key).table.name, condition, is_shared, copy.is_refilled)


def read_copies(rows: Rows, needles: Collection[str]) -> dict[Cell, str]:
    """Return the text of those rows that contain one of the needles."""
    table = get_table(rows.table_name)
    columns = user_text.list_columns(rows.table_name)
    starts = {needle[:20] for needle in needles}  # versions mostly share theirs, which keeps the query short
    found = or_(*(table.c[name].contains(start, autoescape=True) for name in columns for start in starts))
    return read_cells(rows.table_name, columns, rows.condition & found)
