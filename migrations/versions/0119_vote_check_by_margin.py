"""The vote check's margin, findings and calls."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0119"
down_revision = "0118"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "vote_check",
        sa.Column("round_id", sa.Integer(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("population", sa.Integer(), nullable=False),
        sa.Column("exempt", sa.Integer(), nullable=False),
        sa.Column("margin", sa.Integer(), nullable=False),
        sa.Column("outcome", sa.Text(), nullable=True),
        sa.Column("most_false", sa.Integer(), nullable=True),
        sa.Column("safe_winners", sa.Text(), nullable=True),
        sa.ForeignKeyConstraint(["round_id"], ["round.id"], name=op.f("fk_vote_check_round_id")),
        sa.PrimaryKeyConstraint("round_id", name=op.f("pk_vote_check")),
    )
    op.create_table(
        "vote_call",
        sa.Column("round_id", sa.Integer(), nullable=False),
        sa.Column("rank", sa.Integer(), autoincrement=False, nullable=False),
        sa.Column("entry_id", sa.Integer(), nullable=False),
        sa.Column("caller_id", sa.Integer(), nullable=True),
        sa.Column("answer", sa.Text(), nullable=True),
        sa.Column("answered_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("is_upheld", sa.Boolean(), nullable=True),
        sa.Column("reviewer_id", sa.Integer(), nullable=True),
        sa.CheckConstraint("answer IN ('yes','no','nobody','unreached')", name=op.f("ck_vote_call_answer")),
        sa.ForeignKeyConstraint(["caller_id"], ["person.id"], name=op.f("fk_vote_call_caller_id")),
        sa.ForeignKeyConstraint(["entry_id"], ["roll_entry.id"], name=op.f("fk_vote_call_entry_id")),
        sa.ForeignKeyConstraint(["reviewer_id"], ["person.id"], name=op.f("fk_vote_call_reviewer_id")),
        sa.ForeignKeyConstraint(["round_id"], ["vote_check.round_id"], name=op.f("fk_vote_call_round_id")),
        sa.PrimaryKeyConstraint("round_id", "rank", name=op.f("pk_vote_call")),
        sa.UniqueConstraint("round_id", "entry_id", name=op.f("uq_vote_call_round_id_entry_id")),
    )
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_table("vote_call")
    op.drop_table("vote_check")
    triggers.create("before")
