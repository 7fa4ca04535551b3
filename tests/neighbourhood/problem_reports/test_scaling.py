"""Query counts do not grow with service requests, and a thousand overdue ones are each escalated once."""

from __future__ import annotations

from datetime import timedelta

import pytest
from neighbourhood.test_pages import signed_in

from builders.problem_reports import Neighbourhood, insert_request_copies
from micro_projects.extensions import db
from micro_projects.server.scheduler import tick
from support.statements import record_statements

pytestmark = [pytest.mark.founded, pytest.mark.integration]


ADDRESSES = ("/c/FT-LH/matters", "/c/FT-LH/matters?show=open", "/c/FT-LH/matters/new", "/desk", "/supervise")


def test_query_count_is_independent_of_number_of_reports(here: Neighbourhood, client) -> None:
    def count_queries(address: str) -> int:
        client.get(address)
        with record_statements() as statements:
            assert client.get(address).status_code == 200
        return len(statements)

    signed_in(client, "worker1")
    first = here.trouble("太吵")
    insert_request_copies(first, 100)
    addresses = (*ADDRESSES, f"/matters/{first.code}")
    before = [count_queries(url) for url in addresses]
    insert_request_copies(first, 5_000)
    assert [count_queries(url) for url in addresses] == before


def test_one_tick_escalates_1000_overdue_reports_once_each(here: Neighbourhood, client) -> None:
    report = here.trouble()
    insert_request_copies(report, 999)
    here.clock.forward(timedelta(days=4))
    db.session.rollback()
    with record_statements() as statements:
        tick(here.app)
    count_sql = "SELECT COUNT(*), COUNT(DISTINCT matter_id) FROM matter_turn WHERE act = 'overdue' AND office = 'officer'"
    assert tuple(db.session.execute(db.text(count_sql)).one()) == (1000, 1000)
    assert tick(here.app) == 0
    assert len(statements) < 7_000
