"""Reverse a cut."""

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0153"
down_revision = "0152"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    triggers.create("before")
