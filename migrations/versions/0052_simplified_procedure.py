"""Mark the proposals, notices, rounds and projects that follow the simplified procedure."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0052"
down_revision = "0051"
branch_labels = None
depends_on = None

TABLES = ("notice", "project", "proposal", "round")


def upgrade() -> None:
    """Add the columns in place, which keeps the tables' triggers."""
    for table in TABLES:
        op.add_column(table, sa.Column("simplified", sa.Boolean(), server_default=sa.false(), nullable=False))


def downgrade() -> None:
    """Drop the columns."""
    for table in TABLES:
        op.drop_column(table, "simplified")
