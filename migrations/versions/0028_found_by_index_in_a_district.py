"""found by index in a district."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0028"
down_revision = '0027'
branch_labels = None
depends_on = None

OF_ALL = (("contract", "contractor_id"), ("notice", "log_index"), ("notice", "place_id"))
OF_GIVEN = (("proposal", "entered_by"), ("proposal", "merged_into_id"))


def upgrade() -> None:
    """To this revision."""
    for table, column in OF_ALL:
        op.create_index(f"ix_{table}_{column}", table, [column])
    for table, column in OF_GIVEN:
        given = sa.text(f"{column} IS NOT NULL")
        op.create_index(f"ix_{table}_{column}", table, [column], sqlite_where=given, postgresql_where=given)


def downgrade() -> None:
    """Back from it."""
    for table, column in (*OF_ALL, *OF_GIVEN):
        op.drop_index(f"ix_{table}_{column}", table)
