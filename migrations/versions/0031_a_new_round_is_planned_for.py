"""a new round is planned for like the others.

PostgreSQL lists up to 100 values of a column, and takes any other for absent. Told to list one, it takes a round that
came after its last look for as large as the rest.
"""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0031"
down_revision = "0030"
branch_labels = None
depends_on = None

MANY_ROWS_OF_ONE = {
    "round_id": (
        "round_voter round_member roll_mark sealed_ballot cast_vote_record voting_code booth_checkin "
        "paper_serial paper_stub paper_entry paper_settlement"
    ),
    "run_id": "voting_code paper_serial paper_stub",
    "issue_id": "paper_stub",
    "pass_id": "paper_entry",
    "conversation_id": "stance stance_kept participant",
    "statement_id": "stance stance_kept bank_line",
    "lot_id": "lot_place",
}


def _list(values: int) -> None:
    if op.get_bind().dialect.name != "postgresql":
        return
    every = [(table, column) for column, tables in MANY_ROWS_OF_ONE.items() for table in tables.split()]
    for table, column in every:
        op.execute(f"ALTER TABLE {table} ALTER COLUMN {column} SET STATISTICS {values}")
    for table in sorted({table for table, _ in every}):
        if op.get_bind().scalar(sa.select(sa.exists().select_from(sa.table(table)))):
            op.execute(f"ANALYZE {table}")  # an empty one would be planned for as if it stayed so


def upgrade() -> None:
    """To this revision."""
    _list(1)


def downgrade() -> None:
    """Back from it."""
    _list(-1)
