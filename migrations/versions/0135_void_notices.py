"""Mark the notices whose basis became void."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0135"
down_revision = "0134"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Apply this migration."""
    op.add_column("notice", sa.Column("void_codes", sa.Text(), server_default="", nullable=False))
    op.add_column("notice", sa.Column("void_changed_at", sa.DateTime(timezone=True), nullable=True))
    op.add_column("notice", sa.Column("awaits_vote", sa.Boolean(), server_default=sa.false(), nullable=False))


def downgrade() -> None:
    """Revert this migration."""
    op.drop_column("notice", "awaits_vote")
    op.drop_column("notice", "void_changed_at")
    op.drop_column("notice", "void_codes")
