"""Hold removals from the roll, and ratings that staff entered, for a second person. Earlier ones stand."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0124"
down_revision = "0123"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "pending_removal",
        sa.Column("entry_id", sa.Integer(), nullable=False),
        sa.Column("is_move", sa.Boolean(), nullable=False),
        sa.Column("household", sa.Text(), nullable=False),
        sa.Column("by_id", sa.Integer(), nullable=True),
        sa.ForeignKeyConstraint(["by_id"], ["person.id"], name=op.f("fk_pending_removal_by_id")),
        sa.ForeignKeyConstraint(["entry_id"], ["roll_entry.id"], name=op.f("fk_pending_removal_entry_id")),
        sa.PrimaryKeyConstraint("entry_id", "is_move", name=op.f("pk_pending_removal")),
    )
    op.add_column("evaluation", sa.Column("unconfirmed", sa.Integer(), nullable=True))
    op.add_column(
        "evaluation_mark", sa.Column("awaits_check", sa.Boolean(), server_default=sa.false(), nullable=False)
    )
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_column("evaluation_mark", "awaits_check")
    op.drop_column("evaluation", "unconfirmed")
    op.drop_table("pending_removal")
    triggers.create("before")
