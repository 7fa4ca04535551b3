"""Every migration runs up and down on both databases, and the result matches the models."""

from __future__ import annotations

import re
import shutil

import pytest
from sqlalchemy import NullPool, event, inspect

from micro_projects.db.engine import create_engine
from micro_projects.db.triggers import TRIGGERS
from micro_projects.extensions import Base
from micro_projects.ops import migrations
from micro_projects.ops.migration_triggers import TriggerFile
from micro_projects.ops.schema import is_newest, newest
from support.downgrades import downgrade

pytestmark = pytest.mark.each_database
BODIES = "SELECT tgname, prosrc FROM pg_trigger JOIN pg_proc p ON p.oid = tgfoid WHERE NOT tgisinternal"


@pytest.fixture
def engine(databases, database_kind):
    """A migrated database: the migrations run once, each test has its copy."""
    migrated_engine = create_engine(databases.at_schema(database_kind, newest()), poolclass=NullPool)
    yield migrated_engine
    migrated_engine.dispose()


@pytest.mark.essential
def test_migrated_schema_matches_models_and_missing_trigger_is_detected(engine):
    assert is_newest(engine)
    with engine.connect() as connection:
        assert migrations.differences(connection) == [], "Run .venv/bin/python scripts/migration.py NAME"
        if engine.dialect.name != "sqlite":  # there `differences` knows guards by their names only
            stored = dict(connection.exec_driver_sql(BODIES).all())
            assert stored == {
                name: trigger.postgresql[0].split("$$")[1] for name, trigger in TRIGGERS.items()
            }

    with engine.begin() as connection:
        on = "" if engine.dialect.name == "sqlite" else " ON journal"
        connection.exec_driver_sql(f"DROP TRIGGER journal_no_delete{on}")
    with engine.connect() as connection:
        assert ("trigger", "journal_no_delete") in migrations.differences(connection)


@pytest.mark.essential
def test_direct_creation_gives_the_same_schema_as_the_migrations(engine, databases, database_kind):
    created = create_engine(databases.bare(database_kind), poolclass=NullPool)
    migrations.upgrade(created)
    assert is_newest(created)
    with created.connect() as connection:
        assert migrations.differences(connection) == []
    for read in (
        read_columns,
        read_check_constraints,
        read_indexes,
        read_statistics_targets,
        read_table_options,
    ):
        assert read(engine) == read(created), read.__name__
    with engine.connect() as connection:  # a new database would lack whatever only a migration adds
        assert migrations.triggers_in(connection) == set(TRIGGERS)
        assert not [
            table for table in Base.metadata.sorted_tables if connection.execute(table.select()).first()
        ]


def test_interrupted_creation_leaves_an_empty_database(databases, database_kind):
    engine = create_engine(databases.bare(database_kind), poolclass=NullPool)

    @event.listens_for(engine, "before_cursor_execute")
    def interrupt_last_statement(connection, cursor, statement, *_):
        if statement.startswith("INSERT INTO alembic_version"):
            raise InterruptedError

    with pytest.raises(InterruptedError):
        migrations.upgrade(engine)
    assert migrations.is_empty(engine)


def read_columns(engine):
    """Return each column's type and default, except defaults with which a migration only filled existing rows."""
    declared = {
        (table.name, column.name)
        for table in Base.metadata.sorted_tables
        for column in table.columns
        if column.server_default is not None
    }
    return {
        (table, column["name"]): (
            str(column["type"]),
            (table, column["name"]) in declared and column["default"],
        )
        for (_, table), columns in inspect(engine).get_multi_columns().items()
        for column in columns
    }


def read_table_options(engine):
    """Return how each table is stored, such as SQLite's WITHOUT ROWID, which hides the order of ballots."""
    query = (
        "SELECT name, sql LIKE '%WITHOUT ROWID%', sql LIKE '%AUTOINCREMENT%' FROM sqlite_master WHERE type = 'table'"
        if engine.dialect.name == "sqlite"
        else "SELECT relname, reloptions::text, relpersistence FROM pg_class WHERE relkind = 'r'"
    )
    with engine.connect() as connection:
        return set(connection.exec_driver_sql(query))


def read_indexes(engine):
    """Return the SQL of the partial indexes, whose conditions Alembic does not compare."""
    query = (
        "SELECT sql FROM sqlite_master WHERE type = 'index' AND sql IS NOT NULL"
        if engine.dialect.name == "sqlite"
        else "SELECT indexdef FROM pg_indexes WHERE schemaname = 'public'"
    )
    with engine.connect() as connection:
        return {sql for (sql,) in connection.exec_driver_sql(query) if " WHERE " in sql}


def read_statistics_targets(engine):
    """Of which columns PostgreSQL is told how many values to list."""
    if engine.dialect.name == "sqlite":
        return None
    with engine.connect() as connection:
        query = "SELECT attrelid::regclass::text, attname, attstattarget FROM pg_attribute WHERE attstattarget > 0"
        return set(connection.exec_driver_sql(query))


def read_check_constraints(engine):
    """Every table's checks, by name."""
    found = inspect(engine).get_multi_check_constraints()
    return {
        table: {c["name"]: " ".join(c["sqltext"].split()) for c in constraints}
        for (_, table), constraints in found.items()
        if constraints
    }


