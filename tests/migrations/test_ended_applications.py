"""0104 unlinks from the roll the applications that were never confirmed."""

import pytest
import sqlalchemy as sa

from micro_projects.ops import migrations
from support.old_rows import old_rows

pytestmark = pytest.mark.each_database


def test_migration_0104_keeps_the_person_only_of_a_confirmed_application(databases, database_kind):
    engine = sa.create_engine(databases.at_schema(database_kind, "0103"), poolclass=sa.NullPool)
    with old_rows(engine) as rows:
        rows.put("place", id=1, level="community", path="QH/")
        rows.put("person", id=1)
        for key, way in ((1, "listed"), (2, None)):
            rows.put("person_request", id=key, token=str(key), kind="register")
            rows.put("join_application", id=key, person_id=1, way=way)
    migrations.upgrade(engine, "0104")
    with engine.connect() as connection:
        stored = connection.execute(sa.text("SELECT id, person_id FROM join_application ORDER BY id"))
        assert stored.all() == [(1, 1), (2, None)]
