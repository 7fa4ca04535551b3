"""What was withheld, kept outside the database, so that an older back-up does not bring it back.

``HOME/withheld.jsonl``: a line per redaction and state, only ever appended to and flushed to the disk: codes, names
of parts and files, no content. A restored database that still has something listed here has it withheld again;
one that still withholds what an appeal has saved since has it public again.
"""

from __future__ import annotations

import json
import os
from datetime import datetime
from pathlib import Path
from typing import Any

from sqlalchemy import select

from micro_projects.community.journal import actions as journal
from micro_projects.community.people.models import Person
from micro_projects.disclosure.log.models import Log, LogEntry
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
    """What is listed, oldest first; a line cut short by a power cut is left out."""
    path = home / FILE
    if not path.is_file():
        return []
    found = []
    for line in path.read_bytes().splitlines():
        try:
            found.append(json.loads(line))
        except ValueError:
            continue
    return found


def unlisted(home: Path) -> list[Redaction]:
    """Redactions whose present state is not in the list yet: one statement. After a restore a code may come again."""
    listed = _listed(home)
    query = select(Redaction).where(Redaction.state.in_(rules.SHOWN_STATES)).order_by(Redaction.id)
    return [row for row in db.session.scalars(query) if (row.code, row.requested_at, row.state) not in listed]


def keep(home: Path, row: Redaction) -> None:
    """Append a redaction as it stands, durably."""
    log = db.session.get_one(Log, row.log_id)
    names = db.session.scalars(select(RedactionPart.name).where(RedactionPart.redaction_id == row.id))
    line = {
        "code": row.code,
        "state": row.state,
        "log": log.code,
        "index": row.index,
        "issued_at": db.session.get_one(LogEntry, (row.log_id, row.index)).issued_at.isoformat(),
        "parts": sorted(names),
        **{name: getattr(row, name) for name in _PLAIN},
        **{name: at.isoformat() if (at := getattr(row, name)) else None for name in _INSTANTS},
    }
    home.mkdir(parents=True, exist_ok=True)
    with (home / FILE).open("a+b") as file:
        file.seek(max(file.tell() - 1, 0))
        after_cut = b"" if file.read(1) in (b"", b"\n") else b"\n"
        file.write(after_cut + json.dumps(line, ensure_ascii=False, sort_keys=True).encode() + b"\n")
        file.flush()
        os.fsync(file.fileno())


_PLAIN = ("ground", "reference", "office", "confirmed_office", "requested_by", "confirmed_by", "files")
_INSTANTS = ("requested_at", "confirmed_at", "appeal_until", "due_at", "state_since")


def undone(home: Path) -> list[Line]:
    """Listed ones that this database does not know or has not carried out: it is older than they are."""
    if not (listed := lines(home)):
        return []
    query = select(Redaction.code, Redaction.state).where(Redaction.state.in_(rules.SHOWN_STATES))
    carried = {row.code: row.state for row in db.session.execute(query)}
    newest = {line["code"]: line for line in listed if line["code"] not in carried and _entry(line)}
    hidden = {line["code"]: line for line in listed if carried.get(line["code"]) == "hidden"}
    saved = [line for line in hidden.values() if line["state"] == "restored" and _still_saved(line)]
    return saved + [line for line in newest.values() if line["state"] in ("hidden", "destroyed")]


def _still_saved(line: Line) -> bool:
    """Not where an officer has that appeal to decide anew, or has done so; nor where more was withheld again."""
    row = queries.case(line["code"]).redaction
    since = _at(line.get("state_since")) or row.requested_at  # an older release did not list when
    anew = any(one.decided_at is None or one.decided_at > since for one in queries.appeals(row.id))
    others = [one.redaction for one in queries.of_entry(row.log_id, row.index)]
    more = any(one.id > row.id and one.again_at for one in others)
    return row.requested_at == _at(line["requested_at"]) and not anew and not more


def was_destroyed(home: Path, row: Redaction) -> bool:
    """Whether it is listed as destroyed: a back-up that brings its bytes back opens no new time for appeals."""
    return (row.code, row.requested_at, "destroyed") in _listed(home)


def _listed(home: Path) -> set[tuple[str, datetime | None, str]]:
    return {(line["code"], _at(line["requested_at"]), line["state"]) for line in lines(home)}


def _entry(line: Line) -> LogEntry | None:
    """None when the back-up is older than the entry itself, also if another has got its number since."""
    if "issued_at" in line:
        same = LogEntry.issued_at == _at(line["issued_at"])
    else:  # listed by an older release
        same = LogEntry.issued_at <= _at(line["requested_at"])
    query = select(LogEntry).join(Log, Log.id == LogEntry.log_id)
    return db.session.scalar(query.where(Log.code == line["log"], LogEntry.index == line["index"], same))


def carry_out(home: Path) -> int:
    """Do at once what the first tick would: for a database just restored, before anything of it is served."""
    done = 0
    db.session.rollback()
    for code in [line["code"] for line in undone(home)]:
        with begin_write() as now:
            for line in undone(home):  # under the lock: nobody else did it meanwhile
                if line["code"] == code:
                    again(line, now)
                    done += 1
    return done


def again(line: Line, now: datetime) -> None:
    """Withhold once more what a back-up brought back, or restore what it withheld; disclosed anew. The clock."""
    if (entry := _entry(line)) is None:
        return  # nothing came back
    permit(CLOCK_ACTOR, "redaction.again", entry.place_id, entry.path)
    row = db.session.scalar(select(Redaction).where(Redaction.code == line["code"]))
    if row is not None and line["state"] == "restored":
        actions.restore(CLOCK_ACTOR, row, now)
        return
    if row is None:
        if (earlier := queries.waiting(entry.log_id, entry.index)) is not None:  # it ended before the next
            journal.apply_transition(
                earlier, rules.MACHINE, "decline", by=CLOCK_ACTOR, at=now, code=earlier.code
            )
        row = _made(line, entry, now)
    row.again_at = now
    row.confirmed_office, row.confirmed_by = line["confirmed_office"], _known(line["confirmed_by"])
    row.confirmed_at, row.appeal_until, row.due_at = (
        _at(line[name]) for name in ("confirmed_at", "appeal_until", "due_at")
    )
    journal.apply_transition(row, rules.MACHINE, "confirm", by=CLOCK_ACTOR, at=now, code=row.code)
    journal.write_audit_entry(
        CLOCK_ACTOR, "redaction.again", Subject("redaction", row.id), now, code=row.code
    )
    actions.hide(row)
    actions.disclose_hidden(row, db.session.get_one(Log, entry.log_id), now)


def _made(line: Line, entry: LogEntry, now: datetime) -> Redaction:
    row = Redaction(
        code=line["code"],
        log_id=entry.log_id,
        index=entry.index,
        place_id=entry.place_id,
        path=entry.path,
        ground=line["ground"],
        reference=line["reference"],
        office=line["office"],
        requested_by=_known(line["requested_by"]),
        requested_at=_at(line["requested_at"]) or now,
        again_at=now,
        files=line.get("files", ""),
        state=rules.MACHINE.start,
        state_since=now,
    )
    db.session.add(row)
    db.session.flush()
    for name in line["parts"]:
        db.session.add(actions.named(row, name))
    db.session.flush()
    return row


def _known(person: int | None) -> int | None:
    return person if person is not None and db.session.get(Person, person) is not None else None


def _at(written: str | None) -> datetime | None:
    return datetime.fromisoformat(written) if written else None
