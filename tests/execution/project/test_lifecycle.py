"""One project and its money, from creation to closing (X1–X11)."""

from __future__ import annotations

from datetime import timedelta

import pytest
from supervision.audits.test_lifecycle import read_latest_log_part

from builders.projects import Works
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.project import queries
from micro_projects.kernel.money import Money

pytestmark = [pytest.mark.founded, pytest.mark.fast]


def get_project_balances(works: Works) -> dict[str, int]:
    return {kind: money.fen // 100 for kind, money in funds_queries.balances(works.project.id).items()}


@pytest.mark.each_database
def test_project_states_and_balances_from_approval_to_closing(works: Works) -> None:
    works.born()
    assert works.project.state == "funded"
    assert get_project_balances(works) == {"committed": 18_000}
    works.registered().procuring().quoted(contractor1=16_000).awarded()
    works.contracted()
    assert get_project_balances(works) == {"committed": 0, "contracted": 16_000}
    works.executing().paid("advance", 4_000)
    works.verified(1).paid("milestone", 3_000, 1)
    assert get_project_balances(works) == {
        "committed": 0,
        "contracted": 9_000,
        "paid": 6_910,
        "retention": 90,
    }
    works.verified(2).accepted()
    assert works.project.state == "accepted"
    works.paid("milestone", 7_000, 2)
    works.settled()
    assert works.project.state == "settled"
    assert get_project_balances(works) == {"committed": 0, "contracted": 0, "paid": 13_700, "retention": 300}
    settlement = queries.settlement(works.project.id)
    assert settlement is not None
    assert settlement.remainder == Money.yuan(2_000)
    assert '"signing_savings":200000' in read_latest_log_part("notice.E4", "facts")
    works.evaluating()
    assert works.project.state == "evaluating"
    works.answered(8, 2)
    works.pass_days(16)
    assert works.project.state == "closed"
    works.pass_days(360)
    works.paid("retention", 300)
    assert get_project_balances(works) == {"committed": 0, "contracted": 0, "paid": 14_000, "retention": 0}
    assert {"E1", "E3", "E4", "E5"} <= {n.kind for n in log_queries.of_subject(works.project.id)}
    assert funds_queries.reconcile() == []


def test_monthly_progress_notice_is_posted_even_without_activity(works: Works) -> None:
    works.to_execution()
    works.pass_days(40)
    posted = [n for n in log_queries.of_subject(works.project.id) if n.kind == "E2"]
    assert posted
    assert len({n.code for n in posted}) == len(posted)
    assert works.now - timedelta(days=40) <= posted[-1].posted_at
