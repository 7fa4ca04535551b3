"""A page's database work, measured in SQLite steps, does not grow with the number of proposals."""

from itertools import count

import pytest
from sqlalchemy import event

from micro_projects.extensions import db
from support.code import ROOT

pytestmark = pytest.mark.seeded
STEPS = 100


def test_page_query_cost_does_not_grow_with_proposal_count(app, database_url, monkeypatch):
    monkeypatch.syspath_prepend(str(ROOT / "benchmarks"))
    from pages import ENDED, PAGES, add_proposals, in_bulk

    client, taken = app.test_client(), count()
    with app.app_context():

        @event.listens_for(db.engine, "checkout")
        def counting(connection, *_):
            connection.set_progress_handler(lambda: next(taken) < 0, STEPS)

    def cost(path):
        assert client.get(path).status_code == 200
        before = next(taken)
        client.get(path)
        return (next(taken) - before) * STEPS

    def costs(proposals):
        in_bulk(database_url, lambda connection: add_proposals(connection, proposals))
        return {name: cost(path) for name, path in (PAGES | ENDED).items()}

    few, many = costs(50), costs(2_000)
    assert few["list"] > 3 * STEPS  # proves that steps are being counted
    assert {name: steps for name, steps in many.items() if steps > few[name] + 2_000} == {}
