"""gates are found among what waits."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0038"
down_revision = "0037"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """To this revision; a row that the version before writes meanwhile counts as gated, and is looked at."""
    op.add_column("notice_subject", sa.Column("gated", sa.Boolean(), server_default=sa.true(), nullable=False))
    op.execute(
        "UPDATE notice_subject SET gated = FALSE "
        "WHERE released_at IS NULL AND notice_id IN (SELECT id FROM notice WHERE ends_at IS NULL)"
    )
    op.drop_index("ix_notice_subject_released_at", "notice_subject")
    op.create_index("ix_notice_subject_waiting", "notice_subject", ["released_at", "gated"])


def downgrade() -> None:
    """Back from it."""
    op.drop_index("ix_notice_subject_waiting", "notice_subject")
    op.create_index("ix_notice_subject_released_at", "notice_subject", ["released_at"])
    op.drop_column("notice_subject", "gated")
