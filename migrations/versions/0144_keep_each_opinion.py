"""Keep every member's answer to a dispute until two agree, instead of only the latest."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0144"
down_revision = "0143"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)

MOVE = """
INSERT INTO dispute_opinion (dispute_id, examiner_id, outcome, facts_json)
SELECT id, proposed_by, proposed_outcome, proposed_json FROM own_dispute
WHERE closed_at IS NULL AND proposed_by IS NOT NULL AND proposed_outcome IS NOT NULL
"""
KEEP_ONE = """
UPDATE own_dispute SET (proposed_by, proposed_outcome, proposed_json) = (
    SELECT examiner_id, outcome, facts_json FROM dispute_opinion
    WHERE dispute_id = own_dispute.id ORDER BY examiner_id LIMIT 1
)
WHERE closed_at IS NULL AND id IN (SELECT dispute_id FROM dispute_opinion)
"""


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "dispute_opinion",
        sa.Column("dispute_id", sa.Integer(), nullable=False),
        sa.Column("examiner_id", sa.Integer(), nullable=False),
        sa.Column("outcome", sa.Text(), nullable=False),
        sa.Column("facts_json", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(
            ["dispute_id"], ["own_dispute.id"], name=op.f("fk_dispute_opinion_dispute_id")
        ),
        sa.ForeignKeyConstraint(["examiner_id"], ["person.id"], name=op.f("fk_dispute_opinion_examiner_id")),
        sa.PrimaryKeyConstraint("dispute_id", "examiner_id", name=op.f("pk_dispute_opinion")),
    )
    op.execute(MOVE)
    with op.batch_alter_table("own_dispute", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_own_dispute_proposed_by"), type_="foreignkey")
        batch_op.drop_column("proposed_json")
        batch_op.drop_column("proposed_outcome")
        batch_op.drop_column("proposed_by")

    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    with op.batch_alter_table("own_dispute", schema=None) as batch_op:
        batch_op.add_column(sa.Column("proposed_by", sa.INTEGER(), nullable=True))
        batch_op.add_column(sa.Column("proposed_outcome", sa.TEXT(), nullable=True))
        batch_op.add_column(
            sa.Column("proposed_json", sa.TEXT(), server_default=sa.text("'{}'"), nullable=False)
        )
        batch_op.create_foreign_key(
            batch_op.f("fk_own_dispute_proposed_by"), "person", ["proposed_by"], ["id"]
        )

    op.execute(KEEP_ONE)
    op.drop_table("dispute_opinion")
    triggers.create("before")
