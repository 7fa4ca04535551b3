"""0109 marks the suspensions that the scheduler started, running or imposed, and no others."""

from __future__ import annotations

from datetime import timedelta

import pytest
import sqlalchemy as sa

from micro_projects.db.engine import create_engine
from micro_projects.ops import migrations
from support.old_rows import AT, old_rows


@pytest.mark.each_database
def test_only_the_schedulers_suspensions_await_review(databases, database_kind) -> None:
    engine = create_engine(databases.at_schema(database_kind, "0108"), poolclass=sa.NullPool)
    imposed = {"state": "imposed", "begins_at": AT, "ends_at": AT + timedelta(days=365)}
    with old_rows(engine) as rows:
        rows.put("suspension", project_id=1, ground="defect", **imposed)
        rows.put("suspension", project_id=2, ground="defect", state="noticed")
        rows.put("suspension", project_id=3, ground="defect", state="void")
        rows.put("suspension", project_id=4, ground="replaced", **imposed)
        rows.put("suspension", project_id=5, ground="defect", text="催了三次", **imposed)
        rows.put("mending", project_id=5, reason="催了三次")
    migrations.upgrade(engine, "0109")
    with engine.connect() as connection:
        marked = connection.scalars(sa.text("SELECT project_id FROM suspension WHERE awaits_review"))
        assert sorted(marked) == [1, 2]
