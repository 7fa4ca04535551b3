"""a suspension that fell, or a vacancy that gave way, blocks no later one; the clock reads less of past years."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import sqlalchemy as sa
from alembic import op

revision = "0048"
down_revision = "0047"
branch_labels = None
depends_on = None

FACT = ["project_id", "contractor_id", "ground"]
ONCE = (
    ("uq_suspension_project_id_contractor_id_ground", "suspension", FACT, "a firm went on notice again"),
    ("uq_seat_vacancy_seat_id_since_on", "seat_vacancy", ["seat_id", "since_on"], "a seat fell vacant twice for a day"),
)
PARTIAL = (
    ("uq_suspension_once", "suspension", FACT, "state <> 'void'"),
    ("ix_supervisor_unreminded", "supervisor", ["asked_at"], "holding_id IS NOT NULL AND reminded_at IS NULL"),
    ("ix_ledger_account_with_money", "ledger_account", ["kind", "owner_id"], "balance > 0"),
)
WIDENED = (("bank_match", "line_id", "undone_at"), ("notice_subject", "subject_id", "notice_id"))


def upgrade() -> None:
    """To this revision."""
    for name, table, _, _ in ONCE:
        with unguarded(table), op.batch_alter_table(table) as batch_op:
            batch_op.drop_constraint(batch_op.f(name), type_="unique")
    for name, table, columns, where in PARTIAL:
        only = sa.text(where)
        op.create_index(name, table, columns, unique=name.startswith("uq_"), sqlite_where=only, postgresql_where=only)
    for table, first, second in WIDENED:
        op.create_index(f"ix_{table}_{first}_{second}", table, [first, second])
        op.drop_index(f"ix_{table}_{first}", table_name=table)


def downgrade() -> None:
    """Back from it."""
    for _, table, columns, what in ONCE:
        same = sa.table(table, *map(sa.column, columns)).columns
        if op.get_bind().execute(sa.select(*same).group_by(*same).having(sa.func.count() > 1)).first():
            raise ValueError(f"{what}, which the older version cannot keep")
    for table, first, second in WIDENED:
        op.create_index(f"ix_{table}_{first}", table, [first])
        op.drop_index(f"ix_{table}_{first}_{second}", table_name=table)
    for name, table, _, _ in PARTIAL:
        op.drop_index(name, table_name=table)
    for name, table, columns, _ in ONCE:
        with unguarded(table), op.batch_alter_table(table) as batch_op:
            batch_op.create_unique_constraint(batch_op.f(name), columns)


@contextmanager
def unguarded(table: str) -> Iterator[None]:
    """SQLite makes the table anew: the guards that speak of it are set aside meanwhile."""
    guards = []
    if op.get_context().dialect.name == "sqlite":
        asked = "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND instr(sql, ?)"
        guards = op.get_bind().exec_driver_sql(asked, (table,)).all()
    for name, _ in guards:
        op.execute(f"DROP TRIGGER {name}")
    yield
    for _, statement in guards:
        op.get_bind().exec_driver_sql(statement)
