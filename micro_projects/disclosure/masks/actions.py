"""Apply and lift masks. The calling action checks permission, writes the audit entry and publishes the ground."""

from __future__ import annotations

import json
from collections.abc import Collection, Sequence
from datetime import datetime

from sqlalchemy import delete, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files import actions as file_actions
from micro_projects.community.files.models import File
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.masks import copies, queries, rules
from micro_projects.disclosure.masks.cells import Cell, Record
from micro_projects.disclosure.masks.models import Mask, MaskedText
from micro_projects.extensions import Base, db

_TITLE_KEYS = ("title", "name", "about_title", "text_zh")
_NEVER_FILLED = ("proposal", "proposal_version", "merge_offer", "file")
"""A placeholder in these is hashed, or stands for something else."""


def hide(cause: str, row: Base, place_id: int, now: datetime, *, held: bool = False) -> None:
    """Mask a row's text in all its versions and copies, and seal its photos.

    `held` is for a post that awaits review. Calling it again covers later edits, or turns held into hidden.
    """
    db.session.flush()
    record = Record.of(row)
    mask = db.session.scalar(select(Mask).filter_by(cause=cause, **record._asdict()))
    if mask is None:
        mask = Mask(cause=cause, **record._asdict(), place_id=place_id)
        db.session.add(mask)
    else:
        _restore_text(mask)
    mask.placeholder = rules.HELD if held else rules.HIDDEN
    mask.at = now
    _apply_mask(mask)


def redact(cause: str, record: Record, phrases: Collection[str], place_id: int, now: datetime) -> None:
    """Mask only these texts of a record, in all its versions and copies."""
    mask = Mask(cause=cause, **record._asdict(), place_id=place_id, at=now, placeholder=rules.REDACTED)
    mask.phrases = json.dumps(sorted(phrases), ensure_ascii=False)
    db.session.add(mask)
    _apply_mask(mask)


def reapply(record: Record) -> None:
    """Extend the masks of a record, and of its proposal or project, to what was stored since."""
    db.session.flush()
    keys = [str(subject_id) for subject_id in copies.load_family(record)]
    is_own = (Mask.table_name == record.table_name) & (Mask.row_key == record.row_key)
    is_related = Mask.table_name.in_(("proposal", "project")) & Mask.row_key.in_(keys)
    query = select(Mask).where(is_own | is_related)
    for mask in db.session.scalars(query.order_by(Mask.id)).all():
        _apply_mask(mask)


def supersede(cause: str) -> None:
    """Narrow a mask to the texts that its record's newest version has dropped. Its files stay sealed."""
    db.session.flush()
    for mask in queries.list_masks(cause):
        record = queries.get_record(mask)
        current = queries.read_current(record).values()
        dropped = {
            text
            for _column, text in queries.list_covered_fields(mask)
            if not any(rules.contains_copy(kept, text) for kept in current)
        }
        _restore_text(mask)
        mask.phrases = json.dumps(sorted(dropped), ensure_ascii=False)
        _apply_mask(mask)
        reapply(record)


def lift(*causes: str) -> None:
    """Put back whatever is masked for these causes and for no other."""
    changed: dict[Record, datetime] = {}
    for mask in [mask for cause in causes for mask in queries.list_masks(cause)]:
        record = queries.get_record(mask)
        tokens = set(mask.files.split())
        at = mask.at
        _restore_text(mask)
        db.session.delete(mask)
        tokens -= queries.load_masked_tokens() | queries.load_redacted_tokens()
        for file in db.session.scalars(select(File).where(File.token.in_(tokens))):
            file_actions.unseal(file)
        changed[record] = at
    for record, at in changed.items():
        reapply(record)
        _announce_change(record, at)


def _apply_mask(mask: Mask) -> None:
    db.session.flush()
    record = queries.get_record(mask)
    fields = queries.list_covered_fields(mask)
    if mask.phrases is None:
        files = copies.list_files(record)
        mask.files = " ".join(sorted({*mask.files.split(), *(file.token for file in files)}))
        for file in files:
            file_actions.seal(file)
        db.session.flush()
    phrases = {text for _column, text in fields}
    for cell, shown in copies.read_written(record).items():
        _mask_cell(mask, cell, shown, phrases)
    # A location such as "the community centre" is in shared documents for reasons of their own.
    quoted = {text for column, text in fields if column == "title" or record.table_name not in copies.TITLED}
    for rows in copies.iter_copy_rows(record, mask.place_id):
        sought = quoted if rows.is_shared else phrases
        if sought and not (rows.is_shared and mask.placeholder == rules.HELD):
            needles = {spelling for phrase in sought for spelling in rules.list_spellings(phrase)}
            for cell, shown in copies.read_copies(rows, {*needles, *rules.PLACEHOLDERS}).items():
                _mask_cell(mask, cell, shown, sought)
    _announce_change(record, mask.at)


