"""Add office tables."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0159"
down_revision = "0158"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Apply this migration."""
    op.create_table(
        "office_table",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("place_id", sa.Integer(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("body", sa.LargeBinary(), nullable=False),
        sa.Column("setup", sa.Text(), nullable=False),
        sa.Column("by_id", sa.Integer(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["by_id"], ["person.id"], name=op.f("fk_office_table_by_id")),
        sa.ForeignKeyConstraint(["place_id"], ["place.id"], name=op.f("fk_office_table_place_id")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_office_table")),
    )
    op.create_index(op.f("ix_office_table_place_id"), "office_table", ["place_id"], unique=False)
    op.create_table(
        "office_table_cell",
        sa.Column("table_id", sa.Integer(), nullable=False),
        sa.Column("place_id", sa.Integer(), nullable=False),
        sa.Column("row_key", sa.Text(), nullable=False),
        sa.Column("heading", sa.Text(), nullable=False),
        sa.Column("month", sa.Date(), nullable=False),
        sa.Column("text", sa.Text(), nullable=False),
        sa.Column("by_id", sa.Integer(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.ForeignKeyConstraint(["by_id"], ["person.id"], name=op.f("fk_office_table_cell_by_id")),
        sa.ForeignKeyConstraint(["place_id"], ["place.id"], name=op.f("fk_office_table_cell_place_id")),
        sa.ForeignKeyConstraint(
            ["table_id"], ["office_table.id"], name=op.f("fk_office_table_cell_table_id")
        ),
        sa.PrimaryKeyConstraint(
            "table_id", "place_id", "row_key", "heading", "month", name=op.f("pk_office_table_cell")
        ),
    )


def downgrade() -> None:
    """Revert this migration."""
    op.drop_table("office_table_cell")
    op.drop_index(op.f("ix_office_table_place_id"), table_name="office_table")
    op.drop_table("office_table")
