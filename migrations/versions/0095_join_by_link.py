"""Join by link."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0095"
down_revision = "0094"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "join_application",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("masked_name", sa.Text(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=True),
        sa.Column("entered_by", sa.Integer(), nullable=True),
        sa.Column("way", sa.Text(), nullable=True),
        sa.Column("epoch", sa.Integer(), nullable=True),
        sa.Column("signed_in_at", sa.DateTime(timezone=True), nullable=True),
        sa.CheckConstraint("way IN ('listed','added','recovered')", name=op.f("ck_join_application_way")),
        sa.ForeignKeyConstraint(["entered_by"], ["person.id"], name=op.f("fk_join_application_entered_by")),
        sa.ForeignKeyConstraint(["id"], ["person_request.id"], name=op.f("fk_join_application_id")),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_join_application_person_id")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_join_application")),
    )
    op.create_index(op.f("ix_join_application_person_id"), "join_application", ["person_id"], unique=False)
    op.create_table(
        "pending_action",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("application_id", sa.Integer(), nullable=False),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("subject_id", sa.Integer(), nullable=False),
        sa.Column("version", sa.Integer(), nullable=False),
        sa.Column("sealed", sa.LargeBinary(), nullable=True),
        sa.Column("asked_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("done_at", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(
            ["application_id"], ["join_application.id"], name=op.f("fk_pending_action_application_id")
        ),
        sa.ForeignKeyConstraint(["subject_id"], ["subject.id"], name=op.f("fk_pending_action_subject_id")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_pending_action")),
    )
    op.create_index(
        op.f("ix_pending_action_application_id"), "pending_action", ["application_id"], unique=False
    )
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_index(op.f("ix_pending_action_application_id"), table_name="pending_action")
    op.drop_table("pending_action")
    op.drop_index(op.f("ix_join_application_person_id"), table_name="join_application")
    op.drop_table("join_application")
    triggers.create("before")