def _mask_cell(mask: Mask, cell: Cell, shown: str, phrases: Collection[str]) -> None:
    layers = queries.list_layers(cell, shown)
    original = layers[0].original if layers else shown
    found = sorted(phrase for phrase in phrases if _replace(cell, original, [phrase], mask) != original)
    if found and all(layer.mask_id != mask.id for layer in layers):
        if not layers:  # any that exist are from before the row was rewritten
            db.session.execute(delete(MaskedText).filter_by(**cell._asdict()))
        layer = _add_layer(mask, cell, original, found, shown)
        _show_layers(cell, [*layers, layer], layer)


def _add_layer(mask: Mask, cell: Cell, original: str, phrases: list[str], shown: str) -> MaskedText:
    encoded = json.dumps(phrases, ensure_ascii=False)
    layer = MaskedText(mask_id=mask.id, **cell._asdict(), original=original, phrases=encoded, shown=shown)
    db.session.add(layer)
    return layer


def _replace(cell: Cell, value: str, phrases: Collection[str], mask: Mask) -> str:
    return cell.rewrite(value, lambda _key, text: rules.replace_phrases(text, phrases, mask.placeholder))


def _show_layers(cell: Cell, layers: Sequence[MaskedText], changed: MaskedText) -> None:
    """Write the cell's original with these layers applied. `changed` is the layer being added or removed."""
    shown = changed.original
    masks = {
        phrase: db.session.get_one(Mask, layer.mask_id)
        for layer in layers
        for phrase in json.loads(layer.phrases)
    }
    for phrase in sorted(masks, key=len, reverse=True):  # one mask's phrase may contain another's
        shown = _replace(cell, shown, [phrase], masks[phrase])
    changed.next_shown = shown
    changed.is_changing = True
    db.session.flush()
    cell.write(shown)
    for layer in (*layers, changed):
        layer.shown = shown
    changed.next_shown = None
    changed.is_changing = False
    db.session.flush()


def _restore_text(mask: Mask) -> None:
    for layer in db.session.scalars(select(MaskedText).filter_by(mask_id=mask.id)).all():
        cell = Cell(layer.table_name, layer.row_key, layer.column_name)
        if cell.record.load().get(cell.column_name) == layer.shown:
            others = [other for other in queries.list_layers(cell, layer.shown) if other is not layer]
            _show_layers(cell, others, layer)
        db.session.delete(layer)
    if mask.table_name in copies.TITLED:
        _fill_later_copies(mask)
    db.session.flush()


def _fill_later_copies(mask: Mask) -> None:
    """Give the text to copies that were made while it was masked, such as a new project's title."""
    current = queries.read_current(queries.get_record(mask))

    def fill(key: str, text: str) -> str:
        original = current.get("title" if key in _TITLE_KEYS else key)
        return text.replace(mask.placeholder, original, 1) if original else text

    for rows in copies.iter_copy_rows(queries.get_record(mask), mask.place_id):
        if rows.is_shared or rows.table_name in _NEVER_FILLED:
            continue
        for cell, shown in copies.read_copies(rows, [mask.placeholder]).items():
            if (filled := cell.rewrite(shown, fill)) != shown and not queries.list_layers(cell, shown):
                db.session.execute(delete(MaskedText).filter_by(**cell._asdict()))
                layer = _add_layer(mask, cell, filled, [], shown)
                _show_layers(cell, [], layer)
                db.session.delete(layer)


def _announce_change(record: Record, at: datetime) -> None:
    """Reload the rows that this session holds, and have the search indexes follow."""
    db.session.flush()
    db.session.expire_all()
    for subject_id in copies.load_family(record):
        disclosure_hookspecs.mask_changed.emit(
            db.session.get_one(SubjectRow, subject_id).kind, subject_id, at
        )
