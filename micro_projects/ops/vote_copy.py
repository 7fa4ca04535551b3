"""Copy one residents' vote, up to its count, from an old database into a restored one.

The scheduler counts the anonymous ballots again, with any tie's draw, and so reaches the same result.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator
from datetime import datetime
from functools import partial
from itertools import takewhile
from typing import Any

import sqlalchemy as sa
from sqlalchemy.engine import Connection

from micro_projects.disclosure.facts.redactable_parts import RedactableText, put_together
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.ops.open_boxes import BOX, without_triggers
from micro_projects.ops.sqlite_to_postgresql import advance_sequence
from micro_projects.voting.backup_recovery import has_lost_ballots
from micro_projects.voting.freezing.refreezing import refreeze
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round
from micro_projects.web.i18n.messages import Sentence

Row = dict[str, Any]
STAGES = ("frozen", "open", "closed", "entering", "reconciled", "counted", "adopted")
_OF_THE_ROUND = (
    *("round_enrolment", "round_voter", "round_member", "frozen_flat", "key_split", "key_share"),
    *("code_run", "voting_code", "booth_shift", "booth_checkin"),
    *("paper_run", "paper_serial", "paper_issue", "paper_stub"),
    *("paper_pass", "paper_entry", "paper_settlement", "paper_finish"),
    *("roll_mark", "missing_ballot", BOX, "round_difference", "round_account", "cast_vote_record"),
)
"""The roll, the marks, the ballots and all that accounts for them, parents first."""
_NEWER_TABLES = ("frozen_flat",)
"""Those that release 2.0.0 lacks. Any other missing table means damage."""
_ALSO_WRITTEN = ("round", "round_project", "lot", "lot_place")
_BATCH_SIZE = 500


class MismatchError(Exception):
    """The old database's round is incomplete, or does not continue the backup's."""


def copy_vote(source: Connection, old_round: Row, now: datetime) -> Round:
    """Bring the round up to its state in `source`. On any error, the caller's transaction must be rolled back."""
    round_id = old_round["id"]
    subject = read_rows(source, "subject", id=round_id)[0]
    restored = db.session.get(Round, round_id)
    if restored is None and queries.unfinished(subject["cycle_id"]):
        raise MismatchError("the backup's previous round has not ended")
    if restored is not None and restored.public_key != old_round["public_key"]:
        raise MismatchError("the backup has another round in its place")
    marked = read_marks(db.session.connection(), round_id)
    with without_triggers(db.session.connection(), (*_OF_THE_ROUND, *_ALSO_WRITTEN)):
        _copy_round(source, subject, old_round, now, is_new=restored is None)
        has_draw = _copy_tie_draw(source, round_id)
    # They say who took each paper ballot, and so who may not check it.
    _copy_audit_entries(source, round_id, partial(takewhile, _is_before_count))
    db.session.expire_all()
    round_ = queries.by_id(round_id)
    if not (_has_all_ballots(round_) and marked <= read_marks(db.session.connection(), round_id)):
        raise MismatchError("it lacks ballots")
    if restored is None:
        try:
            refreeze(round_, now)
        except Refused as refused:
            raise MismatchError(f"the backup is not ready to freeze it ({refused.refusal.code})") from refused
    _publish_again(source, round_, has_draw, now)
    return round_


def copy_check(source: Connection, round_id: int) -> None:
    """Replace the round's unreported vote check. The scheduler draws its conclusions again, from the same answers."""
    target, names = db.session.connection(), ("vote_check", "vote_call")
    unreported = dict.fromkeys(("outcome", "most_false", "doubt", "safe_winners"))
    with without_triggers(target, names):
        for name in reversed(names):
            target.execute(sa.delete(db.metadata.tables[name]).filter_by(round_id=round_id))
        _insert(source, "vote_check", [read_rows(source, "vote_check", round_id=round_id)[0] | unreported])
        _insert(source, "vote_call", read_rows(source, "vote_call", round_id=round_id))
    _copy_audit_entries(
        source, round_id, partial(filter, lambda row: row["act"] in ("sample.pick", "sample.answer"))
    )
    db.session.expire_all()


