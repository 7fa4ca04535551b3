"""Tell reasons for proceeding despite a lead from conclusions."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0107"
down_revision = "0106"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    with op.batch_alter_table("flag_examination", schema=None) as batch_op:
        batch_op.add_column(sa.Column("is_remark", sa.Boolean(), server_default=sa.false(), nullable=False))

    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    with op.batch_alter_table("flag_examination", schema=None) as batch_op:
        batch_op.drop_column("is_remark")

    triggers.create("before")
