"""Posted photos."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0130"
down_revision = "0129"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.add_column("inspection", sa.Column("shows", sa.Text(), server_default="", nullable=False))
    op.add_column(
        "inspection", sa.Column("by_staff", sa.Boolean(), server_default=sa.false(), nullable=False)
    )
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_column("inspection", "by_staff")
    op.drop_column("inspection", "shows")
    triggers.create("before")
