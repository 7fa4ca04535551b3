"""the erased keep no door and no login; ended terms are found by their day."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0040"
down_revision = "0039"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """To this revision; nobody can choose a login with a space in it."""
    ends = sa.text("until_on IS NOT NULL")
    op.create_index(
        "ix_role_holding_until_on", "role_holding", ["until_on"], sqlite_where=ends, postgresql_where=ends
    )
    op.execute(
        "UPDATE roll_entry SET household = '', age_band = NULL, sex = NULL "
        "WHERE person_id IN (SELECT person_id FROM person_key WHERE destroyed_at IS NOT NULL)"
    )
    op.execute(
        "UPDATE account SET login = 'erased ' || CAST(person_id AS TEXT), closed_at = COALESCE(closed_at, "
        "(SELECT k.destroyed_at FROM person_key k WHERE k.person_id = account.person_id)) "
        "WHERE person_id IN (SELECT person_id FROM person_key WHERE destroyed_at IS NOT NULL)"
    )


def downgrade() -> None:
    """Back; what is gone stays gone."""
    op.drop_index("ix_role_holding_until_on", "role_holding")
