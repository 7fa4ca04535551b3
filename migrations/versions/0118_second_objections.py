"""Let staff enter an objection for somebody who has a confidential one open, which a refusal would reveal."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0118"
down_revision = "0117"
branch_labels = None
depends_on = None

IS_OPEN = "state IN ('received', 'acknowledged', 'rejected')"


def upgrade() -> None:
    """Apply this migration."""
    _replace_indexes(["shielded"], f"{IS_OPEN} AND (NOT shielded OR channel = 'web')")


def downgrade() -> None:
    """Revert this migration."""
    _replace_indexes([], IS_OPEN)


def _replace_indexes(more: list[str], among: str) -> None:
    for name, columns, target in (
        ("uq_objection_open_procedure", [], "NULL"),
        ("uq_objection_open_subject", ["subject_id"], "NOT NULL"),
    ):
        where = sa.text(f"{among} AND subject_id IS {target}")
        op.drop_index(name, table_name="objection")
        op.create_index(
            name,
            "objection",
            ["notice_id", "person_id", *columns, *more],
            unique=True,
            sqlite_where=where,
            postgresql_where=where,
        )
