"""Run one migration on a test's own data, without walking the chain between it and today's schema."""

from __future__ import annotations

from alembic import command

from micro_projects.extensions import db
from micro_projects.ops import migrations
from support.downgrades import downgrade


def find_revision(slug: str) -> str:
    """Return the number of the migration with this name."""
    [path] = (migrations.FOLDER / "versions").glob(f"????_{slug}.py")
    return path.name.partition("_")[0]


def downgrade_alone(revision: str) -> None:
    """Revert only migration `revision`. Later migrations must have left the tables that it changes usable."""
    db.session.rollback()
    with db.engine.connect() as connection:
        command.stamp(migrations.config(connection), revision)
        connection.commit()
    downgrade(db.engine, "-1")
