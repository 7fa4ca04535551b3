"""a notice gains the days that become holidays."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0047"
down_revision = "0046"
branch_labels = None
depends_on = None

REASONS = "'outage', 'unposted', 'posted_late', 'taken_down'"


def upgrade() -> None:
    """To this revision."""
    allow(f"{REASONS}, 'calendar'", "reason NOT IN ('outage', 'calendar')")


def downgrade() -> None:
    """Back from it."""
    if op.get_bind().execute(sa.text("SELECT id FROM notice_extension WHERE reason = 'calendar'")).first():
        raise ValueError("a notice was made longer for holidays, which the older version does not know")
    allow(REASONS, "reason <> 'outage'")


def allow(reasons: str, once: str) -> None:
    """SQLite makes the table anew: the guards that speak of it are set aside meanwhile."""
    guards = []
    if op.get_context().dialect.name == "sqlite":
        asked = "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND instr(sql, 'notice_extension')"
        guards = op.get_bind().exec_driver_sql(asked).all()
    for name, _ in guards:
        op.execute(f"DROP TRIGGER {name}")
    op.drop_index("uq_notice_extension_once", table_name="notice_extension")
    with op.batch_alter_table("notice_extension") as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_notice_extension_reason"), type_="check")
        batch_op.create_check_constraint(batch_op.f("ck_notice_extension_reason"), f"reason IN ({reasons})")
    op.create_index(
        "uq_notice_extension_once",
        "notice_extension",
        ["notice_id", "reason"],
        unique=True,
        sqlite_where=sa.text(once),
        postgresql_where=sa.text(once),
    )
    for _, statement in guards:
        op.get_bind().exec_driver_sql(statement)
