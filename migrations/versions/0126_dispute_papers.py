"""Disputes of papers, the real day of an answer, and a contract's own retention and warranty."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0126"
down_revision = "0125"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.add_column(
        "contract", sa.Column("retains_advance", sa.Boolean(), server_default=sa.false(), nullable=False)
    )
    op.add_column("contract", sa.Column("warranty_months", sa.Integer(), nullable=True))
    op.add_column("finding_answer", sa.Column("given_on", sa.Date(), nullable=True))
    with op.batch_alter_table("own_dispute", schema=None) as batch_op:
        batch_op.add_column(sa.Column("paper_id", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("involved", sa.Text(), server_default="", nullable=False))
        batch_op.add_column(sa.Column("proposed_by", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("proposed_outcome", sa.Text(), nullable=True))
        batch_op.create_index(batch_op.f("ix_own_dispute_paper_id"), ["paper_id"], unique=False)
        batch_op.create_foreign_key(batch_op.f("fk_own_dispute_paper_id"), "paper", ["paper_id"], ["id"])
        batch_op.create_foreign_key(
            batch_op.f("fk_own_dispute_proposed_by"), "person", ["proposed_by"], ["id"]
        )

    triggers.create("after")
    _allow_raisers("'supervisor','auditor','affairs','objection','paper'")


def downgrade() -> None:
    """Revert this migration."""
    _allow_raisers("'supervisor','auditor','affairs','objection'")
    triggers.drop("after")
    with op.batch_alter_table("own_dispute", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_own_dispute_proposed_by"), type_="foreignkey")
        batch_op.drop_constraint(batch_op.f("fk_own_dispute_paper_id"), type_="foreignkey")
        batch_op.drop_index(batch_op.f("ix_own_dispute_paper_id"))
        batch_op.drop_column("proposed_outcome")
        batch_op.drop_column("proposed_by")
        batch_op.drop_column("involved")
        batch_op.drop_column("paper_id")

    op.drop_column("finding_answer", "given_on")
    op.drop_column("contract", "warranty_months")
    op.drop_column("contract", "retains_advance")
    triggers.create("before")


def _allow_raisers(raisers: str) -> None:
    """Replace the constraint. SQLite recreates the table, so the triggers that mention it are set aside."""
    dependent = []
    if op.get_context().dialect.name == "sqlite":
        query = "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND instr(sql, 'finding')"
        dependent = op.get_bind().exec_driver_sql(query).all()
    for name, _ in dependent:
        op.execute(f"DROP TRIGGER {name}")
    with op.batch_alter_table("finding") as batch_op:
        name = batch_op.f("ck_finding_raised_as")
        batch_op.drop_constraint(name, type_="check")
        batch_op.create_check_constraint(name, f"raised_as IN ({raisers})")
    for _, statement in dependent:
        op.get_bind().exec_driver_sql(statement)
