"""Index log entries by time."""

from __future__ import annotations

from alembic import op

revision = "0161"
down_revision = "0160"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Apply this migration."""
    op.drop_index(op.f("ix_log_entry_subject"), table_name="log_entry")
    op.create_index(
        "ix_log_entry_subject", "log_entry", ["subject_kind", "subject_id", "issued_at"], unique=False
    )


def downgrade() -> None:
    """Revert this migration."""
    op.drop_index("ix_log_entry_subject", table_name="log_entry")
    op.create_index(op.f("ix_log_entry_subject"), "log_entry", ["subject_kind", "subject_id"], unique=False)
