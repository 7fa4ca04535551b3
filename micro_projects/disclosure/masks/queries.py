"""Read what masks keep aside. Callers decide who may see it."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

from sqlalchemy import ColumnElement, ScalarSelect, String, cast, exists, func, select

from micro_projects.community.files.models import File
from micro_projects.db import user_text
from micro_projects.disclosure.masks import copies, rules
from micro_projects.disclosure.masks.cells import Cell, Record
from micro_projects.disclosure.masks.models import Mask, MaskedText
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.disclosure.redactions.rules import IN_FORCE
from micro_projects.extensions import Base, db


def list_masks(cause: str) -> Sequence[Mask]:
    return db.session.scalars(select(Mask).filter_by(cause=cause).order_by(Mask.id)).all()


def get_record(mask: Mask) -> Record:
    return Record(mask.table_name, mask.row_key)


def list_layers(cell: Cell, shown: str) -> list[MaskedText]:
    """Return what each mask keeps of a cell that now reads `shown`. Only a placeholder costs a query."""
    if not rules.has_placeholder(shown):
        return []
    query = select(MaskedText).filter_by(**cell._asdict(), shown=shown)
    return list(db.session.scalars(query.order_by(MaskedText.id)))


def _unmask(cell: Cell, shown: str) -> str:
    return next((layer.original for layer in list_layers(cell, shown)), shown)


def read_original(row: Base, column: str) -> str:
    """Return a column's value as it was written, whether or not it is masked."""
    shown: str = getattr(row, column) or ""
    return _unmask(Cell(*Record.of(row), column), shown) if rules.has_placeholder(shown) else shown


def read_unhidden(row: Base, column: str) -> str:
    """Return a text column's value as it was written, except for what is redacted."""
    shown: str = getattr(row, column) or ""
    layers = list_layers(Cell(*Record.of(row), column), shown)
    redacted = {
        phrase
        for layer in layers
        if db.session.get_one(Mask, layer.mask_id).placeholder == rules.REDACTED
        for phrase in json.loads(layer.phrases)
    }
    return rules.replace_phrases(layers[0].original, redacted, rules.REDACTED) if layers else shown


def may_be_erased(text: str, place_id: int) -> bool:
    """Return whether a text may have lost a redacted passage for good, and so no longer match its hash."""
    erased = exists().where(
        Mask.place_id == place_id, Mask.placeholder == rules.REDACTED, Mask.phrases == "[]"
    )
    return rules.has_placeholder(text) and bool(db.session.scalar(select(erased)))


def select_original(column: Any, row_key: Any) -> ColumnElement[str]:
    """Return `read_original` as SQL, for a model's column that is never rewritten."""
    kept = select(MaskedText.original).filter_by(
        table_name=column.table.name, row_key=row_key, column_name=column.key
    )
    return func.coalesce(kept.limit(1).correlate_except(MaskedText).scalar_subquery(), column)


def list_fields(record: Record) -> list[tuple[str, str]]:
    """Return (column, text as written) for a record and its versions, newest first."""
    fields = []
    for cell, shown in copies.read_written(record).items():
        text = _unmask(cell, shown)
        if user_text.holds_json(cell.table_name, cell.column_name):
            text = json.loads(text).get("text", "")
        if text and text not in rules.PLACEHOLDERS:
            fields.append((cell.column_name, text))
    return list(dict.fromkeys(fields))


def read_current(record: Record) -> dict[str, str]:
    """Return, by column and as written, the text of a record and its newest version."""
    newest_rows: dict[str, str] = {}
    texts: dict[str, str] = {}
    for cell, shown in copies.read_written(record).items():
        if newest_rows.setdefault(cell.table_name, cell.row_key) == cell.row_key:
            texts.setdefault(cell.column_name, _unmask(cell, shown))
    return texts


def list_covered_fields(mask: Mask) -> list[tuple[str, str]]:
    """Return the (column, text) pairs that a mask covers."""
    fields = list_fields(get_record(mask))
    if mask.phrases is None:
        return fields
    phrases = set(json.loads(mask.phrases))
    passages = sorted(phrases - {text for _column, text in fields})
    return [pair for pair in fields if pair[1] in phrases] + [
        (column, passage) for column, text in fields for passage in passages if passage in text
    ]


def _join_texts(fields: Sequence[tuple[str, str]], files: Sequence[File]) -> list[str]:
    captions = [file.sealed_alt or file.alt for file in files]
    return list(dict.fromkeys([*(text for _column, text in fields), *captions]))


def list_originals(cause: str) -> list[str]:
    """Return the texts and captions that are hidden for a cause, newest first."""
    return _join_texts(
        [pair for mask in list_masks(cause) for pair in list_covered_fields(mask)], list_files(cause)
    )


def list_files(cause: str) -> Sequence[File]:
    """Return the files that are hidden for a cause, except those that are also redacted."""
    tokens = {token for mask in list_masks(cause) for token in mask.files.split()} - load_redacted_tokens()
    return db.session.scalars(select(File).where(File.token.in_(tokens)).order_by(File.id)).all()


def load_masked_tokens() -> set[str]:
    return set(" ".join(db.session.scalars(select(Mask.files).where(Mask.files != ""))).split())


def load_redacted_tokens() -> set[str]:
    return set(
        " ".join(db.session.scalars(select(Redaction.files).where(Redaction.state.in_(IN_FORCE)))).split()
    )


def mask_title(row: Any, text: str) -> str:
    """Return a sentence from the log without the title of this proposal or project, if that is masked."""
    if row.title not in rules.PLACEHOLDERS:
        return text
    return rules.replace_phrases(text, [read_original(row, "title")], row.title)


def is_title_masked_since(project_id: Any, at: Any) -> ColumnElement[bool]:
    """Return the SQL condition that a project's title is masked, but was not yet at `at`."""
    return (
        exists()
        .where(MaskedText.table_name == "project", MaskedText.row_key == cast(project_id, String))
        .where(MaskedText.column_name == "title", Mask.id == MaskedText.mask_id, Mask.at >= at)
        .correlate_except(Mask, MaskedText)
    )


def select_cache_stamp() -> list[ScalarSelect[Any]]:
    """Return subqueries whose values change when text is hidden, redacted or restored. Caches of text compare them."""
    return [
        select(func.count(Mask.id)).scalar_subquery(),
        select(func.max(Mask.at)).scalar_subquery(),
        select(func.count(Redaction.id)).where(Redaction.state.in_(IN_FORCE)).scalar_subquery(),
        select(func.max(Redaction.confirmed_at)).scalar_subquery(),
    ]
