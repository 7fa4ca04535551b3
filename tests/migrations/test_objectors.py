"""The data retention job finds objectors recorded by an earlier release."""

from __future__ import annotations

import pytest
import sqlalchemy as sa

from micro_projects.db.engine import create_engine
from micro_projects.ops import migrations
from support.downgrades import downgrade
from support.old_rows import old_rows

pytestmark = pytest.mark.each_database
STRANGER, MARKED, RESIDENT, SIGNED_IN = 1, 2, 3, 4


def marked_objector_ids(engine: sa.Engine) -> list[int]:
    with engine.connect() as connection:
        query = "SELECT person_id FROM person_secret WHERE kind = 'objector' ORDER BY person_id"
        return list(connection.scalars(sa.text(query)))


def test_migration_marks_staff_entered_objectors_not_on_roll_once(databases, database_kind) -> None:
    engine = create_engine(databases.at_schema(database_kind, "0037"), poolclass=sa.NullPool)
    with old_rows(engine) as rows:
        rows.put("place", id=1, level="community", path="QH/")
        for person in (STRANGER, MARKED, RESIDENT, SIGNED_IN):
            rows.put("person", id=person, token=str(person))
        rows.put("person_secret", person_id=MARKED, kind="objector", ciphertext=b"sealed")
        rows.put("roll_entry", id=1, person_id=RESIDENT)
        for number, person in enumerate((STRANGER, STRANGER, MARKED, RESIDENT, SIGNED_IN), 1):
            fields = {"channel": "web" if person == SIGNED_IN else "letter", "standing": "affected"}
            own = {"id": number, "number": number, "code": str(number), "person_id": person}
            rows.put("objection", **own, **fields, state="withdrawn", office="officer", level=0)
    migrations.upgrade(engine, "0039")
    assert marked_objector_ids(engine) == [STRANGER, MARKED]
    downgrade(engine, "0037")
    assert marked_objector_ids(engine) == [MARKED]
