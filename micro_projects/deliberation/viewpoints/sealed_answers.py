"""An open survey's answers and totals, sealed under a key that is never backed up and is destroyed at closing.

The totals are sealed too: two nights' backups would otherwise show what that day's only participant answered.
"""

from __future__ import annotations

import struct
from collections import Counter
from collections.abc import Iterable
from typing import NamedTuple

from sqlalchemy import ColumnElement, select, update

from micro_projects.community.people.server_keys import ServerKey
from micro_projects.db.transactions import write_transaction
from micro_projects.deliberation.viewpoints.models import Conversation, Participant
from micro_projects.deliberation.viewpoints.rules import MOST_STATEMENTS
from micro_projects.extensions import db

_NUMBERS = range(1, MOST_STATEMENTS + 1)
_CELLS = [(number, value) for number in _NUMBERS for value in (1, -1, 0)]
_TOTALS = struct.Struct(f">{len(_CELLS)}I")

Totals = Counter[tuple[int, int]]
"""The number of answers by (statement number, value)."""


class Sheet(NamedTuple):
    """A participant's opinion group (0 is the largest), and their answers by statement number: 1, -1 or 0 (pass)."""

    cluster: int | None
    values: dict[int, int]


def get_key(conversation_id: int) -> ServerKey:
    return ServerKey(f"surveys/{conversation_id}")


def seal_sheet(key: ServerKey, sheet: Sheet) -> bytes:
    """Seal a sheet. All are equally long, because the number of answers could find somebody after closing."""
    group = 0 if sheet.cluster is None else sheet.cluster + 1
    return key.seal(bytes([group, *(sheet.values.get(number, -2) + 2 for number in _NUMBERS)]))


def _open_sheets(conversation_id: int, *only: ColumnElement[bool]) -> dict[int, bytes]:
    key = get_key(conversation_id)
    query = select(Participant.entry_id, Participant.sealed).filter_by(conversation_id=conversation_id)
    return {
        entry: plain
        for entry, sealed in db.session.execute(query.where(*only))
        if (plain := key.open(sealed))
    }


def load_sheets(conversation_id: int, *only: ColumnElement[bool]) -> dict[int, Sheet]:
    """Return the participants' sheets by roll entry id, without those whose key is gone."""
    return {
        entry: Sheet(
            plain[0] - 1 if plain[0] else None, {n: code - 2 for n, code in enumerate(plain[1:], 1) if code}
        )
        for entry, plain in _open_sheets(conversation_id, *only).items()
    }


def load_sheet(conversation_id: int, entry_id: int) -> Sheet:
    """Return one roll entry's sheet, to be shown only to them; empty if they have not answered."""
    return load_sheets(conversation_id, Participant.entry_id == entry_id).get(entry_id, Sheet(None, {}))


def load_clusters(conversation_id: int) -> dict[int, int]:
    """Return the opinion group of each roll entry that has one."""
    return {entry: plain[0] - 1 for entry, plain in _open_sheets(conversation_id).items() if plain[0]}


def store_sheets(conversation_id: int, sheets: dict[int, Sheet]) -> None:
    key = get_key(conversation_id)
    rows = [
        {"conversation_id": conversation_id, "entry_id": entry, "sealed": seal_sheet(key, sheet)}
        for entry, sheet in sheets.items()
    ]
    if rows:
        db.session.execute(update(Participant), rows)


def count_answers(sheets: Iterable[Sheet]) -> Totals:
    return Counter(cell for sheet in sheets for cell in sheet.values.items())


def read_totals(conversation: Conversation) -> Totals:
    plain = get_key(conversation.id).open(conversation.sealed_totals)
    return +Counter(dict(zip(_CELLS, _TOTALS.unpack(plain), strict=True))) if plain else Counter()


def store_totals(conversation: Conversation, totals: Totals) -> None:
    conversation.sealed_totals = get_key(conversation.id).seal(
        _TOTALS.pack(*(totals[cell] for cell in _CELLS))
    )


def _is_sealed(conversation: Conversation) -> bool:
    totals = conversation.sealed_totals
    return totals is None or get_key(conversation.id).has_sealed(totals)


def ensure_sealed(conversation: Conversation) -> None:
    """Seal what an upgrade left unsealed. Answers whose key is gone are dropped, and can be given again."""
    if not _is_sealed(conversation):
        sheets = load_sheets(conversation.id)
        db.session.execute(update(Participant).filter_by(conversation_id=conversation.id).values(sealed=None))
        store_sheets(conversation.id, sheets)
        store_totals(conversation, count_answers(sheets.values()))
        conversation.participants = len(sheets)


def seal_open_surveys() -> None:
    for conversation in db.session.scalars(select(Conversation).filter_by(state="open")).all():
        if not _is_sealed(conversation):
            with write_transaction(db.session()):
                ensure_sealed(conversation)
