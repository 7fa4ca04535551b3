"""Mark a round whose ballot box a restore lost, so that it takes no more ballots."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0145"
down_revision = "0144"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Apply this migration."""
    op.add_column('round', sa.Column('has_lost_box', sa.Boolean(), server_default=sa.false(), nullable=False))


def downgrade() -> None:
    """Revert this migration."""
    op.drop_column('round', 'has_lost_box')
