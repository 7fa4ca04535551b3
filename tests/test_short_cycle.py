"""One short cycle over HTTP: a resident's proposal is deliberated, voted on, approved, contracted and paid."""

import pytest

from micro_projects.demo import deliberating, executing, meeting, proposing, resolving
from micro_projects.demo.filling import browser
from micro_projects.demo.ideas import LAST_YEAR
from micro_projects.demo.stage import Stage
from micro_projects.demo.year import FIT, Year
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.project import queries as project_queries
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.fast]


@pytest.fixture
def stage(app, founded, clock):
    demo_stage = Stage(app, clock, lambda: browser(app), PASSWORD, lambda line: None)
    yield demo_stage
    demo_stage.close()


@pytest.mark.each_database
def test_a_proposal_becomes_a_paid_project(app, stage):
    year, idea = Year(stage, 2026), LAST_YEAR[0]
    year.open_cycle()
    year.propose((idea,))
    [code] = year.codes
    proposing.screen(stage, code, reason=FIT)
    stage.until(lambda: proposing.is_posted(stage, f"{year.code}-D1"), 60, "the first notice")
    proposing.see_through(stage, f"{year.code}-D1")

    stage.until(lambda: year.in_state("deliberating") == [code], 30, "deliberation")
    stage.go(year._at("deliberating_from", 10))
    deliberating.opine(stage, code, idea.price, idea.counted)
    meeting.hold(stage, year.place, lambda text: (13, 2, 1))
    proposing.see_through(stage, f"{year.code}-D2")

    deliberating.meet_conditions(stage, code)
    vote = f"{year.code}-R1"
    stage.until(lambda: resolving.state_of(stage, vote) == "open", 60, "the vote")
    for login in resolving.VOTERS[:30]:
        resolving.cast(stage, vote, login, [code])
    stage.until(lambda: resolving.state_of(stage, vote) == "counted", 30, "the count")
    year.adopt()
    assert year.in_state("approved") == [code]

    work = executing.known(stage, code)
    executing.register(stage)
    executing.draw_supervisors(stage, [work])
    executing.procure(stage, [work])
    executing.contract(stage, [work])

    assert work.advance.fen > 0
    with app.app_context():
        assert funds_queries.balance(project_queries.project(code).id, "paid") == work.advance
    assert str(work.advance) in stage.by("").get(f"/projects/{code}/payments/1").text