def test_full_downgrade_drops_all_tables_and_upgrade_restores_them(engine):
    tables = set(inspect(engine).get_table_names())
    downgrade(engine)
    assert set(inspect(engine).get_table_names()) <= {"alembic_version"}
    migrations.upgrade(engine)
    assert set(inspect(engine).get_table_names()) == tables


def test_generated_drop_column_migration_is_reversible_and_keeps_triggers(engine, tmp_path, monkeypatch):
    """A table that many guards speak of has a column that the models know nothing of."""
    shutil.copytree(migrations.FOLDER, tmp_path / "migrations", ignore=shutil.ignore_patterns("__pycache__"))
    monkeypatch.setattr(migrations, "FOLDER", tmp_path / "migrations")
    with engine.begin() as connection:
        connection.exec_driver_sql("ALTER TABLE proposal ADD COLUMN remark TEXT")
        triggers = migrations.triggers_in(connection)
    with engine.connect() as connection:
        path = migrations.write(connection, "drop_remark")
    assert path.stat().st_size < 2000  # the trigger SQL is in the file beside it
    assert migrate_and_inspect("head", engine, migrations.upgrade) == (False, triggers)
    assert migrate_and_inspect("-1", engine, downgrade) == (True, triggers)


@pytest.mark.parametrize("new_trigger", [False, True])
def test_a_new_nullable_column_is_added_without_recreating_triggers(
    engine, tmp_path, monkeypatch, new_trigger
):
    shutil.copytree(migrations.FOLDER, tmp_path / "migrations", ignore=shutil.ignore_patterns("__pycache__"))
    monkeypatch.setattr(migrations, "FOLDER", tmp_path / "migrations")
    with engine.begin() as connection:
        connection.exec_driver_sql("ALTER TABLE round DROP COLUMN void_ground")
        if new_trigger:
            drop = "TRIGGER {}" if engine.dialect.name == "sqlite" else "FUNCTION {}() CASCADE"
            connection.exec_driver_sql(f"DROP {drop.format('journal_no_delete')}")
        triggers = migrations.triggers_in(connection)
        path = migrations.write(connection, "add_void_ground")
    assert re.findall(r"op\.(\w+)", path.read_text()) == ["add_column", "drop_column"]
    if new_trigger:
        assert TriggerFile(path).read("after") == [TRIGGERS["journal_no_delete"]]
    else:
        assert not TriggerFile(path).path.exists()

    migrations.upgrade(engine)
    with engine.connect() as connection:
        assert migrations.differences(connection) == []
    downgrade(engine, "-1")
    with engine.connect() as connection:
        assert "void_ground" not in {column["name"] for column in inspect(connection).get_columns("round")}
        assert migrations.triggers_in(connection) == triggers


def test_a_new_column_of_user_text_repeats_only_its_own_tables_triggers(engine, tmp_path, monkeypatch):
    shutil.copytree(migrations.FOLDER, tmp_path / "migrations", ignore=shutil.ignore_patterns("__pycache__"))
    monkeypatch.setattr(migrations, "FOLDER", tmp_path / "migrations")
    with engine.begin() as connection:
        for name, trigger in TRIGGERS.items():
            if '"lesson"' in trigger.sqlite[0] or ".lesson" in trigger.sqlite[0]:
                drop = "TRIGGER {}" if engine.dialect.name == "sqlite" else "FUNCTION {}() CASCADE"
                connection.exec_driver_sql(f"DROP {drop.format(name)}")
        connection.exec_driver_sql("ALTER TABLE past_project DROP COLUMN lesson")
        written = TriggerFile(migrations.write(connection, "add_lesson"))
    assert all(trigger.name.startswith("past_project_") for trigger in written.read("after"))
    assert written.path.stat().st_size < 20_000


def migrate_and_inspect(revision, engine, run_migration):
    """Whether the column is there afterwards, and every guard."""
    run_migration(engine, revision)
    with engine.connect() as connection:
        columns = {column["name"] for column in inspect(connection).get_columns("proposal")}
        return "remark" in columns, migrations.triggers_in(connection)


def test_schema_of_later_release_counts_as_up_to_date(engine):
    """Machines are renewed one by one: whichever is not yet may be started anew meanwhile."""
    with engine.begin() as connection:
        connection.exec_driver_sql("UPDATE alembic_version SET version_num = '9999'")
    assert is_newest(engine)
    with engine.begin() as connection:
        connection.exec_driver_sql("UPDATE alembic_version SET version_num = '0001'")
    assert not is_newest(engine)


def test_generated_boolean_default_is_valid_on_both_databases(
    databases, database_kind, tmp_path, monkeypatch
):
    shutil.copytree(migrations.FOLDER, tmp_path / "migrations", ignore=shutil.ignore_patterns("__pycache__"))
    monkeypatch.setattr(migrations, "FOLDER", tmp_path / "migrations")
    before_the_column = create_engine(databases.at_schema(database_kind, "0068"), poolclass=NullPool)
    with before_the_column.connect() as connection:
        source = migrations.write(connection, "add_flag").read_text()
    assert re.search(r"by_committee.*server_default=sa\.false\(\)", source)
