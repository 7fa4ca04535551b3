"""A proposal's page asks few questions in every state; what every page asks is counted as each role opens it."""

from __future__ import annotations

import pytest
from flask import Flask
from sqlalchemy import select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal
from support.statements import VISITOR, counted

pytestmark = [pytest.mark.seeded, pytest.mark.slow, pytest.mark.xdist_group("played")]


def test_a_proposals_page_keeps_it_in_every_state(app: Flask) -> None:
    with app.app_context():
        query = select(SubjectRow.code, Proposal.state).join(Proposal, Proposal.id == SubjectRow.id)
        pages = [(f"/proposals/{row.code}", row.state) for row in db.session.execute(query)]
    client = app.test_client()
    client.get(pages[0][0])  # what is read once for all: the calendar, the map
    asked = {}
    for path, state in pages:
        with counted() as said:
            if client.get(path).status_code == 200:
                asked[path, state] = len(said)
    assert {state for _, state in asked} >= {"approved", "not_funded", "screened_out", "not_seconded"}
    assert not {page: n for page, n in asked.items() if n > VISITOR}


def test_the_count_counts(app: Flask) -> None:
    client = app.test_client()
    with counted() as asked:
        client.get("/")
    assert asked
    assert all(statement.startswith("SELECT") for statement in asked)
