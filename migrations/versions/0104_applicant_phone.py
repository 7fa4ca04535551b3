"""Mark the phone behind each application, and unlink from the roll those that were never confirmed."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0104"
down_revision = "0103"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Apply this migration."""
    op.add_column("join_application", sa.Column("phone_mac", sa.LargeBinary(), nullable=True))
    op.create_index(op.f("ix_join_application_phone_mac"), "join_application", ["phone_mac"], unique=False)
    op.execute("UPDATE join_application SET person_id = NULL WHERE way IS NULL")


def downgrade() -> None:
    """Revert this migration."""
    op.drop_index(op.f("ix_join_application_phone_mac"), table_name="join_application")
    op.drop_column("join_application", "phone_mac")
