"""Date a proposal's withdrawal, and let a contract hold its retention for less than the warranty."""

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0157"
down_revision = "0156"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.add_column("paper", sa.Column("retention_months", sa.Integer(), nullable=True))
    op.add_column("proposal", sa.Column("withdrawn_on", sa.Date(), nullable=True))
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_column("proposal", "withdrawn_on")
    op.drop_column("paper", "retention_months")
    triggers.create("before")
