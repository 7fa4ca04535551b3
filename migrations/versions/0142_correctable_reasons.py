"""Let corrections change the reasons given about a council seat or a count, and the copies of an objection's answer."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0142"
down_revision = "0141"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)
# Corrections are filed under a subject.
ADD_SEAT_SUBJECTS = """
    INSERT INTO subject (kind, code, place_id, path)
    SELECT 'seat', p.code || '-SEAT' || s.number, p.id, p.path
    FROM council_seat s JOIN place p ON p.id = s.place_id
    WHERE (EXISTS (SELECT 1 FROM council_member m WHERE m.seat_id = s.id AND m.left_why <> '')
        OR EXISTS (SELECT 1 FROM by_election e WHERE e.seat_id = s.id AND e.reason <> ''))
      AND NOT EXISTS (SELECT 1 FROM subject k WHERE k.kind = 'seat' AND k.code = p.code || '-SEAT' || s.number)
    ORDER BY s.id
"""


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.execute(sa.text(ADD_SEAT_SUBJECTS))
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration. The seats' subjects stay, since corrections may refer to them."""
    triggers.drop("after")
    triggers.create("before")
