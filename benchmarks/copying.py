"""Rows copied in bulk with all that hangs on them: new ids, codes, days and hashes, and their own entries in the log.

They go from an attached SQLite database into the main one, a statement for each table. What a column leads to is read
from the models; only the few references without a foreign key are listed here.
"""

# ruff: noqa: S608 - every name in a statement comes from our own models
from __future__ import annotations

import hashlib
import json
import sqlite3
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from typing import Any, NamedTuple

import sqlalchemy as sa

from micro_projects.db.types import UtcDateTime
from micro_projects.disclosure.log.writer import part_hash
from micro_projects.disclosure.masks.figures import derive_figures_salt, hash_figures
from micro_projects.extensions import Base
from micro_projects.kernel import canonical
from micro_projects.kernel.tlog import merkle
from micro_projects.voting.codes.actions import root_of
from micro_projects.web.i18n.messages import format_message

SHARED_TABLES = frozenset(
    "log log_key log_checkpoint log_entry log_node content_part calendar_version calendar_year calendar_day heartbeat "
    "sent_form sign_in_attempt contractor firm_mark payee_account roll_clue "
    "policy_version site_page site_identity pile pile_file filed_page".split()
)
"""What a district has once, or what is figured anew for each copy."""
PERMANENT_TABLES = frozenset(
    "place place_map person person_key person_secret account role_holding roll_entry council_seat "
    "council_member interest paying_account policy_acceptance hold_policy form_template office_table "
    "office_table_cell".split()
)
"""What a community has once, whatever the year."""
LOOSE = {
    "journal.place_id": "place",
    "lot_place.member_id": "person",
    **dict.fromkeys(
        "journal.subject_id journal.about_id log_entry.subject_id posting.voucher_id project_wait.ref_id "
        "contribution.said_id words_review.said_id said_photo.said_id".split(),
        "subject",
    ),
}
"""References that no foreign key names."""
NUMBERED = ("due_work.key", "announcement.key")
"""Texts that begin with the id of what they are about."""
DRAWN = ("person_secret.blind_index",)
"""What must not be the same twice, though no constraint says so."""
STAYING = ("person", "place", "role_holding", "roll_entry")
"""Some of these are the district's own: table `stays` names them."""


@dataclass(frozen=True, slots=True)
class Copy:
    """One copy: from which database, and what is otherwise in it."""

    source: str
    number: int
    """No other copy's, of years or of communities."""
    more: int
    """Added to every id. Copies are made in the order of it."""
    words: Mapping[str, str]
    """What texts say, and what they say instead."""
    years: int = 0
    """The same community so many years ago; 0: another community, with its people and places."""


