"""Let an evaluation invite residents after it opens, and count staff's entries apart."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0103"
down_revision = "0102"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.add_column("evaluation", sa.Column("asked_later", sa.Integer(), server_default="0", nullable=False))
    op.add_column("evaluation", sa.Column("staff_answers", sa.Integer(), nullable=True))
    op.add_column("evaluation", sa.Column("staff_yes", sa.Integer(), nullable=True))
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    for column in ("staff_yes", "staff_answers", "asked_later"):
        op.drop_column("evaluation", column)
    triggers.create("before")
