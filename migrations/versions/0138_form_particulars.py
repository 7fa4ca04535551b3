"""Form particulars."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0138"
down_revision = "0137"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Apply this migration."""
    op.add_column("printed_sheet", sa.Column("particulars", sa.Text(), server_default="{}", nullable=False))


def downgrade() -> None:
    """Revert this migration."""
    op.drop_column("printed_sheet", "particulars")
