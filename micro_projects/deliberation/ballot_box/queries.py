"""Read a ballot box."""

from __future__ import annotations

from sqlalchemy import bindparam, select

from micro_projects.deliberation.ballot_box.models import SLOTS, BoxPart
from micro_projects.extensions import db

_PARTS = select(BoxPart.part, BoxPart.sealed).where(BoxPart.subject_id == bindparam("box"))
_LAST_PART = _PARTS.order_by(BoxPart.part.desc()).limit(1)


def list_ballots(box_id: int) -> list[bytes]:
    """Return the encrypted ballots in their stored order, which is random."""
    parts = db.session.execute(_PARTS.order_by(BoxPart.part), {"box": box_id})
    return [ballot for _part, sealed in parts for ballot in _split(sealed)]


def count_ballots(box_id: int) -> int:
    last = db.session.connection().execute(_LAST_PART, {"box": box_id}).first()
    return last.part * SLOTS + len(_split(last.sealed)) if last else 0


def _split(sealed: bytes) -> list[bytes]:
    size = len(sealed) // SLOTS
    return [sealed[start : start + size] for start in range(0, len(sealed.rstrip(b"\0")), size)]
