"""Date recoveries."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0154"
down_revision = "0153"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Apply this migration."""
    op.add_column("recovery", sa.Column("received_on", sa.Date(), nullable=True))


def downgrade() -> None:
    """Revert this migration."""
    op.drop_column("recovery", "received_on")
