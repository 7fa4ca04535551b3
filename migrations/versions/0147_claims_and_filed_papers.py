"""Follow claims, list the assets of a handover, and let an application be printed before approval."""

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0147"
down_revision = "0146"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table('paper_claim',
    sa.Column('paper_id', sa.Integer(), nullable=False),
    sa.Column('drafted_on', sa.Date(), nullable=False),
    sa.Column('step', sa.Text(), nullable=False),
    sa.Column('step_on', sa.Date(), nullable=False),
    sa.Column('typed_on', sa.Date(), nullable=False),
    sa.Column('remark', sa.Text(), nullable=False),
    sa.CheckConstraint("step IN ('drafted', 'handed_in', 'returned')", name=op.f('ck_paper_claim_step')),
    sa.ForeignKeyConstraint(['paper_id'], ['paper.id'], name=op.f('fk_paper_claim_paper_id')),
    sa.PrimaryKeyConstraint('paper_id', name=op.f('pk_paper_claim'))
    )
    op.add_column('paper_line', sa.Column('quantity', sa.Text(), server_default='', nullable=False))
    with op.batch_alter_table('printed_sheet', schema=None) as batch_op:
        batch_op.add_column(sa.Column('proposal_id', sa.Integer(), nullable=True))
        batch_op.alter_column('project_id',
               existing_type=sa.INTEGER(),
               nullable=True)
        batch_op.create_index(batch_op.f('ix_printed_sheet_proposal_id'), ['proposal_id'], unique=False)
        batch_op.create_foreign_key(batch_op.f('fk_printed_sheet_proposal_id'), 'proposal', ['proposal_id'], ['id'])

    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    with op.batch_alter_table('printed_sheet', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('fk_printed_sheet_proposal_id'), type_='foreignkey')
        batch_op.drop_index(batch_op.f('ix_printed_sheet_proposal_id'))
        batch_op.alter_column('project_id',
               existing_type=sa.INTEGER(),
               nullable=False)
        batch_op.drop_column('proposal_id')

    op.drop_column('paper_line', 'quantity')
    op.drop_table('paper_claim')
    triggers.create("before")
