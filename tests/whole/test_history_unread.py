"""What years leave behind is not read to say what waits today: asked of SQLite's own plans."""

from collections.abc import Callable

import pytest
from sqlalchemy import event

from micro_projects.extensions import db
from micro_projects.supervision.evaluations import clock_queries

pytestmark = pytest.mark.usefixtures("inside")


def plan(work: Callable[[], object]) -> str:
    """The steps of all that it asks, one a line."""
    asked = []

    def hear(_connection, _cursor, statement, values, *_):
        if statement.startswith(("SELECT", "WITH")):
            asked.append((f"EXPLAIN QUERY PLAN {statement}", values))

    event.listen(db.engine, "before_cursor_execute", hear)
    work()
    event.remove(db.engine, "before_cursor_execute", hear)
    assert asked
    return "".join(f"{row[-1]}\n" for one in asked for row in db.session.connection().exec_driver_sql(*one))


def test_the_clock_asks_no_project_that_is_over_for_its_evaluation(clock):
    assert "ix_project_state" not in plan(lambda: clock_queries.to_begin(clock.now()))
