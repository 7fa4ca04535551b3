"""Disputes of what was recorded in somebody's name, and what each phone has shown."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0111"
down_revision = "0110"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "own_dispute",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("letter_id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("place_id", sa.Integer(), nullable=False),
        sa.Column("recorder_id", sa.Integer(), nullable=True),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("is_unreached", sa.Boolean(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("outcome", sa.Text(), nullable=True),
        sa.Column("answer", sa.Text(), nullable=False),
        sa.Column("answered_by", sa.Integer(), nullable=True),
        sa.Column("answered_at", sa.DateTime(timezone=True), nullable=True),
        sa.CheckConstraint("outcome IN ('stands','upheld')", name=op.f("ck_own_dispute_outcome")),
        sa.CheckConstraint(
            "answered_by <> person_id AND answered_by <> recorder_id", name=op.f("ck_own_dispute_two_people")
        ),
        sa.ForeignKeyConstraint(["answered_by"], ["person.id"], name=op.f("fk_own_dispute_answered_by")),
        sa.ForeignKeyConstraint(["letter_id"], ["letter.id"], name=op.f("fk_own_dispute_letter_id")),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_own_dispute_person_id")),
        sa.ForeignKeyConstraint(["place_id"], ["place.id"], name=op.f("fk_own_dispute_place_id")),
        sa.ForeignKeyConstraint(["recorder_id"], ["person.id"], name=op.f("fk_own_dispute_recorder_id")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_own_dispute")),
        sa.UniqueConstraint("letter_id", name=op.f("uq_own_dispute_letter_id")),
    )
    op.create_index(
        "ix_own_dispute_open",
        "own_dispute",
        ["place_id"],
        unique=False,
        sqlite_where=sa.text("answered_at IS NULL"),
        postgresql_where=sa.text("answered_at IS NULL"),
    )
    op.create_index(op.f("ix_own_dispute_person_id"), "own_dispute", ["person_id"], unique=False)
    op.create_index(op.f("ix_own_dispute_place_id"), "own_dispute", ["place_id"], unique=False)
    with op.batch_alter_table("phone_sign_in", schema=None) as batch_op:
        batch_op.add_column(sa.Column("told_up_to", sa.Integer(), server_default="0", nullable=False))

    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    with op.batch_alter_table("phone_sign_in", schema=None) as batch_op:
        batch_op.drop_column("told_up_to")

    op.drop_index(op.f("ix_own_dispute_place_id"), table_name="own_dispute")
    op.drop_index(op.f("ix_own_dispute_person_id"), table_name="own_dispute")
    op.drop_index(
        "ix_own_dispute_open",
        table_name="own_dispute",
        sqlite_where=sa.text("answered_at IS NULL"),
        postgresql_where=sa.text("answered_at IS NULL"),
    )
    op.drop_table("own_dispute")
    triggers.create("before")
