"""0036 reversibly corrects the cost of past projects whose final account left money owing."""

from __future__ import annotations

import pytest
import sqlalchemy as sa

from micro_projects.db.engine import create_engine
from micro_projects.ops import migrations
from support.downgrades import downgrade
from support.old_rows import old_rows

pytestmark = pytest.mark.each_database
OWED = {11: 0, 12: 7_000}


def costs(engine: sa.Engine) -> list[int]:
    with engine.connect() as connection:
        return list(connection.scalars(sa.text("SELECT cost FROM past_project ORDER BY project_id")))


def test_migration_adds_amount_owed_to_past_project_cost(databases, database_kind) -> None:
    engine = create_engine(databases.at_schema(database_kind, "0035"), poolclass=sa.NullPool)
    with old_rows(engine) as rows:
        rows.put("place", id=1, level="community", path="QH/")
        rows.put("person", id=1)
        for project, owed in OWED.items():
            rows.put("subject", id=project + 10, kind="proposal", code=f"QH-{project}", path="QH/")
            rows.put("proposal", id=project + 10, state="approved", kind="goods")
            rows.put("subject", id=project, kind="project", code=f"QH-{project}", path="QH/")
            rows.put("project", id=project, proposal_id=project + 10, state="closed", kind="goods")
            rows.put("settlement", project_id=project, paid=6_000, retention=500, owed=owed)
            rows.put("past_project", project_id=project, kind="goods", quantity=1_000, cost=6_500)
    migrations.upgrade(engine, "0036")
    assert costs(engine) == [6_500, 13_500]
    downgrade(engine, "0035")
    assert costs(engine) == [6_500, 6_500]
