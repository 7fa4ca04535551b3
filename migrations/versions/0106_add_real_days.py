"""Add real days."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0106"
down_revision = "0105"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Apply this migration."""
    op.add_column("check_item", sa.Column("done_at", sa.DateTime(timezone=True), nullable=True))
    op.add_column("milestone", sa.Column("done_at", sa.DateTime(timezone=True), nullable=True))
    op.add_column("project_wait", sa.Column("done_at", sa.DateTime(timezone=True), nullable=True))


def downgrade() -> None:
    """Revert this migration."""
    op.drop_column("project_wait", "done_at")
    op.drop_column("milestone", "done_at")
    op.drop_column("check_item", "done_at")
