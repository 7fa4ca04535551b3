"""Let meetings, forums, site visits, opinions and by-elections be recorded under their own day."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0151"
down_revision = "0150"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def _limit_visits(condition: str) -> None:
    with op.batch_alter_table("site_visit", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_site_visit_times"), type_="check")
        batch_op.create_check_constraint(batch_op.f("ck_site_visit_times"), condition)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.add_column("by_election", sa.Column("happened_on", sa.Date(), nullable=True))
    with op.batch_alter_table("council_session", schema=None) as batch_op:
        batch_op.add_column(sa.Column("announced_on", sa.Date(), nullable=True))
        batch_op.add_column(sa.Column("notice_days", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("notice_scan_id", sa.Integer(), nullable=True))
        batch_op.create_foreign_key(
            batch_op.f("fk_council_session_notice_scan_id"), "file", ["notice_scan_id"], ["id"]
        )

    op.add_column("forum", sa.Column("stated_attendance", sa.Integer(), nullable=True))
    op.add_column("opinion", sa.Column("happened_on", sa.Date(), nullable=True))
    op.add_column("site_visit_report", sa.Column("happened_on", sa.Date(), nullable=True))
    _limit_visits("report_due_at > starts_at")
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_column("site_visit_report", "happened_on")
    op.drop_column("opinion", "happened_on")
    op.drop_column("forum", "stated_attendance")
    with op.batch_alter_table("council_session", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_council_session_notice_scan_id"), type_="foreignkey")
        batch_op.drop_column("notice_scan_id")
        batch_op.drop_column("notice_days")
        batch_op.drop_column("announced_on")

    op.drop_column("by_election", "happened_on")
    _limit_visits("starts_at > at AND report_due_at > starts_at")
    triggers.create("before")
