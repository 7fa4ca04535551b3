"""Date money and record instalments."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0148"
down_revision = "0147"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table('instalment',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('cycle_id', sa.Integer(), nullable=False),
    sa.Column('number', sa.Integer(), nullable=False),
    sa.Column('amount', sa.BigInteger(), nullable=False),
    sa.Column('happened_on', sa.Date(), nullable=False),
    sa.Column('file_id', sa.Integer(), nullable=False),
    sa.Column('recorded_by', sa.Integer(), nullable=False),
    sa.Column('recorded_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('decided_by', sa.Integer(), nullable=True),
    sa.Column('decided_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('confirmed', sa.Boolean(), nullable=True),
    sa.Column('is_withdrawn', sa.Boolean(), nullable=False),
    sa.CheckConstraint('(decided_at IS NULL) = (confirmed IS NULL) AND (decided_at IS NULL) = (decided_by IS NULL)', name=op.f('ck_instalment_decided')),
    sa.CheckConstraint('amount > 0', name=op.f('ck_instalment_amount')),
    sa.CheckConstraint('decided_by <> recorded_by OR NOT confirmed', name=op.f('ck_instalment_two_people')),
    sa.ForeignKeyConstraint(['cycle_id'], ['cycle.id'], name=op.f('fk_instalment_cycle_id')),
    sa.ForeignKeyConstraint(['decided_by'], ['person.id'], name=op.f('fk_instalment_decided_by')),
    sa.ForeignKeyConstraint(['file_id'], ['file.id'], name=op.f('fk_instalment_file_id')),
    sa.ForeignKeyConstraint(['recorded_by'], ['person.id'], name=op.f('fk_instalment_recorded_by')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_instalment')),
    sa.UniqueConstraint('cycle_id', 'number', name=op.f('uq_instalment_cycle_id_number'))
    )
    op.add_column('money_freeze', sa.Column('ordered_on', sa.Date(), nullable=True))
    op.add_column('money_freeze', sa.Column('thaw_ordered_on', sa.Date(), nullable=True))
    op.add_column('pledge', sa.Column('agreed_on', sa.Date(), nullable=True))
    op.add_column('top_up', sa.Column('happened_on', sa.Date(), nullable=True))
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_column('top_up', 'happened_on')
    op.drop_column('pledge', 'agreed_on')
    op.drop_column('money_freeze', 'thaw_ordered_on')
    op.drop_column('money_freeze', 'ordered_on')
    op.drop_table('instalment')
    triggers.create("before")
