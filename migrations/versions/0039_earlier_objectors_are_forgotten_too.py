"""earlier objectors are forgotten too."""

from __future__ import annotations

from alembic import op

revision = "0039"
down_revision = "0038"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """To this revision."""
    op.execute(
        "INSERT INTO person_secret (person_id, kind) SELECT DISTINCT o.person_id, 'objector' FROM objection o "
        "WHERE o.channel <> 'web' "
        "AND NOT EXISTS (SELECT 1 FROM roll_entry r WHERE r.person_id = o.person_id) "
        "AND NOT EXISTS (SELECT 1 FROM person_secret s WHERE s.person_id = o.person_id AND s.kind = 'objector') "
        "AND NOT EXISTS (SELECT 1 FROM person_key k WHERE k.person_id = o.person_id AND k.wrapped IS NULL)"
    )


def downgrade() -> None:
    """Back."""
    op.execute("DELETE FROM person_secret WHERE kind = 'objector' AND ciphertext IS NULL")
