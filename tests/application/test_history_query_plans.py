"""Queries for pending work do not scan past years, according to SQLite's query plans."""

from collections.abc import Callable

import pytest
from sqlalchemy import event

from micro_projects.disclosure.open_data.feeds import sitemap_queries
from micro_projects.execution.money.bank import step_queries
from micro_projects.extensions import db
from micro_projects.supervision.audits.flags import money_queries
from micro_projects.supervision.audits.flags import queries as flag_queries
from micro_projects.supervision.evaluations import due_queries
from support.leads import count_channels

pytestmark = pytest.mark.usefixtures("inside")


def explain_queries(work: Callable[[], object]) -> str:
    """Return the plans of all queries run, one step per line."""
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


def test_evaluation_job_does_not_scan_finished_projects(clock):
    steps = explain_queries(lambda: due_queries.to_begin(clock.now()))
    assert "(state=?)" not in steps  # a search by state and id finds one row
    assert "SCAN project" not in steps


def test_finance_tasks_do_not_scan_all_ledger_entries_or_bank_lines():
    assert "(act=?)" not in explain_queries(lambda: step_queries.list_unsent_payments([1]))
    steps = explain_queries(lambda: step_queries.count_open_lines([1]))
    assert "SCAN bank_line" not in steps
    assert "(line_id=? AND undone_at=?)" in steps


def test_sitemap_does_not_scan_subjects_or_notices():
    steps = explain_queries(sitemap_queries.list_nonempty_parts)
    assert "SCAN subject" not in steps
    assert "SCAN notice" not in steps


def test_audit_flags_find_seconds_and_bank_lines_by_index(clock):
    window = flag_queries.Window(1, "FT-LH-2026", clock.now())
    assert "SCAN journal" not in explain_queries(lambda: flag_queries.counts(["QH/"], [window]))
    steps = explain_queries(lambda: money_queries.load_financial_rows(["QH/"], clock.now()))
    assert steps.count("SCAN bank_line") == 1


def test_audit_flags_count_voter_marks_without_sorting():
    steps = explain_queries(lambda: count_channels(["QH/"]))
    assert "GROUP BY" not in steps.partition("UNION ALL")[0]
