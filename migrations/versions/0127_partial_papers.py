"""A delivery can be partial, and a final account can close an unfinished project."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0127"
down_revision = "0126"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.add_column("paper", sa.Column("is_partial", sa.Boolean(), server_default=sa.false(), nullable=False))
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_column("paper", "is_partial")
    triggers.create("before")
