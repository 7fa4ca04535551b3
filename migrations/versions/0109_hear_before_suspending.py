"""Hear contractors before suspending them, record what staff enter for them, and take objections by phone."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0109"
down_revision = "0108"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "suspension_hearing",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("project_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("contractor_id", sa.Integer(), nullable=False),
        sa.Column("ground", sa.Text(), nullable=False),
        sa.Column("opened_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("answer", sa.Text(), nullable=False),
        sa.Column("decided_at", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(
            ["contractor_id"], ["contractor.id"], name=op.f("fk_suspension_hearing_contractor_id")
        ),
        sa.ForeignKeyConstraint(
            ["project_id"], ["project.id"], name=op.f("fk_suspension_hearing_project_id")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_suspension_hearing")),
        sa.UniqueConstraint("project_id", "number", name=op.f("uq_suspension_hearing_project_id_number")),
    )
    with op.batch_alter_table("finding_answer", schema=None) as batch_op:
        batch_op.add_column(sa.Column("by_clerk", sa.Boolean(), server_default=sa.false(), nullable=False))

    op.add_column("matter_turn", sa.Column("day", sa.Date(), nullable=True))
    with op.batch_alter_table("suspension", schema=None) as batch_op:
        batch_op.add_column(
            sa.Column("awaits_review", sa.Boolean(), server_default=sa.false(), nullable=False)
        )
        batch_op.add_column(sa.Column("review", sa.Text(), server_default="", nullable=False))

    # Only the scheduler suspended for a defect without ordering its repair for the same reason.
    op.execute(
        "UPDATE suspension SET awaits_review = TRUE WHERE ground = 'defect' AND state <> 'void' AND NOT EXISTS "
        "(SELECT 1 FROM mending m WHERE m.project_id = suspension.project_id AND m.reason = suspension.text)"
    )
    _allow_channels("'web','counter','letter','phone'")
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    _allow_channels("'web','counter','letter'")
    with op.batch_alter_table("suspension", schema=None) as batch_op:
        batch_op.drop_column("review")
        batch_op.drop_column("awaits_review")

    op.drop_column("matter_turn", "day")
    with op.batch_alter_table("finding_answer", schema=None) as batch_op:
        batch_op.drop_column("by_clerk")

    op.drop_table("suspension_hearing")
    triggers.create("before")


def _allow_channels(channels: str) -> None:
    """Replace the constraint on objections' channels. SQLite rebuilds the table, so its triggers are set aside."""
    kept = []
    if op.get_context().dialect.name == "sqlite":
        query = "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND instr(sql, 'objection')"
        kept = op.get_bind().exec_driver_sql(query).all()
    for name, _ in kept:
        op.execute(f"DROP TRIGGER {name}")
    with op.batch_alter_table("objection") as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_objection_channel"), type_="check")
        batch_op.create_check_constraint(batch_op.f("ck_objection_channel"), f"channel IN ({channels})")
    for _, statement in kept:
        op.get_bind().exec_driver_sql(statement)
