"""An index of what was done on somebody's behalf, by its time."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0050"
down_revision = "0049"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """To this revision."""
    helped = sa.text("on_behalf_of IS NOT NULL")
    op.create_index("ix_journal_helped_at", "journal", ["at"], sqlite_where=helped, postgresql_where=helped)


def downgrade() -> None:
    """Back from it."""
    op.drop_index("ix_journal_helped_at", "journal")
