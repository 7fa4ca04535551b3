"""Mark a round whose ballot box a restore lost, and keep the frozen flats of residents who move during a vote."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0145"
down_revision = "0144"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Apply this migration."""
    op.create_table(
        "frozen_flat",
        sa.Column("round_id", sa.Integer(), nullable=False),
        sa.Column("entry_id", sa.Integer(), nullable=False),
        sa.Column("household", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["entry_id"], ["roll_entry.id"], name=op.f("fk_frozen_flat_entry_id")),
        sa.ForeignKeyConstraint(["round_id"], ["round.id"], name=op.f("fk_frozen_flat_round_id")),
        sa.PrimaryKeyConstraint("round_id", "entry_id", name=op.f("pk_frozen_flat")),
    )
    op.add_column("round", sa.Column("has_lost_box", sa.Boolean(), server_default=sa.false(), nullable=False))


def downgrade() -> None:
    """Revert this migration."""
    op.drop_column("round", "has_lost_box")
    op.drop_table("frozen_flat")
