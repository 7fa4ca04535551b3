"""`doctor` reports nothing for unusual but valid data."""

from __future__ import annotations

import pytest
from sqlalchemy import select

from builders.projects import Works
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.places.models import Place
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.execution.money.funds import integrity as funds_integrity
from micro_projects.extensions import db
from micro_projects.voting import integrity as voting_integrity
from micro_projects.voting.paper import integrity as paper_integrity
from micro_projects.web.context import now
from micro_projects.web.transactions import begin_write
from support import integrity_checks, papers
from support.voting import VotingScenario

pytestmark = pytest.mark.founded


def redact_latest_entry(founded, kind: str) -> None:
    index = db.session.scalars(select(LogEntry.index).filter_by(kind=kind).order_by(LogEntry.index)).all()[-1]
    entry, log = redaction_queries.entry("QH", index)
    officer, district = (founded.actor(login, now()) for login in ("officer", "district"))
    with begin_write() as at:
        row = redaction_actions.request(officer, entry, log, ["facts"], "personal", "第四十七条", at)
        redaction_actions.confirm(district, row, log, at)


@pytest.fixture
def works(inside, clock, founded) -> Works:
    return Works(inside, clock, founded).begin()


@pytest.fixture
def year(inside, clock, founded) -> VotingScenario:
    story = VotingScenario(inside, clock, founded)
    story.open_cycle()
    story.advance({"长者饭堂": 60_000})
    story.to(story.freeze().opens_at)
    return story


def test_doctor_accepts_action_taken_on_day_role_ended(works: Works) -> None:
    works.screened()
    holding = db.session.scalars(select(RoleHolding).filter_by(person_id=works.as_("officer").id)).one()
    with begin_write() as at:
        place = db.session.get_one(Place, holding.place_id)
        people_actions.end_role(works.as_("admin"), place, holding, works.today(), at)
    works.pass_days(1)
    assert integrity_checks.findings() == []


@pytest.mark.each_database
def test_doctor_accepts_ledger_entry_with_redacted_disclosure(works: Works, founded) -> None:
    works.born()
    redact_latest_entry(founded, "money.commit")
    assert list(funds_integrity.postings()) == []


def test_doctor_accepts_round_with_redacted_merkle_roots(year: VotingScenario, founded) -> None:
    year.cast_many([year.codes] * 20)
    year.close()
    redact_latest_entry(founded, "round.closed")
    assert list(voting_integrity.roots()) == []


def test_doctor_accepts_redacted_paper_ballot_fingerprint(year: VotingScenario, founded) -> None:
    papers.print_sheets(year, 2)
    year.pass_days(1)
    papers.print_sheets(year, 2)
    redact_latest_entry(founded, "round.paper_printed")
    assert list(paper_integrity.fingerprints()) == []
