"""Keep an upheld dispute open until its record is corrected or marked, and let two members decide a meeting's."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0137"
down_revision = "0136"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.add_column("own_dispute", sa.Column("closed_at", sa.DateTime(timezone=True), nullable=True))
    op.add_column(
        "own_dispute", sa.Column("is_marked", sa.Boolean(), server_default=sa.false(), nullable=False)
    )
    with op.batch_alter_table("record_dispute", schema=None) as batch_op:
        batch_op.add_column(sa.Column("about", sa.Text(), server_default="others", nullable=False))
        batch_op.add_column(sa.Column("fact_hash", sa.LargeBinary(), nullable=True))
        batch_op.add_column(sa.Column("upheld_at", sa.DateTime(timezone=True), nullable=True))
        batch_op.add_column(sa.Column("proposed_by", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("proposed_outcome", sa.Text(), nullable=True))
        batch_op.create_foreign_key(
            batch_op.f("fk_record_dispute_proposed_by"), "person", ["proposed_by"], ["id"]
        )
        name = batch_op.f("ck_record_dispute_outcome")
        batch_op.drop_constraint(name, type_="check")
        batch_op.create_check_constraint(name, "outcome IN ('stands','corrected','marked','void')")

    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.execute("UPDATE record_dispute SET outcome = 'corrected' WHERE outcome = 'marked'")
    with op.batch_alter_table("record_dispute", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_record_dispute_proposed_by"), type_="foreignkey")
        batch_op.drop_column("proposed_outcome")
        batch_op.drop_column("proposed_by")
        batch_op.drop_column("upheld_at")
        batch_op.drop_column("fact_hash")
        batch_op.drop_column("about")
        name = batch_op.f("ck_record_dispute_outcome")
        batch_op.drop_constraint(name, type_="check")
        batch_op.create_check_constraint(name, "outcome IN ('stands','corrected','void')")

    op.drop_column("own_dispute", "is_marked")
    op.drop_column("own_dispute", "closed_at")
    triggers.create("before")
