"""Move text out of its rows and back. Each mask on a cell is a layer, which keeps the original."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from functools import cache

from sqlalchemy import select

from micro_projects.db import bulk, user_text
from micro_projects.disclosure.masks import queries
from micro_projects.disclosure.masks.cells import Cell, write_cells
from micro_projects.disclosure.masks.models import Mask, MaskedText
from micro_projects.disclosure.masks.quotations import Quotation
from micro_projects.disclosure.masks.sources import Sources
from micro_projects.extensions import db

_KEYS_PER_QUERY = 500


class Layers:
    """The layers of cells, given with their present values. Each method changes them all in a few statements."""

    def __init__(self, values: Mapping[Cell, str], sources: Sources) -> None:
        """Load the layers, and drop those from before their row was rewritten."""
        self._values = values
        self._sources = sources
        self._mask_value = cache(self._mask_uncached)  # a notification has a row for each recipient
        self._layers: dict[Cell, list[MaskedText]] = defaultdict(list)
        keys = sorted({cell.row_key for cell in values})
        query = (
            select(MaskedText)
            .where(MaskedText.table_name.in_({cell.table_name for cell in values}))
            .order_by(MaskedText.id)
        )
        for start in range(0, len(keys), _KEYS_PER_QUERY):
            for layer in db.session.scalars(
                query.where(MaskedText.row_key.in_(keys[start : start + _KEYS_PER_QUERY]))
            ).all():
                cell = get_cell(layer)
                if values.get(cell) == layer.shown:
                    self._layers[cell].append(layer)
                elif cell in values:
                    db.session.delete(layer)
        db.session.flush()

    def add(self, mask: Mask, sought: Mapping[Cell, Collection[str]]) -> None:
        """Mask the phrases that each cell quotes."""
        added = []
        for cell, phrases in sought.items():
            layers = self._layers[cell]
            original = layers[0].original if layers else self._values[cell]
            is_json = user_text.holds_json(cell.table_name, cell.column_name)
            found = sorted(
                phrase
                for phrase in phrases
                if self._mask_value(original, is_json, mask.id, phrase) != original
            )
            if found and all(layer.mask_id != mask.id for layer in layers):
                layers.append(self._build_layer(mask, cell, original, found))
                added.append(layers[-1])
        self._write(added)

    def remove(self, mask: Mask) -> None:
        """Put back what only this mask covers."""
        removed = [layer for layers in self._layers.values() for layer in layers if layer.mask_id == mask.id]
        for layer in removed:
            self._layers[get_cell(layer)].remove(layer)
        self._write_and_delete(removed)

    def erase(self, mask: Mask) -> None:
        """Take what this mask covers out of every layer's original, so that nothing can bring it back."""
        spent = []
        for cell, layers in self._layers.items():
            erased = {
                phrase for layer in layers if layer.mask_id == mask.id for phrase in json.loads(layer.phrases)
            }
            if not erased:
                continue
            original = layers[0].original
            for phrase in sorted(erased, key=len, reverse=True):
                original = self._mask_value(
                    original, user_text.holds_json(cell.table_name, cell.column_name), mask.id, phrase
                )
            rests = [sorted(set(json.loads(layer.phrases)) - erased) for layer in layers]
            for layer, rest in zip(layers, rests, strict=True):
                layer.original = original if any(rests) else layer.shown
                layer.phrases = json.dumps(rest, ensure_ascii=False)
                spent += [] if rest else [layer]
        db.session.flush()
        for layer in spent:
            db.session.delete(layer)
        db.session.flush()

    def fill(self, mask: Mask, filled: Mapping[Cell, str]) -> None:
        """Write text into cells that were created with a placeholder, and so have no original."""
        self._write_and_delete(
            [
                self._build_layer(mask, cell, text, [])
                for cell, text in filled.items()
                if text != self._values[cell] and not self._layers[cell]
            ]
        )

    def _build_layer(self, mask: Mask, cell: Cell, original: str, phrases: list[str]) -> MaskedText:
        encoded = json.dumps(phrases, ensure_ascii=False)
        return MaskedText(
            mask_id=mask.id, **cell._asdict(), original=original, phrases=encoded, shown=self._values[cell]
        )

    def _mask_uncached(self, value: str, is_json: bool, mask_id: int, phrase: str) -> str:
        mask = db.session.get_one(Mask, mask_id)
        if value == phrase:
            return mask.placeholder
        quotation = Quotation(
            self._sources[queries.get_record(mask), mask.place_id], phrase, mask.placeholder
        )
        return quotation.mask_json(value) if is_json else quotation.mask_text(value)

    def _apply_layers(self, cell: Cell, value: str) -> str:
        is_json = user_text.holds_json(cell.table_name, cell.column_name)
        quoted = [
            (phrase, layer.mask_id)
            for layer in reversed(self._layers[cell])
            for phrase in json.loads(layer.phrases)
        ]
        for phrase, mask_id in sorted(
            quoted, key=lambda pair: -len(pair[0])
        ):  # one phrase may contain another
            value = self._mask_value(value, is_json, mask_id, phrase)
        return value

    def _write(self, changed: Sequence[MaskedText]) -> None:
        """Announce each new value to the triggers, on the layer that is being added or removed, and write it."""
        if not changed:
            return
        values = {get_cell(layer): self._apply_layers(get_cell(layer), layer.original) for layer in changed}
        for layer in changed:
            layer.next_shown = values[get_cell(layer)]
            layer.is_changing = True
        new = [layer for layer in changed if layer not in db.session]
        for layer, layer_id in zip(new, bulk.reserve_ids(MaskedText, len(new)), strict=True):
            layer.id = layer_id  # lets SQLite take them in one statement
        db.session.add_all(new)
        db.session.flush()
        write_cells(values)
        for layer in changed:
            cell = get_cell(layer)
            for sibling in (layer, *self._layers[cell]):
                sibling.shown = values[cell]
            layer.next_shown = None
            layer.is_changing = False
        db.session.flush()

    def _write_and_delete(self, layers: Sequence[MaskedText]) -> None:
        self._write(layers)
        for layer in layers:
            db.session.delete(layer)
        db.session.flush()


def load_layers(mask: Mask) -> Layers:
    cells = map(get_cell, db.session.scalars(select(MaskedText).filter_by(mask_id=mask.id)).all())
    return Layers({cell: cell.record.load().get(cell.column_name) or "" for cell in cells}, Sources())


def get_cell(layer: MaskedText) -> Cell:
    return Cell(layer.table_name, layer.row_key, layer.column_name)
