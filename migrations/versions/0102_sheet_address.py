"""Record the address that a stored notice sheet bears."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0102"
down_revision = "0101"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Apply this migration."""
    op.add_column("notice_sheet", sa.Column("base_url", sa.Text(), nullable=True))


def downgrade() -> None:
    """Revert this migration."""
    op.drop_column("notice_sheet", "base_url")
