"""Let corrections change the texts, amounts and dates that staff type before approval."""

from __future__ import annotations

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0139"
down_revision = "0138"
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
