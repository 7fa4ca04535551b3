"""What years leave behind is not read to say what waits today: asked of SQLite's own plans."""

from collections.abc import Callable

import pytest
from sqlalchemy import event

from micro_projects.compat.legacy import supervision
from micro_projects.disclosure.open_data.feeds import sitemap_queries
from micro_projects.execution.bank import desk_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor, Holding
from micro_projects.supervision.audits.flags import money_queries
from micro_projects.supervision.audits.flags import queries as flag_queries
from micro_projects.supervision.evaluations import clock_queries

pytestmark = pytest.mark.usefixtures("inside")
FINANCE = Actor(1, "", (Holding("finance", 2, "QH/FT/"),), ())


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
    return "".join(
        f"{row[-1]}\n" for query in asked for row in db.session.connection().exec_driver_sql(*query)
    )


def test_the_clock_asks_no_project_that_is_over_for_its_evaluation(clock):
    assert "ix_project_state" not in plan(lambda: clock_queries.to_begin(clock.now()))


def test_finance_reads_neither_every_payments_posting_nor_others_lines():
    assert "(act=?)" not in plan(lambda: desk_queries.to_order(FINANCE))
    steps = plan(lambda: desk_queries.to_decide(FINANCE))
    assert "SCAN bank_line" not in steps
    assert "(line_id=? AND undone_at=?)" in steps


def test_the_sitemap_walks_through_no_keys():
    steps = plan(sitemap_queries.filled)
    assert "SCAN subject" not in steps
    assert "SCAN notice" not in steps


def test_the_flags_find_seconds_and_denied_lines_by_index(clock):
    window = flag_queries.Window(1, "FT-LH-2026", clock.now())
    assert "SCAN journal" not in plan(lambda: flag_queries.counts(["QH/"], [window]))
    steps = plan(lambda: money_queries.money(["QH/"], clock.now()))
    assert steps.count("SCAN bank_line") == 1


def test_the_flags_count_the_marks_of_a_round_without_sorting_them():
    steps = plan(lambda: supervision.channels(["QH/"]))
    assert "GROUP BY" not in steps.partition("UNION ALL")[0]
