"""A record of redactions outside the database, so that restoring an old backup does not undo them.

`HOME/withheld.jsonl` is append-only and synced to disk, with one line per redaction and state. It holds codes and
the names of parts and files, but no content. After a restore, missing redactions and upheld appeals are reapplied
from it.
"""

from __future__ import annotations

import json
import os
from datetime import datetime
from pathlib import Path
from typing import Any

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people.models import Person
from micro_projects.disclosure.log.models import Log, LogEntry
from micro_projects.disclosure.masks.log_entries import publish_replacements
from micro_projects.disclosure.redactions import actions, queries, rules
from micro_projects.disclosure.redactions.models import Redaction, RedactionPart
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import permit
from micro_projects.web.transactions import begin_write

FILE = "withheld.jsonl"
Line = dict[str, Any]


def lines(home: Path) -> list[Line]:
    """Return the records in `withheld.jsonl`, oldest first, skipping any line truncated by a crash."""
    path = home / FILE
    if not path.is_file():
        return []
    records = []
    for line in path.read_bytes().splitlines():
        try:
            records.append(json.loads(line))
        except ValueError:
            continue
    return records


def unlisted(home: Path) -> list[Redaction]:
    """Find states missing from `withheld.jsonl` by code and request time, as a restore reuses codes."""
    recorded = _load_recorded_keys(home)
    query = select(Redaction).where(Redaction.state.in_(rules.SHOWN_STATES)).order_by(Redaction.id)
    return [
        row for row in db.session.scalars(query) if (row.code, row.requested_at, row.state) not in recorded
    ]


def append_state(home: Path, row: Redaction) -> None:
    """Append a redaction's current state to `withheld.jsonl` and sync the file to disk."""
    log = db.session.get_one(Log, row.log_id)
    names = db.session.scalars(select(RedactionPart.name).where(RedactionPart.redaction_id == row.id))
    line = {
        "code": row.code,
        "state": row.state,
        "log": log.code,
        "index": row.index,
        "issued_at": db.session.get_one(LogEntry, (row.log_id, row.index)).issued_at.isoformat(),
        "parts": sorted(names),
        **{name: getattr(row, name) for name in _PLAIN_FIELDS},
        **{name: at.isoformat() if (at := getattr(row, name)) else None for name in _TIME_FIELDS},
    }
    home.mkdir(parents=True, exist_ok=True)
    with (home / FILE).open("a+b") as file:
        file.seek(max(file.tell() - 1, 0))
        separator = b"" if file.read(1) in (b"", b"\n") else b"\n"
        file.write(separator + json.dumps(line, ensure_ascii=False, sort_keys=True).encode() + b"\n")
        file.flush()
        os.fsync(file.fileno())


_PLAIN_FIELDS = ("ground", "reference", "office", "confirmed_office", "requested_by", "confirmed_by", "files")
_TIME_FIELDS = ("requested_at", "confirmed_at", "appeal_until", "due_at", "state_since")


def list_lost_in_restore(home: Path) -> list[Line]:
    """Return the redactions and reversals in `withheld.jsonl` that a restored database lacks."""
    if not (records := lines(home)):
        return []
    query = select(Redaction.code, Redaction.state).where(Redaction.state.in_(rules.SHOWN_STATES))
    database_states = {row.code: row.state for row in db.session.execute(query)}
    newest = {
        line["code"]: line
        for line in records
        if line["code"] not in database_states and _find_log_entry(line)
    }
    hidden = {line["code"]: line for line in records if database_states.get(line["code"]) == "hidden"}
    reversals = [
        line for line in hidden.values() if line["state"] == "restored" and _should_replay_reversal(line)
    ]
    return reversals + [line for line in newest.values() if line["state"] in ("hidden", "destroyed")]


def _should_replay_reversal(record: Line) -> bool:
    """Return whether the reversal of a redaction, recorded outside the database, should be replayed after restoring
    a backup.

    It should not if the appeal is open again or was decided since, or if a later redaction of the entry was
    reapplied.
    """
    row = queries.case(record["code"]).redaction
    since = (
        _parse_timestamp(record.get("state_since")) or row.requested_at
    )  # older releases did not record this time
    has_newer_appeal = any(
        appeal.decided_at is None or appeal.decided_at > since for appeal in queries.appeals(row.id)
    )
    others = [redacted_part.redaction for redacted_part in queries.of_entry(row.log_id, row.index)]
    has_later_replay = any(other.id > row.id and other.again_at for other in others)
    return (
        row.requested_at == _parse_timestamp(record["requested_at"])
        and not has_newer_appeal
        and not has_later_replay
    )


