"""Keep real days before approval."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0149"
down_revision = "0148"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "sheet_absent",
        sa.Column("notice_id", sa.Integer(), nullable=False),
        sa.Column("told_by", sa.Integer(), nullable=False),
        sa.Column("told_at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["notice_id"], ["notice.id"], name=op.f("fk_sheet_absent_notice_id")),
        sa.ForeignKeyConstraint(["told_by"], ["person.id"], name=op.f("fk_sheet_absent_told_by")),
        sa.PrimaryKeyConstraint("notice_id", "told_by", name=op.f("pk_sheet_absent")),
    )
    op.add_column("notice", sa.Column("letter_box_done_at", sa.DateTime(timezone=True), nullable=True))
    with op.batch_alter_table("posting_report", schema=None) as batch_op:
        batch_op.add_column(sa.Column("happened_on", sa.Date(), nullable=True))
        batch_op.add_column(sa.Column("proof_due_at", sa.DateTime(timezone=True), nullable=True))
        batch_op.add_column(sa.Column("confirmed_by", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("confirmed_at", sa.DateTime(timezone=True), nullable=True))
        batch_op.add_column(sa.Column("proven_at", sa.DateTime(timezone=True), nullable=True))
        batch_op.add_column(
            sa.Column("defers_period", sa.Boolean(), server_default=sa.false(), nullable=False)
        )
        batch_op.create_index(
            "ix_posting_report_unproven",
            ["notice_id"],
            unique=False,
            sqlite_where=sa.text("proof_due_at IS NOT NULL AND proven_at IS NULL"),
            postgresql_where=sa.text("proof_due_at IS NOT NULL AND proven_at IS NULL"),
        )
        batch_op.create_foreign_key(
            batch_op.f("fk_posting_report_confirmed_by"), "person", ["confirmed_by"], ["id"]
        )

    op.add_column("proposal", sa.Column("handed_in_on", sa.Date(), nullable=True))
    op.add_column("risk_assessment", sa.Column("assessed_on", sa.Date(), nullable=True))
    op.add_column("screening", sa.Column("decided_on", sa.Date(), nullable=True))
    op.add_column("written_promise", sa.Column("withdrawn_on", sa.Date(), nullable=True))
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_column("written_promise", "withdrawn_on")
    op.drop_column("screening", "decided_on")
    op.drop_column("risk_assessment", "assessed_on")
    op.drop_column("proposal", "handed_in_on")
    with op.batch_alter_table("posting_report", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_posting_report_confirmed_by"), type_="foreignkey")
        batch_op.drop_index(
            "ix_posting_report_unproven",
            sqlite_where=sa.text("proof_due_at IS NOT NULL AND proven_at IS NULL"),
            postgresql_where=sa.text("proof_due_at IS NOT NULL AND proven_at IS NULL"),
        )
        batch_op.drop_column("defers_period")
        batch_op.drop_column("proven_at")
        batch_op.drop_column("confirmed_at")
        batch_op.drop_column("confirmed_by")
        batch_op.drop_column("proof_due_at")
        batch_op.drop_column("happened_on")

    op.drop_column("notice", "letter_box_done_at")
    op.drop_table("sheet_absent")
    triggers.create("before")
