"""An objection filed on a shared phone has a code, and does not collide with a confidential one."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0136"
down_revision = "0135"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Apply this migration."""
    op.add_column("objection", sa.Column("reading_code", sa.LargeBinary(), nullable=True))
    _replace_indexes("(channel = 'web' AND reading_code IS NULL)")


def downgrade() -> None:
    """Revert this migration."""
    _replace_indexes("channel = 'web'")
    op.drop_column("objection", "reading_code")


def _replace_indexes(is_own: str) -> None:
    among = f"state IN ('received', 'acknowledged', 'rejected') AND (NOT shielded OR {is_own})"
    for name, columns, target in (
        ("uq_objection_open_procedure", [], "NULL"),
        ("uq_objection_open_subject", ["subject_id"], "NOT NULL"),
    ):
        where = sa.text(f"{among} AND subject_id IS {target}")
        op.drop_index(name, table_name="objection")
        op.create_index(
            name,
            "objection",
            ["notice_id", "person_id", *columns, "shielded"],
            unique=True,
            sqlite_where=where,
            postgresql_where=where,
        )
