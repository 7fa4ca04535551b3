"""Judge each winner by its own margin. Checks that are already drawn keep no rule, and so follow the old one."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0143"
down_revision = "0142"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "winner_margin",
        sa.Column("project_id", sa.Integer(), nullable=False),
        sa.Column("margin", sa.Integer(), nullable=False),
        sa.Column("is_in_doubt", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(
            ["project_id"], ["round_project.id"], name=op.f("fk_winner_margin_project_id")
        ),
        sa.PrimaryKeyConstraint("project_id", name=op.f("pk_winner_margin")),
    )
    op.add_column("round", sa.Column("rest_decided_by", sa.Text(), nullable=True))
    op.add_column(
        "vote_call", sa.Column("came_forward", sa.Boolean(), server_default=sa.false(), nullable=False)
    )
    op.add_column("vote_check", sa.Column("rule", sa.Text(), nullable=True))
    op.add_column("vote_check", sa.Column("doubt", sa.Integer(), nullable=True))
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_column("vote_check", "doubt")
    op.drop_column("vote_check", "rule")
    op.drop_column("vote_call", "came_forward")
    op.drop_column("round", "rest_decided_by")
    op.drop_table("winner_margin")
    triggers.create("before")