class Copier:
    """Copies into the main database of a connection, whose triggers sleep. The log's tree grows with it."""

    def __init__(self, connection: sqlite3.Connection) -> None:
        self.connection = connection
        self.size: int = connection.execute("SELECT size FROM log").fetchone()[0]
        nodes = connection.execute('SELECT level, hash FROM log_node ORDER BY level, "index"')
        self._edge: dict[int, bytes] = dict(nodes.fetchall())
        """The last complete node of each level: all that the next one is made of."""
        self._spoken: dict[tuple[str, tuple[str, ...]], set[str]] = {}

    def copy(self, one: Copy) -> None:
        """Every table, then the log."""
        entries = self.size - _count_setup_entries(self.connection, one.source)
        for table in Base.metadata.sorted_tables:
            if table.name not in SHARED_TABLES and (not one.years or table.name not in PERMANENT_TABLES):
                self._table(table, one, entries)
        self._log(one, {**one.words, **self._roots(one)})

    def _table(self, table: sa.Table, spec: Copy, entries: int) -> None:
        text_columns = self._touched(table, spec)
        unique_columns = _columns_needing_new_values(table, spec)
        values = [
            _copied_value_sql(column, spec, entries, text_columns, unique_columns) for column in table.columns
        ]
        names = ", ".join(f'"{column.name}"' for column in table.columns)
        put = "INSERT OR IGNORE" if table.name == "due_work" else "INSERT"
        self.connection.execute(
            f'{put} INTO main."{table.name}" ({names}) SELECT {", ".join(values)} '
            f'FROM {spec.source}."{table.name}" WHERE {_row_filter_sql(table, spec)}'
        )

    def _touched(self, table: sa.Table, spec: Copy) -> set[str]:
        """The columns in which any of the words stands."""
        key = (f"{spec.source}.{table.name}", tuple(spec.words))
        if key not in self._spoken:
            texts = [column.name for column in table.columns if _is_text(column)]
            conditions = [
                " OR ".join(f"instr(\"{name}\", '{word}')" for word in spec.words) for name in texts
            ]
            asked = ", ".join(["count(*)", *(f"MAX({each})" for each in conditions)])
            _, *found = self.connection.execute(
                f'SELECT {asked} FROM {spec.source}."{table.name}"'
            ).fetchone()
            self._spoken[key] = {name for name, there in zip(texts, found, strict=True) if there}
        return self._spoken[key]

    # -- what was figured from ids and codes ---------------------------------------------------------------

    def _roots(self, spec: Copy) -> dict[str, str]:
        """Roots over roll marks and voting codes, figured again: as they were and as they are, in hex."""
        rounds = "SELECT id, mark_root FROM round WHERE mark_root IS NOT NULL AND id > ?"
        marks = (
            "SELECT salt, channel, code FROM roll_mark JOIN roll_entry ON id = entry_id WHERE round_id = ?"
        )
        runs = "SELECT id, root FROM code_run WHERE id > ?"
        codes = "SELECT mac FROM voting_code WHERE run_id = ?"
        found = {}
        for key, old in self.connection.execute(rounds, (spec.more,)).fetchall():
            salted = sorted(
                hashlib.sha256(salt + canonical.dump({"channel": channel, "entry": code})).digest()
                for salt, channel, code in self.connection.execute(marks, (key,))
            )
            new = merkle.root_of(merkle.leaf_hash(mark) for mark in salted)
            self.connection.execute("UPDATE round SET mark_root = ? WHERE id = ?", (new, key))
            found[old.hex()] = new.hex()
        for key, old in self.connection.execute(runs, (spec.more,)).fetchall():
            new = root_of([mac for (mac,) in self.connection.execute(codes, (key,))])
            self.connection.execute("UPDATE code_run SET root = ? WHERE id = ?", (new, key))
            found[old.hex()] = new.hex()
        return found

    # -- the log -------------------------------------------------------------------------------------------

    def _log(self, spec: Copy, replacements: Mapping[str, str]) -> None:
        """The source's entries after the founding, said of the copy; the tree grows by each."""
        first = _count_setup_entries(self.connection, spec.source)
        moved = self.size - first
        parts: dict[int, list[Part]] = {}
        for index, *part in self.connection.execute(
            f'SELECT "index", name, media, salt, body FROM {spec.source}.content_part WHERE "index" >= ?',
            (first,),
        ):
            parts.setdefault(index, []).append(Part(*part))
        table = Base.metadata.tables["log_entry"]
        columns = [column.name for column in table.columns]
        place = _copied_value_sql(table.c.place_id, spec, 0, set(), set())
        subject = _copied_value_sql(table.c.subject_id, spec, 0, set(), set())
        chosen = ", ".join(
            {"place_id": place, "subject_id": subject}.get(name, f'"{name}"') for name in columns
        )
        entries = []
        contents = []
        nodes = []
        for row in self.connection.execute(
            f'SELECT {chosen} FROM {spec.source}.log_entry WHERE "index" >= ? ORDER BY "index"', (first,)
        ).fetchall():
            entry = dict(zip(columns, row, strict=True))
            copied_parts = _rewrite_log_entry(entry, parts.get(entry["index"], []), replacements, moved)
            entries.append(tuple(entry.values()))
            contents += [(1, entry["index"], *part) for part in copied_parts]
            for level, index, digest in merkle.appended(entry["index"], entry["leaf"], self._last):
                self._edge[level] = digest
                nodes.append((1, level, index, digest))
        self.size += len(entries)
        self._put("log_entry", entries)
        self._put("content_part", contents)
        self._put("log_node", nodes)
        self.connection.execute("UPDATE log SET size = ?", (self.size,))

    def _last(self, level: int, index: int) -> bytes:
        return self._edge[level]

    def _put(self, table: str, rows: list[tuple[Any, ...]]) -> None:
        names = [f'"{column.name}"' for column in Base.metadata.tables[table].columns]
        marks = ", ".join("?" * len(names))
        self.connection.executemany(f"INSERT INTO main.{table} ({', '.join(names)}) VALUES ({marks})", rows)


class Part(NamedTuple):
    """A part of what was disclosed."""

    name: str
    media: str
    salt: bytes | None
    body: bytes | None


def _rewrite_log_entry(
    entry: dict[str, Any], parts: list[Part], replacements: Mapping[str, str], moved: int
) -> list[Part]:
    """Make an entry's row that of its copy, hashes included; its parts."""
    for name in ("issued_at", "path", "subject_code", "sentence_facts"):
        entry[name] = entry[name] and _apply_replacements(entry[name], replacements)
    entry["index"] += moved
    if entry["supersedes"] is not None:
        entry["supersedes"] += moved
    listed = {part["name"]: part for part in json.loads(entry["manifest"])["parts"]}
    copied_parts = []
    for part in parts:
        body = part.body
        if part.name == "text" and body is not None:
            body = format_message(entry["sentence"], json.loads(entry["sentence_facts"]), "zh").encode()
        elif body is not None and part.media != "application/pdf":
            body = _apply_replacements(body.decode(), replacements).encode()
        if body is not None and part.salt is not None:
            listed[part.name] |= {"hash": part_hash(part.salt, body).hex(), "size": len(body)}
            if "figures" in listed[part.name]:
                listed[part.name]["figures"] = hash_figures(derive_figures_salt(part.salt), body)
        copied_parts.append(part._replace(body=body))
    entry["manifest"] = canonical.dump({"parts": list(listed.values()), "v": 1})
    entry["content"] = hashlib.sha256(entry["manifest"]).digest()
    fields = json.loads(_apply_replacements(entry["entry"].decode(), replacements))
    fields |= {"content": f"sha256:{entry['content'].hex()}", "supersedes": entry["supersedes"]}
    entry["entry"] = canonical.dump_entry(fields)
    entry["leaf"] = merkle.leaf_hash(entry["entry"])
    return copied_parts


