"""Deaths and shared duties."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0094"
down_revision = "0093"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "death_report",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("place_id", sa.Integer(), nullable=False),
        sa.Column("reverses_id", sa.Integer(), nullable=True),
        sa.Column("entry_id", sa.Integer(), nullable=True),
        sa.Column("reported_by", sa.Integer(), nullable=False),
        sa.Column("reported_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("confirmed", sa.Boolean(), nullable=False),
        sa.Column("decided_by", sa.Integer(), nullable=True),
        sa.Column("decided_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("closed_at", sa.DateTime(timezone=True), nullable=True),
        sa.CheckConstraint(
            "NOT confirmed OR (decided_by IS NOT NULL AND decided_by <> reported_by AND decided_by <> person_id)",
            name=op.f("ck_death_report_two_people"),
        ),
        sa.ForeignKeyConstraint(["decided_by"], ["person.id"], name=op.f("fk_death_report_decided_by")),
        sa.ForeignKeyConstraint(["entry_id"], ["roll_entry.id"], name=op.f("fk_death_report_entry_id")),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_death_report_person_id")),
        sa.ForeignKeyConstraint(["place_id"], ["place.id"], name=op.f("fk_death_report_place_id")),
        sa.ForeignKeyConstraint(["reported_by"], ["person.id"], name=op.f("fk_death_report_reported_by")),
        sa.ForeignKeyConstraint(
            ["reverses_id"], ["death_report.id"], name=op.f("fk_death_report_reverses_id")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_death_report")),
    )
    op.create_index(
        "ix_death_report_open",
        "death_report",
        ["place_id"],
        unique=False,
        sqlite_where=sa.text("closed_at IS NULL"),
        postgresql_where=sa.text("closed_at IS NULL"),
    )
    op.create_index(op.f("ix_death_report_person_id"), "death_report", ["person_id"], unique=False)
    op.create_table(
        "death_ended_term",
        sa.Column("report_id", sa.Integer(), nullable=False),
        sa.Column("holding_id", sa.Integer(), nullable=False),
        sa.Column("until_on", sa.Date(), nullable=True),
        sa.ForeignKeyConstraint(
            ["holding_id"], ["role_holding.id"], name=op.f("fk_death_ended_term_holding_id")
        ),
        sa.ForeignKeyConstraint(
            ["report_id"], ["death_report.id"], name=op.f("fk_death_ended_term_report_id")
        ),
        sa.PrimaryKeyConstraint("report_id", "holding_id", name=op.f("pk_death_ended_term")),
    )
    op.create_table(
        "handover_shared_duty",
        sa.Column("handover_id", sa.Integer(), nullable=False),
        sa.Column("role", sa.Text(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("passed_at", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(
            ["handover_id"], ["handover.id"], name=op.f("fk_handover_shared_duty_handover_id")
        ),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_handover_shared_duty_person_id")),
        sa.PrimaryKeyConstraint("handover_id", "role", "person_id", name=op.f("pk_handover_shared_duty")),
    )
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_table("handover_shared_duty")
    op.drop_table("death_ended_term")
    op.drop_index(op.f("ix_death_report_person_id"), table_name="death_report")
    op.drop_index(
        "ix_death_report_open",
        table_name="death_report",
        sqlite_where=sa.text("closed_at IS NULL"),
        postgresql_where=sa.text("closed_at IS NULL"),
    )
    op.drop_table("death_report")
    triggers.create("before")
