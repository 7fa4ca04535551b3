"""Triggers that enforce invariants inside the database, in both dialects."""

from __future__ import annotations

from dataclasses import dataclass

from micro_projects.db import user_text
from micro_projects.db.session import db
from micro_projects.kernel.state_machine import Machine


@dataclass(frozen=True, slots=True)
class Trigger:
    """A database trigger; `sqlite` and `postgresql` are the statements that create it."""

    name: str
    table: str
    sqlite: tuple[str, ...]
    postgresql: tuple[str, ...]


TRIGGERS: dict[str, Trigger] = {}

MACHINES: dict[str, Machine] = {}
"""The state machine of each table that has a state column, by table name."""


def add_check_trigger(
    name: str, table: str, *, when: str, sqlite_if: str, postgres_if: str | None = None, columns: str = ""
) -> None:
    """Reject `when` (`UPDATE`, `DELETE` or `INSERT`) if the condition on NEW and OLD is true."""
    masked = set(user_text.list_columns(table)) if table in db.metadata.tables else None
    if when == "UPDATE" and masked and (not columns or masked & set(columns.split(", "))):
        postgres_if = (
            f"({postgres_if or sqlite_if}) AND NOT {_build_masking_sql(table, 'IS NOT DISTINCT FROM')}"
        )
        sqlite_if = f"({sqlite_if}) AND NOT {_build_masking_sql(table, 'IS')}"
    column_clause = f" OF {columns}" if columns else ""
    message = f"{name} refused"
    returned = "OLD" if when == "DELETE" else "NEW"
    add_trigger(
        name,
        table,
        f"CREATE TRIGGER {name} BEFORE {when}{column_clause} ON {table} WHEN {sqlite_if} "
        f"BEGIN SELECT RAISE(ABORT, '{message}'); END",
        f"BEGIN IF {postgres_if or sqlite_if} THEN RAISE EXCEPTION '{message}'; END IF; RETURN {returned}; END",
        f"BEFORE {when}{column_clause} ON {table} FOR EACH ROW",
    )


def _build_masking_sql(table: str, equals: str) -> str:
    """Return trigger SQL that is true if an UPDATE does just what a `masked_text` row announces.

    That is one column of one row, from one value to another. `equals` is the dialect's null-safe comparison.
    """
    masked = user_text.list_columns(table)
    others = sorted(set(db.metadata.tables[table].c.keys()) - set(masked))
    new, old = (", ".join(f'{row}."{name}"' for name in others) for row in ("NEW", "OLD"))
    conditions = [
        f"mt.is_changing AND mt.table_name = '{table}'",
        f"mt.row_key = {user_text.build_row_key_sql(table, 'OLD')}",
        f"({new}) {equals} ({old})",
        *(
            f"CASE mt.column_name WHEN '{name}' "
            f'THEN OLD."{name}" = mt.shown AND NEW."{name}" = mt.next_shown '
            f'ELSE NEW."{name}" {equals} OLD."{name}" END'
            for name in masked
        ),
    ]
    return f"EXISTS (SELECT 1 FROM masked_text mt WHERE {' AND '.join(conditions)})"  # noqa: S608 # nosec B608 - ours


def build_sibling_sql(layer: str, condition: str) -> str:
    """Return trigger SQL that is true if a `masked_text` row `o` about the same cell as `layer` meets the condition."""
    return (
        f"EXISTS (SELECT 1 FROM masked_text o WHERE o.table_name = {layer}.table_name "  # noqa: S608 # nosec B608 - ours
        f"AND o.row_key = {layer}.row_key AND o.column_name = {layer}.column_name AND {condition})"
    )


def add_cell_triggers(table: str) -> None:
    """Register the triggers by which a mask's original is what a row of `table` said, and stays until it is back.

    Each table has its own, so that a migration repeats only those of the table that it changes.
    """
    is_last = "NOT " + build_sibling_sql("OLD", "o.id <> OLD.id AND o.shown = OLD.shown")
    for name, when, layer, condition in (
        ("genuine", "INSERT", "NEW", "NEW.shown <> {cell}"),
        ("fixed", "UPDATE", "NEW", "NEW.shown <> {cell}"),
        ("needed", "DELETE", "OLD", f"OLD.shown <> OLD.original AND OLD.shown = {{cell}} AND {is_last}"),
    ):
        sqlite_if, postgres_if = (
            f"{layer}.table_name = '{table}' AND "
            + condition.format(cell=user_text.build_cell_sql(table, layer, dialect))
            for dialect in ("sqlite", "postgresql")
        )
        add_check_trigger(
            f"{table}_masked_text_{name}",
            "masked_text",
            when=when,
            sqlite_if=sqlite_if,
            postgres_if=postgres_if,
        )


def add_trigger(name: str, table: str, sqlite: str, postgres_body: str, postgres_when: str) -> None:
    """Register a trigger from its SQLite statement, and its PL/pgSQL body and firing clause."""
    TRIGGERS[name] = Trigger(
        name,
        table,
        (sqlite,),
        (
            f"CREATE FUNCTION {name}() RETURNS trigger LANGUAGE plpgsql AS $$ {postgres_body} $$",
            f"CREATE TRIGGER {name} {postgres_when} EXECUTE FUNCTION {name}()",
        ),
    )


def append_only(table: str) -> None:
    """Register triggers that reject updates and deletes on `table` (invariant 12)."""
    add_check_trigger(f"{table}_no_update", table, when="UPDATE", sqlite_if="1=1", postgres_if="TRUE")
    add_check_trigger(f"{table}_no_delete", table, when="DELETE", sqlite_if="1=1", postgres_if="TRUE")


def never_deleted(table: str) -> None:
    add_check_trigger(f"{table}_no_delete", table, when="DELETE", sqlite_if="1=1", postgres_if="TRUE")


def enforce_transitions(table: str, machine: Machine) -> None:
    """Let triggers allow only the initial state and the transitions of `machine` (invariant 1)."""
    MACHINES[table] = machine
    pairs = ", ".join(f"'{source}>{target}'" for source, target in machine.pairs())
    add_check_trigger(
        f"{table}_steps",
        table,
        when="UPDATE",
        columns="state",
        sqlite_if=f"NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ({pairs})",
    )
    add_check_trigger(f"{table}_start", table, when="INSERT", sqlite_if=f"NEW.state <> '{machine.start}'")


def build_uncorrected_sql(kind: str, record_id: str, *, clerical: bool = False) -> str:
    """The SQL is true unless a correction is being applied, made by two people unless `clerical`."""
    return (
        "NOT EXISTS (SELECT 1 FROM correction k WHERE k.decided_at IS NULL AND k.accepted "  # noqa: S608 # nosec B608 - ours
        f"AND k.kind = '{kind}' AND k.record_id = {record_id}{'' if clerical else ' AND NOT k.is_clerical'})"
    )
