"""Hiding reaches the caption that a sealed photo keeps aside."""

from __future__ import annotations

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0129"
down_revision = "0128"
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
