"""Revert migrations, which a site never does: it goes back to a copy of its database."""

from alembic import command
from sqlalchemy.engine import Engine

from micro_projects.db.engine import configure_engine
from micro_projects.ops import migrations


def downgrade(engine: Engine, to: str = "base") -> None:
    with configure_engine(engine).connect() as connection:
        command.downgrade(migrations.config(connection), to)
        connection.commit()
