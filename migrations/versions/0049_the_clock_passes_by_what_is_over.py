"""Indexes by which the clock passes by what is over."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0049"
down_revision = "0048"
branch_labels = None
depends_on = None

INDEXES = (
    ("audit_follow_up", "open", ["due_on"], "done_at IS NULL"),
    ("conversation", "state_since", ["state_since"], None),
    ("evaluation", "open", ["closed_at"], "closed_at IS NULL"),
    ("key_split", "open", ["restored_at"], "restored_at IS NULL"),
    ("merge_offer", "open", ["survivor_id"], "outcome = 'open'"),
    ("person_request", "open", ["decided_at"], "decided_at IS NULL"),
    ("proposal_count", "some", ["in_state"], "proposals > 0"),
    ("rerun", "open", ["settled_at"], "settled_at IS NULL"),
    ("round", "state_since", ["state_since"], None),
    ("round", "with_key", ["state", "key_destroyed_at"], "public_key IS NOT NULL AND key_destroyed_at IS NULL"),
    ("screening_appeal", "open", ["decided_at"], "decided_at IS NULL"),
    ("words_review", "state_since", ["state_since"], None),
)
"""Table, name, columns, and which rows it holds."""


def upgrade() -> None:
    """To this revision."""
    for table, name, columns, rows in INDEXES:
        where = sa.text(rows) if rows else None
        op.create_index(f"ix_{table}_{name}", table, columns, sqlite_where=where, postgresql_where=where)


def downgrade() -> None:
    """Back from it."""
    for table, name, _, _ in reversed(INDEXES):
        op.drop_index(f"ix_{table}_{name}", table)