def read_rows(connection: Connection, name: str, **values: object) -> list[Row]:
    """Read the rows with these values, or one of a set. An old database may lack a newer release's columns."""
    table = db.metadata.tables[name]
    schema = connection.get_execution_options().get("schema_translate_map", {}).get(None)
    inspector = sa.inspect(connection)
    if name in _NEWER_TABLES and not inspector.has_table(name, schema):
        return []
    present = {column["name"] for column in inspector.get_columns(name, schema)}
    query = sa.select(*(column for column in table.c if column.name in present)).order_by(*table.primary_key)
    for column, value in values.items():
        query = query.where(table.c[column].in_(value if isinstance(value, set) else [value]))
    return [dict(row) for row in connection.execute(query).mappings()]


def read_marks(connection: Connection, round_id: int) -> set[int]:
    return {mark["entry_id"] for mark in read_rows(connection, "roll_mark", round_id=round_id)}


def _copy_round(source: Connection, subject: Row, old_round: Row, now: datetime, *, is_new: bool) -> None:
    target, round_id = db.session.connection(), old_round["id"]
    values = old_round | {
        "least": None,
        "rest_decided_by": None,
        "key_destroyed_at": None,
        "opened_at": old_round["opened_at"] and now,
    }
    if old_round["state"] in ("counted", "adopted"):
        values |= {"state": "reconciled", "state_since": now}
    if is_new:
        _insert(source, "subject", [subject | {"is_corrected": None}])
        _insert(source, "round", [values])
        _insert(source, "round_project", read_rows(source, "round_project", round_id=round_id))
    else:
        rounds = db.metadata.tables["round"]
        target.execute(sa.update(rounds).filter_by(id=round_id).values(values))
    keys = {name: {"subject_id" if name == BOX else "round_id": round_id} for name in _OF_THE_ROUND}
    for name in reversed(_OF_THE_ROUND):
        target.execute(sa.delete(db.metadata.tables[name]).filter_by(**keys[name]))
    for name in _OF_THE_ROUND:
        _insert(source, name, read_rows(source, name, **keys[name]))


def _copy_tie_draw(source: Connection, round_id: int) -> bool:
    """Copy the draw that broke a tie, if one was held: another could choose another winner."""
    draws = [row for row in read_rows(source, "lot", subject_id=round_id, purpose="tie") if row["drawn_at"]]
    target, tables = db.session.connection(), db.metadata.tables
    if not draws:
        return False
    for draw in read_rows(target, "lot", subject_id=round_id, purpose="tie"):
        target.execute(sa.delete(tables["lot_place"]).filter_by(lot_id=draw["id"]))
        target.execute(sa.delete(tables["lot"]).filter_by(id=draw["id"]))
    _insert(source, "lot", draws)
    _insert(source, "lot_place", read_rows(source, "lot_place", lot_id={draw["id"] for draw in draws}))
    return True


def _is_before_count(entry: Row) -> bool:
    return entry["act"] not in ("round.count", "round.resolve")


def _copy_audit_entries(
    source: Connection, round_id: int, choose: Callable[[list[Row]], Iterable[Row]]
) -> None:
    def read(connection: Connection) -> Iterator[tuple[tuple[str, Any], ...]]:
        rows = read_rows(connection, "journal", subject_id=round_id, subject_kind="round")
        for row in choose(rows):
            yield tuple((column, value) for column, value in row.items() if column != "id")

    missing = Counter(read(source)) - Counter(read(db.session.connection()))
    _insert(source, "journal", [dict(row) for row in missing.elements()])


