"""Queries about one area, measured in SQLite steps, do not grow with another's history."""

import sqlite3
from collections.abc import Callable
from contextlib import closing

import pytest

from micro_projects.community.places import queries as place_queries
from micro_projects.execution.money.bank import queries as bank_queries
from micro_projects.execution.money.bank import step_queries
from micro_projects.extensions import db
from micro_projects.supervision.audits.flags import cap_queries, catalogue, money_queries
from micro_projects.supervision.audits.flags import queries as flag_queries
from micro_projects.web.context import now
from support.code import ROOT
from support.leads import load_projects, load_rulesets

pytestmark = [pytest.mark.played, pytest.mark.usefixtures("inside")]
OWN, NEIGHBOUR = "QH/FT/FT-LH/", "QH/FT/FT-XM/"
YEARS = 3


def count_sqlite_steps(work: Callable[[], object]) -> int:
    """Of the second time: the first reads what tables there are."""
    taken = []
    work()
    connection = db.session.connection().connection.driver_connection
    connection.set_progress_handler(lambda: taken.append(1), 1)
    work()
    connection.set_progress_handler(None, 0)
    db.session.rollback()
    return len(taken)


@pytest.fixture
def live_on(database_url, tmp_path, monkeypatch) -> Callable[[], None]:
    """Gives the played community more years like the one it had, as the district's benchmark does."""
    monkeypatch.syspath_prepend(str(ROOT / "benchmarks"))
    from filled import Size, add_past_years

    def add_years() -> None:
        past = str(tmp_path / "past.sqlite3")
        with closing(sqlite3.connect(database_url.removeprefix("sqlite:///"))) as connection:
            connection.execute("VACUUM INTO ?", (past,))
            triggers = connection.execute("SELECT name FROM sqlite_master WHERE type = 'trigger'").fetchall()
            connection.execute("BEGIN")
            for (name,) in triggers:
                connection.execute(f'DROP TRIGGER "{name}"')
            connection.commit()
            add_past_years(connection, past, Size(1, years=YEARS))

    return add_years


def measure_extra_steps_per_year(
    asked: dict[str, Callable[[], object]], live_on: Callable[[], None]
) -> dict[str, int]:
    """By how many steps each takes longer for a year more."""
    before = {name: count_sqlite_steps(work) for name, work in asked.items()}
    live_on()
    return {name: (count_sqlite_steps(work) - before[name]) // YEARS for name, work in asked.items()}


def test_finance_query_cost_is_independent_of_other_areas_history(live_on):
    neighbour_ids = db.session.scalars(place_queries.ids_below(NEIGHBOUR)).all()
    asked = {
        "desk": lambda: (
            step_queries.list_unsent_payments(neighbour_ids),
            step_queries.list_refunds(neighbour_ids),
        ),
        "order": lambda: bank_queries.to_order(NEIGHBOUR),
        "own": lambda: bank_queries.to_order(OWN),
    }
    more = measure_extra_steps_per_year(asked, live_on)
    assert more.pop("own") > 150  # so they are counted
    assert max(more.values()) < 40, more  # a year's two contributions


def test_flag_query_cost_is_independent_of_other_areas_history(live_on):
    rulesets = load_rulesets([OWN])
    asked = {
        "projects": lambda: load_projects([NEIGHBOUR], rulesets),
        "near the cap": lambda: cap_queries.near_cap([NEIGHBOUR], rulesets),
        "notices": lambda: flag_queries.list_notice_postings([NEIGHBOUR], now()),
        "money": lambda: money_queries.load_financial_rows([NEIGHBOUR], now()),
        "own": lambda: money_queries.load_financial_rows([OWN], now()),
    }
    more = measure_extra_steps_per_year(asked, live_on)
    assert more.pop("own") > 1_000  # so they are counted
    assert max(more.values()) < 5, more


def test_flag_data_of_only_active_community_equals_district_data(live_on):
    live_on()

    def read(path: str) -> list[object]:
        rows = (
            load_projects([path], {}),
            *money_queries.load_financial_rows([path], now()),
            flag_queries.list_notice_postings([path], now()),
        )
        return [*rows, catalogue.evaluate_flags([path], now())]

    assert read(OWN) == read("QH/FT/") == read("QH/")
    assert sum(map(bool, read(OWN))) >= 5
