"""Findings from upheld objections, and papers as a standalone council's default."""

from __future__ import annotations

from alembic import op

revision = "0123"
down_revision = "0122"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Apply this migration."""
    _allow_raisers("'supervisor','auditor','affairs','objection'")
    op.execute(
        "UPDATE place SET unused_features = TRIM(unused_features || ' online_steps') "
        "WHERE parent_id IS NULL AND level = 'community' AND preset = 'standalone'"
    )


def downgrade() -> None:
    """Revert this migration."""
    op.execute("UPDATE place SET unused_features = TRIM(REPLACE(unused_features, 'online_steps', ''))")
    _allow_raisers("'supervisor','auditor','affairs'")


def _allow_raisers(raisers: str) -> None:
    """Replace the constraint. SQLite recreates the table, so the triggers that mention it are set aside."""
    dependent = []
    if op.get_context().dialect.name == "sqlite":
        query = "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND instr(sql, 'finding')"
        dependent = op.get_bind().exec_driver_sql(query).all()
    for name, _ in dependent:
        op.execute(f"DROP TRIGGER {name}")
    with op.batch_alter_table("finding") as batch_op:
        name = batch_op.f("ck_finding_raised_as")
        batch_op.drop_constraint(name, type_="check")
        batch_op.create_check_constraint(name, f"raised_as IN ({raisers})")
    for _, statement in dependent:
        op.get_bind().exec_driver_sql(statement)
