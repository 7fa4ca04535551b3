"""A change to the models has its migration. tests/migrations/ checks the migrations themselves, on both databases."""

from sqlalchemy import NullPool

from micro_projects.db.engine import create_engine
from micro_projects.ops import migrations, schema


def test_migrations_lead_to_the_tables_and_triggers_of_the_models(tmp_path):
    engine = create_engine(f"sqlite:///{tmp_path}/migrated.sqlite3", poolclass=NullPool)
    migrations.upgrade(engine, schema.newest())
    with engine.connect() as connection:
        differences = migrations.differences(connection)
    assert not differences, "Run .venv/bin/python scripts/migration.py NAME"
