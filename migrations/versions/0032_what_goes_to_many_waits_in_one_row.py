"""what goes to many waits in one row."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0032"
down_revision = "0031"
branch_labels = None
depends_on = None

SAID = ("at", "msgid", "facts", "url", "subject_id", "weight", "tell_at")


def upgrade() -> None:
    """To this revision."""
    op.create_table(
        "mailing",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("people", sa.Text(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("msgid", sa.Text(), nullable=False),
        sa.Column("facts", sa.Text(), nullable=False),
        sa.Column("url", sa.Text(), nullable=False),
        sa.Column("subject_id", sa.Integer(), nullable=True),
        sa.Column("weight", sa.Integer(), nullable=False),
        sa.Column("tell_at", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(["subject_id"], ["subject.id"], name=op.f("fk_mailing_subject_id")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_mailing")),
    )


def downgrade() -> None:
    """Back from it; what waits becomes letters first."""
    mailing = sa.table("mailing", *map(sa.column, ("id", "people", *SAID)))
    letter = sa.table("letter", *map(sa.column, ("person_id", *SAID)))
    connection = op.get_bind()
    for row in connection.execute(sa.select(mailing).order_by(mailing.c.id)).mappings().all():
        said = {name: row[name] for name in SAID}
        connection.execute(sa.insert(letter), [said | {"person_id": int(one)} for one in row["people"].split()])
    op.drop_table("mailing")
