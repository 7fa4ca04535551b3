"""Date letters of resignation, by-elections on paper and answers, and let an objection's point be accepted."""

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0156"
down_revision = "0155"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    with op.batch_alter_table("by_election", schema=None) as batch_op:
        batch_op.add_column(sa.Column("announced_on", sa.Date(), nullable=True))
        batch_op.add_column(sa.Column("notice_scan_id", sa.Integer(), nullable=True))
        batch_op.create_foreign_key(
            batch_op.f("fk_by_election_notice_scan_id"), "file", ["notice_scan_id"], ["id"]
        )

    op.add_column("council_member", sa.Column("letter_on", sa.Date(), nullable=True))
    op.add_column("objection_decision", sa.Column("given_on", sa.Date(), nullable=True))
    _replace_outcome_checks("'rejected','heeded'", "NOT IN ('rejected','heeded')", "IN ('rejected','heeded')")
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    _replace_outcome_checks("'rejected'", "<> 'rejected'", "= 'rejected'")
    op.drop_column("objection_decision", "given_on")
    op.drop_column("council_member", "letter_on")
    with op.batch_alter_table("by_election", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_by_election_notice_scan_id"), type_="foreignkey")
        batch_op.drop_column("notice_scan_id")
        batch_op.drop_column("announced_on")

    triggers.create("before")


def _replace_outcome_checks(others: str, is_upheld: str, goes_on: str) -> None:
    """SQLite rebuilds the table, so its triggers are set aside."""
    checks = {
        "outcome": f"outcome IS NULL OR outcome IN ('fact','substance','procedure',{others})",
        "upheld": f"state <> 'upheld' OR (outcome IS NOT NULL AND outcome {is_upheld} AND answer IS NOT NULL)",
        "rejected": f"state NOT IN ('rejected','settled') OR (outcome IS NOT NULL AND outcome {goes_on})",
    }
    kept = []
    if op.get_context().dialect.name == "sqlite":
        query = "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND instr(sql, 'objection')"
        kept = op.get_bind().exec_driver_sql(query).all()
    for name, _ in kept:
        op.execute(f"DROP TRIGGER {name}")
    with op.batch_alter_table("objection") as batch_op:
        for name, condition in checks.items():
            batch_op.drop_constraint(batch_op.f(f"ck_objection_{name}"), type_="check")
            batch_op.create_check_constraint(batch_op.f(f"ck_objection_{name}"), condition)
    for _, statement in kept:
        op.get_bind().exec_driver_sql(statement)
