"""Keep every sign-in as a token that can be ended, not only those of remembered phones."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0113"
down_revision = "0112"
branch_labels = None
depends_on = None

_COLUMNS = ("token_hash", "phone", "person_id", "epoch", "told_up_to")


def upgrade() -> None:
    """Apply this migration."""
    _move("phone_sign_in", "sign_in", needs_phone=False)


def downgrade() -> None:
    """Revert this migration."""
    _move("sign_in", "phone_sign_in", needs_phone=True)


def _move(old: str, new: str, *, needs_phone: bool) -> None:
    op.create_table(
        new,
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("token_hash", sa.LargeBinary(), nullable=False),
        sa.Column("phone", sa.LargeBinary(), nullable=not needs_phone),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("epoch", sa.Integer(), nullable=False),
        sa.Column("told_up_to", sa.Integer(), server_default="0", nullable=False),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f(f"fk_{new}_person_id")),
        sa.PrimaryKeyConstraint("id", name=op.f(f"pk_{new}")),
        sa.UniqueConstraint("token_hash", name=op.f(f"uq_{new}_token_hash")),
    )
    op.create_index(op.f(f"ix_{new}_person_id"), new, ["person_id"], unique=False)
    op.create_index(op.f(f"ix_{new}_phone"), new, ["phone"], unique=False)
    # The order says who was first on a phone.
    source, target = (sa.table(name, *map(sa.column, ("id", *_COLUMNS))) for name in (old, new))
    rows = sa.select(*source.c[_COLUMNS]).where(source.c.phone.is_not(None)).order_by(source.c.id)
    op.execute(target.insert().from_select(_COLUMNS, rows))
    op.drop_table(old)
