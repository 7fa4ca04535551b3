"""Confirm papers."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0120"
down_revision = "0119"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "paper_logged_marks",
        sa.Column("paper_id", sa.Integer(), nullable=False),
        sa.Column("codes", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["paper_id"], ["paper.id"], name=op.f("fk_paper_logged_marks_paper_id")),
        sa.PrimaryKeyConstraint("paper_id", name=op.f("pk_paper_logged_marks")),
    )
    op.create_table(
        "paper_typist",
        sa.Column("paper_id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["paper_id"], ["paper.id"], name=op.f("fk_paper_typist_paper_id")),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_paper_typist_person_id")),
        sa.PrimaryKeyConstraint("paper_id", "person_id", name=op.f("pk_paper_typist")),
    )
    with op.batch_alter_table("paper", schema=None) as batch_op:
        batch_op.add_column(sa.Column("maintainer", sa.Text(), server_default="", nullable=False))
        batch_op.add_column(sa.Column("replaces_id", sa.Integer(), nullable=True))
        batch_op.create_foreign_key(batch_op.f("fk_paper_replaces_id"), "paper", ["replaces_id"], ["id"])

    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    with op.batch_alter_table("paper", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_paper_replaces_id"), type_="foreignkey")
        batch_op.drop_column("replaces_id")
        batch_op.drop_column("maintainer")

    op.drop_table("paper_typist")
    op.drop_table("paper_logged_marks")
    triggers.create("before")
