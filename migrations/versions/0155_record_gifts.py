"""Gifts to a year's money, and contributions that had arrived when their agreement was recorded."""

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0155"
down_revision = "0154"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)

ACCOUNTS = (
    *("batch_in", "batch_out", "brought", "carried", "committed", "contracted", "contributed", "finished", "grant"),
    *("paid", "pool", "reserved", "retention", "returned", "unspent", "urgent_reserve", "variation_reserve"),
)
SOURCES = ("batch_in", "brought", "contributed", "grant")


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.add_column("pledge", sa.Column("reported_on", sa.Date(), nullable=True))
    op.add_column("pledge", sa.Column("reported_reference", sa.Text(), server_default="", nullable=False))
    op.add_column("top_up", sa.Column("donor", sa.Text(), server_default="", nullable=False))
    allow_sources("donated")
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    if op.get_bind().execute(sa.text("SELECT id FROM top_up WHERE donor <> ''")).first():
        raise ValueError("gifts are recorded, which the older version would take for grants")
    triggers.drop("after")
    allow_sources()
    op.drop_column("top_up", "donor")
    op.drop_column("pledge", "reported_reference")
    op.drop_column("pledge", "reported_on")
    triggers.create("before")


def allow_sources(*added: str) -> None:
    """Replace the constraints that list account kinds. SQLite rebuilds the table, so its triggers are set aside."""
    kinds, sources = (tuple(sorted((*names, *added))) for names in (ACCOUNTS, SOURCES))
    checks = {
        "ck_ledger_account_kind": f"kind IN {kinds}",
        "ck_ledger_account_balance": f"(balance <= 0 AND kind IN {sources}) OR (balance >= 0 AND kind NOT IN {sources})",
    }
    kept = []
    if op.get_context().dialect.name == "sqlite":
        query = "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND instr(sql, 'ledger_account')"
        kept = op.get_bind().exec_driver_sql(query).all()
    for name, _ in kept:
        op.execute(f"DROP TRIGGER {name}")
    with op.batch_alter_table("ledger_account") as batch_op:
        for name, condition in checks.items():
            batch_op.drop_constraint(batch_op.f(name), type_="check")
            batch_op.create_check_constraint(batch_op.f(name), condition)
    for _, statement in kept:
        op.get_bind().exec_driver_sql(statement)
