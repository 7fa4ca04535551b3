"""Find a project's overdue tasks without scanning the district's."""

from __future__ import annotations

from alembic import op

revision = "0085"
down_revision = "0084"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Apply this migration."""
    op.create_index("ix_project_wait_project_id_met_at_due_at", "project_wait", ["project_id", "met_at", "due_at"])
    op.drop_index("ix_project_wait_project_id_met_at", table_name="project_wait")


def downgrade() -> None:
    """Revert this migration."""
    op.create_index("ix_project_wait_project_id_met_at", "project_wait", ["project_id", "met_at"])
    op.drop_index("ix_project_wait_project_id_met_at_due_at", table_name="project_wait")
