"""Keep pdf pages and doubt attachments."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0158"
down_revision = "0157"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.add_column('file', sa.Column('pdf_sha256', sa.LargeBinary(), nullable=True))
    with op.batch_alter_table('scanned_page', schema=None) as batch_op:
        batch_op.add_column(sa.Column('may_follow_id', sa.Integer(), nullable=True))
        batch_op.create_foreign_key(batch_op.f('fk_scanned_page_may_follow_id'), 'printed_sheet', ['may_follow_id'], ['id'])

    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    with op.batch_alter_table('scanned_page', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('fk_scanned_page_may_follow_id'), type_='foreignkey')
        batch_op.drop_column('may_follow_id')

    op.drop_column('file', 'pdf_sha256')
    triggers.create("before")
