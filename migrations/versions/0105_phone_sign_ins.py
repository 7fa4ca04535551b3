"""Store the hashed tokens of remembered phones."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0105"
down_revision = "0104"
branch_labels = None
depends_on = None


def upgrade() -> None:
    """Apply this migration."""
    op.create_table(
        "phone_sign_in",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("token_hash", sa.LargeBinary(), nullable=False),
        sa.Column("phone", sa.LargeBinary(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("epoch", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_phone_sign_in_person_id")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_phone_sign_in")),
        sa.UniqueConstraint("token_hash", name=op.f("uq_phone_sign_in_token_hash")),
    )
    op.create_index(op.f("ix_phone_sign_in_person_id"), "phone_sign_in", ["person_id"], unique=False)
    op.create_index(op.f("ix_phone_sign_in_phone"), "phone_sign_in", ["phone"], unique=False)


def downgrade() -> None:
    """Revert this migration."""
    op.drop_index(op.f("ix_phone_sign_in_phone"), table_name="phone_sign_in")
    op.drop_index(op.f("ix_phone_sign_in_person_id"), table_name="phone_sign_in")
    op.drop_table("phone_sign_in")