def _apply_replacements(text: str, replacements: Mapping[str, str]) -> str:
    for old, new in replacements.items():
        text = text.replace(old, new)
    return text


def _count_setup_entries(connection: sqlite3.Connection, source: str) -> int:
    """How many entries a log begins with that are of the first day: who holds what office, how long the rolls are."""
    query = f'SELECT MIN("index") FROM {source}.log_entry WHERE subject_id IS NOT NULL'
    return int(connection.execute(query).fetchone()[0])


@cache
def referenced_table(column: sa.Column[Any]) -> str:
    """The table whose ids a column holds; empty when it holds something else."""
    if str(column) in LOOSE:
        return LOOSE[str(column)]
    for key in column.foreign_keys:
        return referenced_table(key.column) or (
            key.column.table.name if column.type.python_type is int else ""
        )
    return column.table.name if column.name == "id" and column.type.python_type is int else ""


# -- columns -----------------------------------------------------------------------------------------------


def _copied_value_sql(
    column: sa.Column[Any], spec: Copy, entries: int, text_columns: set[str], unique_columns: set[str]
) -> str:
    """What stands in a column of the copy, as SQL."""
    name = f'"{column.name}"'
    to = referenced_table(column)
    if to == "log_entry":
        return f"{name} + {entries}"
    if to in SHARED_TABLES or (to in PERMANENT_TABLES and spec.years):
        return name
    if to in STAYING:
        stays = f"SELECT id FROM temp.stays WHERE of = '{to}'"
        return f"CASE WHEN {name} IN ({stays}) THEN {name} ELSE {name} + {spec.more} END"
    if to:
        return f"{name} + {spec.more}"
    if str(column) == "cycle.year":
        return f"{name} - {spec.years}"
    expression = name
    for old, new in spec.words.items() if column.name in text_columns else ():
        expression = f"replace({expression}, '{old}', '{new}')"
    if str(column) in NUMBERED:
        return f"(CAST({name} AS INTEGER) + {spec.more}) || ltrim({expression}, '0123456789')"
    if column.name not in unique_columns:
        return expression
    drawn = _unique_value_sql(column, name, spec)
    return (
        drawn if expression == name else f"CASE WHEN {expression} = {name} THEN {drawn} ELSE {expression} END"
    )


def _unique_value_sql(column: sa.Column[Any], name: str, spec: Copy) -> str:
    """Another value than in any other copy, as long as it was."""
    if column.type.python_type is bytes:
        return f"CASE WHEN {name} IS NOT NULL THEN randomblob(length({name})) END"
    if column.type.python_type is int:
        return f"{name} + {spec.number} * 1000"
    if column.name == "token":  # of a fixed length
        start = 1 if spec.years else 5
        mark = f"'{spec.number:04d}'"
        other = f"CASE substr({name}, {start}, 4) WHEN {mark} THEN '9999' ELSE {mark} END"  # there by chance
        return f"substr({name}, 1, {start - 1}) || {other} || substr({name}, {start + 4})"
    return f"{name} || '-{'Y' if spec.years else 'C'}{spec.number}'"


def _columns_needing_new_values(table: sa.Table, spec: Copy) -> set[str]:
    """Columns that would break a constraint if they were copied as they are: the last of each that nothing moves."""
    keys = [c for c in table.constraints if isinstance(c, sa.UniqueConstraint | sa.PrimaryKeyConstraint)]
    unique = [list(key.columns) for key in keys]
    unique += [list(index.columns) for index in table.indexes if index.unique]
    found = {name.partition(".")[2] for name in DRAWN if name.startswith(f"{table.name}.")}
    for columns in unique:
        if not any(_is_id_shifted(column, spec) for column in columns):
            found.add(columns[-1].name)
    return found


def _is_id_shifted(column: sa.Column[Any], spec: Copy) -> bool:
    to = referenced_table(column)
    return str(column) in NUMBERED or (
        bool(to) and to not in SHARED_TABLES and not (spec.years and to in PERMANENT_TABLES)
    )


def _row_filter_sql(table: sa.Table, spec: Copy) -> str:
    """The rows that are the community's, without the first day's journal."""
    if table.name == "journal":
        first = f"SELECT MIN(at) FROM {spec.source}.journal"
        return f"(subject_id IS NOT NULL OR at > ({first})) AND subject_kind IS NOT 'payee_account'"
    if table.name not in PERMANENT_TABLES:
        return "1"
    own = next(column for column in table.columns if referenced_table(column) in STAYING)
    return f"\"{own.name}\" NOT IN (SELECT id FROM temp.stays WHERE of = '{referenced_table(own)}')"


def _is_text(column: sa.Column[Any]) -> bool:
    return isinstance(column.type, sa.Text | sa.Date | UtcDateTime)
