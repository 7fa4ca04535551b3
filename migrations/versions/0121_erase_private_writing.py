"""Erasure reaches notifications, drafts, objections and redacted originals, also of those already erased."""

from __future__ import annotations

from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0121"
down_revision = "0120"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)

GONE = "(SELECT person_id FROM person_key WHERE destroyed_at IS NOT NULL)"
ERASURES = (
    "DELETE FROM dispatch WHERE person_id IN {gone}",
    "DELETE FROM letter WHERE person_id IN {gone} AND id NOT IN (SELECT letter_id FROM own_dispute)",
    "UPDATE objection SET text = '{erased}', affected = '' WHERE person_id IN {gone}",
    "UPDATE objection_appeal SET text = '{erased}' "
    "WHERE objection_id IN (SELECT id FROM objection WHERE person_id IN {gone})",
    "UPDATE proposal SET title = '{erased}', organisation = '' WHERE version = 0 AND author_id IN {gone}",
    "UPDATE proposal_draft SET title = '{erased}', problem = '{erased}', wish = '{erased}', location = '{erased}', "
    "beneficiaries = '{erased}' WHERE proposal_id IN (SELECT id FROM proposal WHERE author_id IN {gone})",
)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    triggers.create("after")
    for statement in ERASURES:
        op.execute(statement.format(gone=GONE, erased="（已销毁）"))


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    triggers.create("before")
