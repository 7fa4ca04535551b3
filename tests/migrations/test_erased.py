"""People erased by an earlier release are erased to today's standard, without affecting others."""

from __future__ import annotations

import pytest
import sqlalchemy as sa

from micro_projects.db.engine import create_engine
from micro_projects.ops import migrations
from support.old_rows import AT, old_rows

pytestmark = pytest.mark.each_database
ERASED, MOVED, DEAD = PEOPLE = 1, 2, 3


def test_migration_clears_household_and_login_of_erased_people_only(databases, database_kind) -> None:
    engine = create_engine(databases.at_schema(database_kind, "0039"), poolclass=sa.NullPool)
    with old_rows(engine) as rows:
        rows.put("place", id=1, level="community", path="QH/")
        for person_id in PEOPLE:
            rows.put("person", id=person_id, token=str(person_id))
            rows.put("person_key", person_id=person_id, destroyed_at=AT if person_id == ERASED else None)
            rows.put("account", person_id=person_id, login=f"1380000000{person_id}")
            left = {"removed_at": AT, "removed_reason": "搬走" if person_id in (ERASED, MOVED) else "去世"}
            rows.put(
                "roll_entry",
                id=person_id,
                code=str(person_id),
                person_id=person_id,
                household="3-101",
                sex="male",
                **left,
            )
    migrations.upgrade(engine, "0040")
    with engine.connect() as connection:

        def find_person_ids(table: str, condition: str) -> list[int]:
            return list(connection.scalars(sa.text(f"SELECT person_id FROM {table} WHERE {condition}")))

        assert find_person_ids("roll_entry", "household = '' AND sex IS NULL") == [ERASED]
        assert (
            find_person_ids("account", "login NOT LIKE '138%'")
            == find_person_ids("account", "closed_at IS NOT NULL")
            == [ERASED]
        )
        assert find_person_ids("account", "password_hash = ''") == []