def was_destroyed(home: Path, row: Redaction) -> bool:
    """Return whether a redaction's content was destroyed.

    If `withheld.jsonl` records the destruction, a restore opens no new appeal period.
    """
    return (row.code, row.requested_at, "destroyed") in _load_recorded_keys(home)


def _load_recorded_keys(home: Path) -> set[tuple[str, datetime | None, str]]:
    """Return (code, request time, state) for each redaction recorded in `withheld.jsonl`."""
    return {(line["code"], _parse_timestamp(line["requested_at"]), line["state"]) for line in lines(home)}


def _find_log_entry(record: Line) -> LogEntry | None:
    """Return None if the restored database predates the entry, even if its index was reused."""
    if "issued_at" in record:
        same_entry = LogEntry.issued_at == _parse_timestamp(record["issued_at"])
    else:  # recorded by an older release
        same_entry = LogEntry.issued_at <= _parse_timestamp(record["requested_at"])
    query = select(LogEntry).join(Log, Log.id == LogEntry.log_id)
    return db.session.scalar(
        query.where(Log.code == record["log"], LogEntry.index == record["index"], same_entry)
    )


def reapply_all(home: Path) -> int:
    """Reapply all redactions missing from a just-restored database, before it is served; return how many."""
    count = 0
    db.session.rollback()
    for code in [line["code"] for line in list_lost_in_restore(home)]:
        with begin_write() as now:
            for line in list_lost_in_restore(home):  # recheck under the write lock
                if line["code"] == code:
                    reapply(line, now)
                    count += 1
    return count


def reapply(line: Line, now: datetime) -> None:
    """Reapply and republish one recorded redaction or restoration that a restored backup had undone."""
    if (entry := _find_log_entry(line)) is None:
        return  # the backup does not contain the entry
    permit(CLOCK_ACTOR, "redaction.again", entry.place_id, entry.path)
    row = db.session.scalar(select(Redaction).where(Redaction.code == line["code"]))
    if row is not None and line["state"] == "restored":
        actions.restore(CLOCK_ACTOR, row, now)
        return
    if row is None:
        # that request must have ended before this one
        if (earlier := queries.waiting(entry.log_id, entry.index)) is not None:
            audit_trail.apply_transition(
                earlier, rules.MACHINE, "decline", by=CLOCK_ACTOR, at=now, code=earlier.code
            )
        row = _recreate_redaction(line, entry, now)
    row.again_at = now
    row.confirmed_by = _keep_if_person_exists(line["confirmed_by"])
    row.confirmed_office = line["confirmed_office"]
    row.confirmed_at, row.appeal_until, row.due_at = (
        _parse_timestamp(line[name]) for name in ("confirmed_at", "appeal_until", "due_at")
    )
    audit_trail.apply_transition(row, rules.MACHINE, "confirm", by=CLOCK_ACTOR, at=now, code=row.code)
    audit_trail.write_audit_entry(
        CLOCK_ACTOR, "redaction.again", Subject("redaction", row.id), now, code=row.code
    )
    actions.hide(row)
    actions.disclose_hidden(row, db.session.get_one(Log, entry.log_id), now)
    publish_replacements([row], now)


def _recreate_redaction(record: Line, entry: LogEntry, now: datetime) -> Redaction:
    row = Redaction(
        code=record["code"],
        log_id=entry.log_id,
        index=entry.index,
        place_id=entry.place_id,
        path=entry.path,
        ground=record["ground"],
        reference=record["reference"],
        office=record["office"],
        requested_by=_keep_if_person_exists(record["requested_by"]),
        requested_at=_parse_timestamp(record["requested_at"]) or now,
        again_at=now,
        files=record.get("files", ""),
        state=rules.MACHINE.start,
        state_since=now,
    )
    db.session.add(row)
    db.session.flush()
    for name in record["parts"]:
        db.session.add(actions.build_redaction_part(row, name))
    db.session.flush()
    return row


def _keep_if_person_exists(person_id: int | None) -> int | None:
    return person_id if person_id is not None and db.session.get(Person, person_id) is not None else None


def _parse_timestamp(text: str | None) -> datetime | None:
    return datetime.fromisoformat(text) if text else None
