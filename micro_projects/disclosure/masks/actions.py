"""Apply and lift masks. The calling action checks permission, writes the audit entry and publishes the ground."""

from __future__ import annotations

import json
from collections.abc import Collection
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.files import actions as file_actions
from micro_projects.community.files.models import File
from micro_projects.community.files.rules import WITHHELD_ALT
from micro_projects.db import user_text
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.masks import (
    copies,
    corrected_texts,
    log_entries,
    queries,
    rules,
    shown_parts,
    signed_parts,
)
from micro_projects.disclosure.masks.cells import Record, read_cells
from micro_projects.disclosure.masks.layers import Layers, load_layers
from micro_projects.disclosure.masks.models import Mask
from micro_projects.disclosure.masks.sources import Sources
from micro_projects.extensions import Base, db

_TITLE_KEYS = ("title", "name", "about_title", "text_zh", "alt", "sealed_alt")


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
    _apply_and_disclose(mask, now)


def upgrade_mask(mask: Mask, now: datetime) -> None:
    """Apply an earlier release's mask again, which extends it to the copies that that release overlooked."""
    _restore_text(mask)
    _apply_and_disclose(mask, now)


def _apply_and_disclose(mask: Mask, now: datetime) -> None:
    before = shown_parts.list_entry_keys(mask.cause)
    _apply_mask(mask)
    if added := shown_parts.list_entry_keys(mask.cause) - before:
        log_entries.disclose_mask(mask, added, now)


def redact(cause: str, record: Record, phrases: Collection[str], place_id: int, now: datetime) -> Mask:
    """Mask only these texts of a record, in all its versions and copies."""
    mask = Mask(cause=cause, **record._asdict(), place_id=place_id, at=now, placeholder=rules.REDACTED)
    mask.phrases = json.dumps(sorted(phrases), ensure_ascii=False)
    db.session.add(mask)
    _apply_mask(mask)
    return mask


def redact_numbers(
    cause: str, record: Record, passages: Collection[str], place_id: int, now: datetime
) -> None:
    """Like `redact`, and also in the record's columns that its hiding would leave."""
    mask = redact(cause, record, passages, place_id, now)
    values = read_cells(record.table_name, user_text.list_columns(record.table_name), record.match())
    Layers(values, Sources()).add(mask, dict.fromkeys(values, passages))
    _announce_change(record, now)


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
        _narrow_mask(mask, dropped)


def narrow(cause: str, passages: Collection[str]) -> None:
    """Narrow a mask to these passages of its record. Its files stay sealed."""
    db.session.flush()
    for mask in queries.list_masks(cause):
        _narrow_mask(mask, passages)


def _narrow_mask(mask: Mask, phrases: Collection[str]) -> None:
    _restore_text(mask)
    mask.phrases = json.dumps(sorted(phrases), ensure_ascii=False)
    reapply(queries.get_record(mask))


def lift(*causes: str) -> None:
    """Put back whatever is masked for these causes and for no other."""
    changed: dict[Record, datetime] = {}
    for mask in [mask for cause in causes for mask in queries.list_masks(cause)]:
        record = queries.get_record(mask)
        tokens = set(mask.files.split())
        at = mask.at
        _restore_text(mask)
        shown_parts.link_passages(mask, {}, Sources())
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
    sources = Sources()
    fields = corrected_texts.list_wordings(mask, sources)
    if mask.phrases is None:
        files = copies.list_files(record)
        mask.files = " ".join(sorted({*mask.files.split(), *(file.token for file in files)}))
        for file in files:
            file_actions.seal(file)
        db.session.flush()
    phrases = {text for _column, text in fields}
    values = copies.read_written(record)
    sought = dict.fromkeys(values, phrases)
    # A location such as "the community centre" is in shared documents for reasons of their own.
    quoted = {text for column, text in fields if column == "title" or not record.is_titled}
    for rows in copies.list_copy_rows(record, mask.place_id):
        wanted = quoted if rows.is_shared else phrases
        if wanted and not (rows.is_shared and mask.placeholder == rules.HELD):
            needles = {
                spelling
                for phrase in wanted
                for spelling in rules.list_spellings(rules.strip_final_stop(phrase))
            }
            found = copies.read_copies(rows, {*needles, *rules.PLACEHOLDERS})
            values |= found
            sought = dict.fromkeys(found, wanted) | sought
    Layers(values, sources).add(mask, sought)
    mask.is_linked = True
    db.session.flush()
    db.session.expire_all()  # minutes are composed from their rows
    if mask.placeholder != rules.HELD:  # a held text was never published
        shown_parts.link_passages(mask, signed_parts.find_passages(mask, sources), sources)
    _announce_change(record, mask.at)


def _restore_text(mask: Mask) -> None:
    load_layers(mask).remove(mask)
    if queries.get_record(mask).is_titled:
        _fill_later_copies(mask)
    db.session.flush()
    db.session.expire_all()


def _fill_later_copies(mask: Mask) -> None:
    """Give the text to copies that were made while it was masked, such as a new project's title."""
    current = queries.read_current(queries.get_record(mask))

    def fill(key: str, text: str) -> str:
        if (key, text) == ("alt", WITHHELD_ALT):  # stands for the sealed photo, not for a title
            return text
        original = current.get("title" if key in _TITLE_KEYS else key)
        return text.replace(mask.placeholder, original, 1) if original else text

    for rows in copies.list_copy_rows(queries.get_record(mask), mask.place_id):
        if rows.is_shared or not rows.is_refilled:
            continue
        values = copies.read_copies(rows, [mask.placeholder])
        Layers(values, Sources()).fill(
            mask, {cell: cell.rewrite(shown, fill) for cell, shown in values.items()}
        )


def _announce_change(record: Record, at: datetime) -> None:
    """Reload the rows that this session holds, and have the search indexes follow."""
    db.session.flush()
    db.session.expire_all()
    if record.is_titled or record.table_name == "variation":  # its text is in the summary of its notice
        for owner in copies.list_owners(record):
            disclosure_hookspecs.mask_changed.emit(owner.kind, owner.id, at)
