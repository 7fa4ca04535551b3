"""The work of a project's pages grows no faster than what they show."""

from collections import Counter
from contextlib import contextmanager
from datetime import timedelta

import pytest
from sqlalchemy import event

from builders import papers
from builders.paper_pages import PaperPages
from builders.papers import line, paper, record
from micro_projects.execution.money.bank.comparison.queries import list_payments
from micro_projects.execution.papers.models import PaperLine, PaperScan
from micro_projects.execution.payables.queries import find_held
from micro_projects.execution.project.updates.queries import load_histories
from micro_projects.extensions import Base, db
from micro_projects.supervision.oversight.visits.actions import post_update
from micro_projects.supervision.oversight.visits.update_rules import Progress
from micro_projects.web.transactions import begin_write
from support.statements import record_statements

pytestmark = pytest.mark.founded


def count_queries(work):
    with record_statements() as statements:
        work()
    return len(statements)


@contextmanager
def count_loaded():
    loaded = Counter()

    def note(row, _context):
        loaded[type(row)] += 1

    event.listen(Base, "load", note, propagate=True)
    try:
        yield loaded
    finally:
        event.remove(Base, "load", note)


def test_papers_page_makes_no_query_for_each_missing_invoice(approved):
    staff = PaperPages(approved)
    record(approved, paper(approved, "payment", yuan=601))
    staff.open()
    few = count_queries(staff.open)
    record(approved, *(paper(approved, "payment", yuan=yuan) for yuan in range(602, 606)))
    assert count_queries(staff.open) == few <= 32
    assert staff.open().text.count("有或将会有，稍后补录") == 5


def test_printing_a_form_loads_no_parts_of_confirmed_papers(approved):
    receipt = line("街坊商店", 300, day=approved.today())
    record(approved, paper(approved, "reimbursement", yuan=300, lines=[receipt]))
    with count_loaded() as loaded:
        PaperPages(approved).print("payment", party="设计室", amount="900")
    assert (loaded[PaperLine], loaded[PaperScan]) == (0, 0)
    assert loaded.total() > 0


def test_holds_of_money_owed_take_one_query(approved):
    project_id = approved.project.id
    assert count_queries(lambda: find_held([project_id], approved.today())) == 1


def test_comparison_makes_no_query_for_each_batch(works):
    works.born()
    record(works, paper(works, "payment", yuan=601))
    cycle = works.cycle
    with record_statements() as statements:
        payments = list_payments(cycle)
    assert [payment.amount.fen for payment in payments] == [-601_00]
    assert sum("posting.cycle_id IN (SELECT" in statement for statement in statements) == 1
    assert not any("posting.cycle_id = ?" in statement for statement in statements)


def test_an_update_finds_its_redaction_without_reading_the_other_entries(approved):
    project_id = approved.project.id

    def count_steps_after(updates):
        for _update in range(updates):
            approved.clock.forward(timedelta(minutes=1))
            with begin_write() as now:
                post_update(approved.as_(papers.TYPIST), approved.project, Progress("继续铺砖"), now)
        steps, connection = [], db.session.connection().connection.driver_connection
        connection.set_progress_handler(lambda: steps.append(1), 10)
        load_histories([project_id])
        connection.set_progress_handler(None, 0)
        return len(steps)

    _warming, first, second, third = map(count_steps_after, (1, 1, 8, 8))
    assert third - second <= 1.05 * (second - first)
