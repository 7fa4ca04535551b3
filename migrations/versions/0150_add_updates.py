"""Add updates."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0150"
down_revision = "0149"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.add_column("acceptance", sa.Column("accepted_on", sa.Date(), nullable=True))
    op.add_column("activity", sa.Column("backdated_at", sa.DateTime(timezone=True), nullable=True))
    op.add_column("advance_repayment", sa.Column("received_on", sa.Date(), nullable=True))
    op.add_column("check_turn", sa.Column("checked_on", sa.Date(), nullable=True))
    with op.batch_alter_table("inspection", schema=None) as batch_op:
        batch_op.add_column(sa.Column("status", sa.Text(), server_default="", nullable=False))
        batch_op.add_column(sa.Column("resumes_on", sa.Date(), nullable=True))
        batch_op.add_column(sa.Column("finishes_on", sa.Date(), nullable=True))
        batch_op.add_column(sa.Column("fault_id", sa.Integer(), nullable=True))
        batch_op.create_index(batch_op.f("ix_inspection_fault_id"), ["fault_id"], unique=False)
        batch_op.create_foreign_key(batch_op.f("fk_inspection_fault_id"), "subject", ["fault_id"], ["id"])

    op.add_column("milestone_check", sa.Column("checked_on", sa.Date(), nullable=True))
    op.add_column("payment_reversal", sa.Column("returned_on", sa.Date(), nullable=True))
    op.add_column("project_pause", sa.Column("paused_on", sa.Date(), nullable=True))
    op.add_column("project_pause", sa.Column("resumed_on", sa.Date(), nullable=True))
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_column("project_pause", "resumed_on")
    op.drop_column("project_pause", "paused_on")
    op.drop_column("payment_reversal", "returned_on")
    op.drop_column("milestone_check", "checked_on")
    with op.batch_alter_table("inspection", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_inspection_fault_id"), type_="foreignkey")
        batch_op.drop_index(batch_op.f("ix_inspection_fault_id"))
        batch_op.drop_column("fault_id")
        batch_op.drop_column("finishes_on")
        batch_op.drop_column("resumes_on")
        batch_op.drop_column("status")

    op.drop_column("check_turn", "checked_on")
    op.drop_column("advance_repayment", "received_on")
    op.drop_column("activity", "backdated_at")
    op.drop_column("acceptance", "accepted_on")
    triggers.create("before")
