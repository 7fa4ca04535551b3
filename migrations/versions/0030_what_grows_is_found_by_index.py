"""what grows is found by index."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0030"
down_revision = '0029'
branch_labels = None
depends_on = None

OF_ALL = (
    ("contract", "project_id"),
    ("dispatch", "channel", "at"),
    ("lot", "place_id"),
    ("paying_account", "path"),
    ("payment_request", "invoice_number"),
    ("payment_reversal", "request_id"),
    ("quotation", "contractor_id"),
    ("service_rating", "place_id"),
    ("sign_in_attempt", "at"),
    ("termination", "project_id"),
    ("variation", "contract_id"),
    ("voting_code", "round_id"),
)
OF_GIVEN = (
    ("bank_match", "rule_id"),
    ("payee_account", "contractor_id"),
    ("payee_account", "pledge_id"),
    ("payment_request", "mending_id"),
    ("proposal", "carried_from_id"),
)


def upgrade() -> None:
    """To this revision."""
    for table, *columns in OF_ALL:
        op.create_index("_".join(["ix", table, *columns]), table, columns)
    for table, column in OF_GIVEN:
        given = sa.text(f"{column} IS NOT NULL")
        op.create_index(f"ix_{table}_{column}", table, [column], sqlite_where=given, postgresql_where=given)


def downgrade() -> None:
    """Back from it."""
    for table, *columns in (*OF_ALL, *OF_GIVEN):
        op.drop_index("_".join(["ix", table, *columns]), table)
