"""0048 rebuilds suspensions and vacancies on SQLite, preserving rows and triggers; downgrading loses none."""

from __future__ import annotations

import pytest
import sqlalchemy as sa

from micro_projects.db.engine import create_engine
from micro_projects.ops import migrations
from support.downgrades import downgrade
from support.old_rows import AT, old_rows

pytestmark = pytest.mark.each_database
KEPT = ("suspension", "seat_vacancy", "by_election")
FIRST = {
    "suspension": {"ground": "defect", "text": "扶手松动", "state": "void"},
    "seat_vacancy": {"filled_at": AT},
}


def read_rows_and_triggers(engine: sa.Engine) -> tuple[object, ...]:
    with engine.connect() as connection:
        rows = [connection.exec_driver_sql(f"SELECT * FROM {table} ORDER BY id").all() for table in KEPT]
        return rows, migrations.triggers_in(connection)


def test_migration_0048_keeps_rows_and_refuses_downgrade_with_repeated_records(
    databases, database_kind
) -> None:
    engine = create_engine(databases.at_schema(database_kind, "0047"), poolclass=sa.NullPool)
    with old_rows(engine) as rows:
        for table, fields in FIRST.items():
            rows.put(table, id=7, **fields)
        rows.put("by_election", vacancy_id=7, how="elected", state="announced")
    before = read_rows_and_triggers(engine)
    for move, to in (
        (migrations.upgrade, "0048"),
        (downgrade, "0047"),
        (migrations.upgrade, "0048"),
    ):
        move(engine, to)
        assert read_rows_and_triggers(engine) == before
    for table, why in (("seat_vacancy", "vacant twice"), ("suspension", "on notice again")):
        with old_rows(engine) as rows:
            rows.put(table, **FIRST[table])
        before = read_rows_and_triggers(engine)
        with pytest.raises(ValueError, match=why):
            downgrade(engine, "0047")
        assert read_rows_and_triggers(engine) == before