def _insert(source: Connection, name: str, rows: list[Row]) -> None:
    """Insert rows, after any voters and staff whom they name and the backup lacks."""
    target, table = db.session.connection(), db.metadata.tables[name]
    for start in range(0, len(rows), _BATCH_SIZE):
        batch = rows[start : start + _BATCH_SIZE]
        for key in table.foreign_keys:
            ids = {row.get(key.parent.name) for row in batch} - {None}
            if key.column.table.name == "roll_entry":
                entries = _find_missing(source, "roll_entry", "code", ids)
                _insert(source, "roll_entry", [entry | {"has_clues": None} for entry in entries])
            elif key.column.table.name == "person":
                _copy_people(source, ids)
        target.execute(sa.insert(table), batch)
    if rows and target.dialect.name == "postgresql":
        advance_sequence(target, table)


def _copy_people(source: Connection, ids: Collection[Any]) -> None:
    """Copy their names and details, but no account or role: those are granted again."""
    if people := _find_missing(source, "person", "token", ids):
        _insert(source, "person", people)
        for name in ("person_key", "person_secret"):
            rows = read_rows(source, name, person_id={person["id"] for person in people})
            _insert(source, name, [{column: row[column] for column in row.keys() - {"id"}} for row in rows])


def _find_missing(source: Connection, name: str, identity: str, ids: Collection[Any]) -> list[Row]:
    """Return the source's rows that the restored database lacks. After an earlier restore, an id may be another's."""
    known = {row["id"]: row[identity] for row in read_rows(db.session.connection(), name, id=set(ids))}
    rows = read_rows(source, name, id=set(ids))
    if any(known.get(row["id"], row[identity]) != row[identity] for row in rows):
        raise MismatchError("the backup has other people under the same numbers")
    return [row for row in rows if row["id"] not in known]


def _has_all_ballots(round_: Round) -> bool:
    if round_.ballots is not None:
        return round_.ballots == sum(times for _content, times in queries.contents(round_.id))
    return round_.resolve_by == "council" or not has_lost_ballots(round_)


def _publish_again(source: Connection, round_: Round, has_draw: bool, now: datetime) -> None:
    """Append the round's log entries that the backup lacks. The verifier compares its result with them."""
    published = Counter(entry[:3] for entry in _read_entries(db.session.connection(), round_.id, has_draw))
    for kind, msgid, arguments, facts in _read_entries(source, round_.id, has_draw):
        if published[kind, msgid, arguments]:
            published[kind, msgid, arguments] -= 1
        else:
            disclose_about(round_, kind, Sentence(msgid, json.loads(arguments)), now, facts)


def _read_entries(
    connection: Connection, round_id: int, has_draw: bool
) -> Iterator[tuple[str, str, str, Any]]:
    """Yield the kind, message id, arguments and facts of each step before the count, without what was withheld."""
    query = (
        sa.select(LogEntry.log_id, LogEntry.index, LogEntry.kind, LogEntry.sentence, LogEntry.sentence_facts)
        .filter_by(subject_kind="round", subject_id=round_id)
        .order_by(LogEntry.log_id, LogEntry.index)
    )
    entries = connection.execute(query).all()
    for entry in takewhile(lambda entry: entry.kind not in ("round.counted", "round.adopted"), entries):
        # A draw's announcement commits to its place in the old log, so only its result can be repeated.
        is_step = has_draw if entry.kind in ("round.tie", "lot.drawn") else entry.kind.startswith("round.")
        if not is_step or entry.kind == "round.marks_sampled":
            continue
        parts = sa.select(ContentPart.name, ContentPart.body, ContentPart.shown_instead)
        rows = connection.execute(parts.filter_by(log_id=entry.log_id, index=entry.index)).all()
        texts = {
            name: RedactableText((shown or body).decode(), name.partition("-")[0])
            for name, body, shown in rows
            if name.startswith(("person-", "said-")) and body
        }
        for body in (row.body for row in rows if row.name == "facts" and row.body):
            yield entry.kind, entry.sentence, entry.sentence_facts, put_together(json.loads(body), texts)
