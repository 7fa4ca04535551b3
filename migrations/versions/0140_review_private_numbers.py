"""List the communities whose papers or imported ledgers show a private number, and let masks reach those texts."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.kernel import pii
from micro_projects.ops.migration_triggers import TriggerFile

revision = "0140"
down_revision = "0139"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)

_CONFIRMED = "JOIN subject s ON s.id = p.project_id WHERE p.confirmed_at IS NOT NULL"
_PUBLIC_TEXTS = (
    f"SELECT s.place_id, p.party, p.payer, p.document_number, p.text, p.maintainer FROM paper p {_CONFIRMED}",  # noqa: S608
    f"SELECT s.place_id, l.name, l.invoice_number FROM paper_line l JOIN paper p ON p.id = l.paper_id {_CONFIRMED}",  # noqa: S608
    f"SELECT s.place_id, n.name FROM paper_signer n JOIN paper p ON p.id = n.paper_id {_CONFIRMED}",  # noqa: S608
    "SELECT place_id, title, batch, contractor, location FROM imported_project",
)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    reviews = op.create_table(
        "number_review",
        sa.Column("place_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["place_id"], ["place.id"], name=op.f("fk_number_review_place_id")),
        sa.PrimaryKeyConstraint("place_id", name=op.f("pk_number_review")),
    )
    place_ids = {
        place_id
        for query in _PUBLIC_TEXTS
        for place_id, *texts in op.get_bind().execute(sa.text(query))
        if any(map(pii.numbers, texts))
    }
    op.bulk_insert(reviews, [{"place_id": place_id} for place_id in sorted(place_ids)])
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_table("number_review")
    triggers.create("before")
