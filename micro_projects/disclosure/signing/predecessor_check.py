"""Check that a new log's first entry cites the last checkpoint this signer made of the previous log.

Otherwise anyone with database access could abandon an inconvenient log and have a fresh one signed.
"""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

from sqlalchemy import select

from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.disclosure.signing import keys
from micro_projects.disclosure.signing.queries import LogStatus
from micro_projects.extensions import db
from micro_projects.kernel.tlog import note
from micro_projects.kernel.tlog.checkpoint import Checkpoint, parse


def find_refusal_reason(head: LogStatus, folder: Path) -> str:
    """Return why `head` must not be signed; empty if it continues the saved checkpoints, if any."""
    signed_codes = [code for code in keys.list_checkpointed_logs(folder) if code != head.code]
    if not signed_codes:
        return ""
    predecessor = db.session.scalar(select(Log.code).where(Log.id < head.id).order_by(Log.id.desc()).limit(1))
    if predecessor is None:
        return f"log {head.code} has no predecessor, but this signer has signed {', '.join(signed_codes)}"
    facts = _load_opening_facts(head.id)
    if facts.get("predecessor") != predecessor:
        return f"the first entry of log {head.code} does not name its predecessor {predecessor}"
    last = _read_saved_checkpoint(folder, predecessor)
    if last and (facts.get("signed_size"), facts.get("signed_root")) != (last.size, last.root.hex()):
        return (
            f"log {head.code} cites a checkpoint of {predecessor} that differs from the one this signer saved"
        )
    return ""


def list_lost_successors(folder: Path) -> list[str]:
    """Return the successor logs that this signer has signed and the database lacks. Any of them retires its logs."""
    codes = db.session.scalars(select(Log.code).order_by(Log.id)).all()
    return [
        code
        for code in keys.list_checkpointed_logs(folder)
        if codes and code not in codes and re.fullmatch(rf"{re.escape(codes[0])}-([2-9]|[1-9][0-9]+)", code)
    ]


def _load_opening_facts(log_id: int) -> dict[str, Any]:
    """Return the facts of a log's opening `log.begun` entry, or an empty dict if it has none."""
    entry = db.session.get(LogEntry, (log_id, 0))
    part = db.session.get(ContentPart, (log_id, 0, "facts"))
    if entry is None or entry.kind != "log.begun" or part is None or part.body is None:
        return {}
    facts: dict[str, Any] = json.loads(part.body)
    return facts


def _read_saved_checkpoint(folder: Path, code: str) -> Checkpoint | None:
    try:
        return parse(note.split(keys.read_checkpoint(folder, code) or "")[0])
    except note.BadNote:
        return None
