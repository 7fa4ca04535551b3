"""Voter samples that the server picks, and observations that override online answers."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0110"
down_revision = "0109"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.add_column(
        "mark_asked", sa.Column("is_online", sa.Boolean(), server_default=sa.false(), nullable=False)
    )
    _change_constraints("'yes','no','nobody','unreached'", has_checks=True)
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    _change_constraints("'yes','no','unreached'", has_checks=False)
    op.drop_column("mark_asked", "is_online")
    triggers.create("before")


def _change_constraints(answers: str, *, has_checks: bool) -> None:
    """Replace both tables' constraints. SQLite recreates the tables, so their triggers are set aside."""
    dependent = []
    if op.get_context().dialect.name == "sqlite":
        query = (
            "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' "
            "AND (instr(sql, 'mark_sample') OR instr(sql, 'mark_asked'))"
        )
        dependent = op.get_bind().exec_driver_sql(query).all()
    for name, _ in dependent:
        op.execute(f"DROP TRIGGER {name}")
    with op.batch_alter_table("mark_asked") as batch_op:
        name = batch_op.f("ck_mark_asked_answer")
        batch_op.drop_constraint(name, type_="check")
        batch_op.create_check_constraint(name, f"answer IS NULL OR answer IN ({answers})")
    with op.batch_alter_table("mark_sample") as batch_op:
        for column in ("lot_id", "by_id"):
            batch_op.alter_column(column, existing_type=sa.Integer(), nullable=has_checks)
        if has_checks:
            batch_op.create_check_constraint(
                batch_op.f("ck_mark_sample_lot"), "(lot_id IS NULL) = (number = 0)"
            )
        else:
            batch_op.drop_constraint(batch_op.f("ck_mark_sample_lot"), type_="check")
    for _, statement in dependent:
        op.get_bind().exec_driver_sql(statement)
