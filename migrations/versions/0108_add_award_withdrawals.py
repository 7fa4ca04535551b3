"""Withdrawal of an award or invitation, and the repair time that a contract names."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0108"
down_revision = "0107"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "award_withdrawal",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("project_id", sa.Integer(), nullable=False),
        sa.Column("procurement_id", sa.Integer(), nullable=False),
        sa.Column("award_id", sa.Integer(), nullable=True),
        sa.Column("notice_id", sa.Integer(), nullable=True),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("proposed_by", sa.Integer(), nullable=False),
        sa.Column("decided_by", sa.Integer(), nullable=True),
        sa.Column("state", sa.Text(), nullable=False),
        sa.Column("state_since", sa.DateTime(timezone=True), nullable=False),
        sa.CheckConstraint("decided_by <> proposed_by", name=op.f("ck_award_withdrawal_two_people")),
        sa.ForeignKeyConstraint(["award_id"], ["award.id"], name=op.f("fk_award_withdrawal_award_id")),
        sa.ForeignKeyConstraint(["decided_by"], ["person.id"], name=op.f("fk_award_withdrawal_decided_by")),
        sa.ForeignKeyConstraint(["notice_id"], ["notice.id"], name=op.f("fk_award_withdrawal_notice_id")),
        sa.ForeignKeyConstraint(
            ["procurement_id"], ["procurement.id"], name=op.f("fk_award_withdrawal_procurement_id")
        ),
        sa.ForeignKeyConstraint(["project_id"], ["project.id"], name=op.f("fk_award_withdrawal_project_id")),
        sa.ForeignKeyConstraint(["proposed_by"], ["person.id"], name=op.f("fk_award_withdrawal_proposed_by")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_award_withdrawal")),
    )
    op.create_index(op.f("ix_award_withdrawal_project_id"), "award_withdrawal", ["project_id"], unique=False)
    op.create_index(op.f("ix_award_withdrawal_state"), "award_withdrawal", ["state"], unique=False)
    op.add_column("contract", sa.Column("defect_days", sa.Integer(), nullable=True))
    triggers.create("after")
    allow_void_reasons("'unreadable','procedure','rescoped','withdrawn'")


def downgrade() -> None:
    """Revert this migration."""
    allow_void_reasons("'unreadable','procedure','rescoped'")
    triggers.drop("after")
    op.drop_column("contract", "defect_days")
    op.drop_index(op.f("ix_award_withdrawal_state"), table_name="award_withdrawal")
    op.drop_index(op.f("ix_award_withdrawal_project_id"), table_name="award_withdrawal")
    op.drop_table("award_withdrawal")
    triggers.create("before")


def allow_void_reasons(reasons: str) -> None:
    """Replace the constraint on why an invitation is void. SQLite recreates the table without its triggers."""
    dependent = []
    if op.get_context().dialect.name == "sqlite":
        query = "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND instr(sql, 'procurement')"
        dependent = op.get_bind().exec_driver_sql(query).all()
    for name, _ in dependent:
        op.execute(f"DROP TRIGGER {name}")
    with op.batch_alter_table("procurement") as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_procurement_void_why"), type_="check")
        batch_op.create_check_constraint(batch_op.f("ck_procurement_void_why"), f"void_why IN ({reasons})")
    for _, statement in dependent:
        op.get_bind().exec_driver_sql(statement)
