"""The set-up wizard's six people, of whom one is a worker, run a vote on paper by following their tasks."""

import re

import pytest
from journeys.test_small_council_year import BATCH, Year
from sqlalchemy import select

from builders.sole_community import PLACE
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.queries import actor
from micro_projects.community.people.roll.resident_actions import Details, add_resident
from micro_projects.community.places.queries import community
from micro_projects.extensions import db
from micro_projects.voting.paper import numbers, sheet_queries
from micro_projects.voting.rounds.models import Round
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]
ROUND = f"/rounds/{BATCH}-R1"
PAPER = f"{ROUND}/paper"


def list_paper_tasks(browser):
    return set(re.findall(f'href="{PAPER}/([a-z]+)"', browser.client.get("/desk").text))


def test_six_people_hand_in_enter_settle_and_count_paper_ballots(app, clock):
    year = Year(app, clock, decided_by="residents")
    worker, moderator, finance, officer = (
        year.staff[role] for role in ("worker", "moderator", "finance", "officer")
    )
    with app.app_context(), begin_write() as now:
        holder_id = db.session.scalars(select(RoleHolding.person_id).filter_by(role="worker")).one()
        for name in ("周春兰", "周秋菊"):
            add_resident(actor(holder_id, now), community(PLACE), Details(name, household="6栋101"), now)
    year.open()
    year.propose()
    year.screen()
    year.wait_until(year.post(f"{BATCH}-D1"))
    year.submit("moderator", f"/c/{PLACE}/2026/summary", "/summary")
    year.wait_until(year.post(f"{BATCH}-D2"))
    with app.app_context():
        round_id, opens_at, closes_at = db.session.execute(
            select(Round.id, Round.opens_at, Round.closes_at)
        ).one()
    year.wait_until(max(opens_at, clock.at))

    worker.submit(PAPER, "/paper", sheets="2")
    run = worker.get(f"{PAPER}/runs/1").form("/sheets.pdf")
    worker.client.post(run.action, data=run.values)
    worker.submit(f"{PAPER}/runs/1", "/count")
    worker.submit(f"{PAPER}/stacks", "/out", first=numbers.stub(1), last=numbers.stub(2), purpose="counter")
    for page, end, field in (
        (f"{PAPER}/hand-in", "/hand-in", "who"),
        (f"{ROUND}/letters", "/find", "household"),
    ):
        found = worker.submit(page, end, **{field: "6栋101"}).text
        assert "周春兰" in found
        assert "周秋菊" in found
    for number, flat in enumerate(("6栋101", "5栋601"), 1):
        found = worker.submit(f"{PAPER}/hand-in", "/hand-in", who=flat)
        worker.submit(
            found, "/voter", voter=found.form("/voter").choices["voter"][0], stub=numbers.stub(number)
        )
    year.wait_until(closes_at)

    with app.app_context():
        serials = sheet_queries.serials(round_id)
    for typist, marks in ((worker, "1"), (finance, "2")):
        assert list_paper_tasks(typist) == {"entry"}
        typist.submit(f"{PAPER}/entry", "/entry", serial=serials[0], marks="1")
        typist.submit(f"{PAPER}/entry", "/entry", serial=serials[1], marks=marks)
        typist.submit(f"{PAPER}/entry", "/entry/finish")
        assert not list_paper_tasks(typist)
    assert list_paper_tasks(officer) == {"differences"}
    officer.submit(f"{PAPER}/differences/{serials[1]}", serials[1], marks="1")
    assert list_paper_tasks(worker) == list_paper_tasks(moderator) == {"finish"}
    assert "开始录入" not in worker.get(PAPER).text
    worker.submit(f"{PAPER}/finish", "/finish", in_box="2")
    year.wait(minutes=5)
    with app.app_context():
        assert db.session.get(Round, round_id).state == "counted"
