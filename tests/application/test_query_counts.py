"""A proposal's page makes few queries in every state. test_roles.py counts the queries of all pages."""

from __future__ import annotations

import sqlite3
from contextlib import closing

import pytest
from flask import Flask
from sqlalchemy import event, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.server import scheduler
from micro_projects.web.context import now
from support.founded import PASSWORD
from support.statements import DISCUSSION, PROPOSAL, record_statements

pytestmark = [pytest.mark.seeded, pytest.mark.slow, pytest.mark.xdist_group("played")]

DELIVERY = 2
"""What an approved proposal adds: its project, and the last photo of the work."""


def test_proposal_page_stays_within_query_budget_in_every_state(app: Flask) -> None:
    with app.app_context():
        query = select(SubjectRow.code, Proposal.state).join(Proposal, Proposal.id == SubjectRow.id)
        pages = [(f"/proposals/{row.code}", row.state) for row in db.session.execute(query)]
    client = app.test_client()
    client.get(pages[0][0])  # warms the calendar and map caches
    counts = {}
    for path, state in pages:
        with record_statements() as statements:
            page = client.get(path)
            if page.status_code == 200:
                counts[path, state] = len(statements) - (DISCUSSION if 'class="post"' in page.text else 0)
                counts[path, state] -= DELIVERY if state == "approved" else 0
    assert {state for _, state in counts} >= {"approved", "not_funded", "screened_out", "not_seconded"}
    assert not {page: n for page, n in counts.items() if n > PROPOSAL}


def find_replanned_queries(database: str, asked: dict[str, tuple]) -> list[str]:
    """Return the queries that SQLite plans again on a second run, detected through its authoriser callback."""
    authorizations, again = [], []
    with closing(sqlite3.connect(database)) as connection:
        connection.set_authorizer(lambda *what: authorizations.append(what) or sqlite3.SQLITE_OK)
        for question in (sql for sql in asked if sql.startswith(("SELECT", "WITH"))):
            connection.execute(question, asked[question]).fetchall()
            assert authorizations
            authorizations.clear()
            connection.execute(question, asked[question]).fetchall()
            again += [question] if authorizations else []
    return again


def record_queries(app: Flask) -> tuple[str, dict[str, tuple]]:
    """Return the database and a record of all later queries."""
    with app.app_context():
        engine = db.engine
    usual = {"SELECT id FROM place WHERE code > ? AND name > ?": ("A", "")}
    if find_replanned_queries(engine.url.database, usual):
        pytest.skip("this SQLite plans anew for any bound range")
    asked = {}
    event.listen(
        engine, "before_cursor_execute", lambda *event_args: asked.setdefault(event_args[2], event_args[3])
    )
    return engine.url.database, asked


def test_sqlite_reuses_query_plans_of_common_pages(app: Flask) -> None:
    """Columns in a partial index's condition must be compared with a `fixed` value."""
    database, asked = record_queries(app)
    for login in ("resident01", "finance"):
        client = app.test_client()
        client.post("/sign-in", data={"login": login, "password": PASSWORD})
        for path in ("/", "/desk", "/c/FT-LH", "/c/FT-LH/2026/proposals", "/proposals/FT-LH-2026-001"):
            assert client.get(path).status_code == 200
    assert find_replanned_queries(database, asked) == []


def test_sqlite_reuses_query_plans_of_scheduler(app: Flask) -> None:
    """This includes the queries of idle jobs."""
    database, asked = record_queries(app)
    scheduler.tick(app)
    with app.app_context():
        for job in scheduler.jobs():
            list(job.due(now()))
    assert find_replanned_queries(database, asked) == []


def test_query_counter_records_a_requests_selects(app: Flask) -> None:
    client = app.test_client()
    with record_statements() as asked:
        client.get("/")
    assert asked
    assert all(statement.startswith("SELECT") for statement in asked)
