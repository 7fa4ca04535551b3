"""Opening further batches of a year, and closing the year."""

from dataclasses import replace
from datetime import timedelta

import pytest

from builders.batches import open_batch
from builders.cycles import dates
from builders.projects import Works
from builders.visitors import Visits
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.cycles import actions, queries
from micro_projects.cycles.rules import MACHINE
from micro_projects.cycles.ruleset.definition import ALWAYS_ON, Ruleset
from micro_projects.execution.money.funds.statement import closing_actions
from micro_projects.execution.money.funds.year.queries import find_available, load_year_totals
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.integrity_checks import findings

pytestmark = pytest.mark.founded
FORM = "/c/FT-LH/2026/batches/new"
BUDGET = Money.yuan(2_000_000)


@pytest.fixture
def story(inside, clock, founded):
    return Works(inside, clock, founded).begin()


@pytest.fixture
def visits(story):
    return Visits(story.app, story.clock)


def load_totals(story):
    return load_year_totals(story.cycle.place_id, 2026)


def end_batch(story):
    for _ in range(3):
        story.pass_days(20)
    assert story.cycle.state == "ended"


def test_next_batch_reuses_rules_without_granting_budget_again(story, visits):
    assert visits.sends("worker1", FORM, cut_off="2026-04-30") == "/c/FT-LH/2026B2"
    second = queries.cycle("FT-LH", "2026B2")
    assert (second.state, second.pack) == ("open", replace(story.cycle.pack, **ALWAYS_ON))
    assert findings() == []
    assert load_totals(story).total == BUDGET
    assert "2026年第2批" in visits.sees("", "/notices/FT-LH-2026B2-C1")
    visits.sends("moderator", FORM, 422, cut_off="2026-04-30")  # a colleague had the same idea
    for slug in ("2026B1", "2026B02", "2026B3"):
        visits.sees("", f"/c/FT-LH/{slug}", 404)


def test_form_refuses_bad_dates_other_people_and_unopened_years(story, visits):
    for day in ("2026-03-20", "2027-12-31", "9999-12-31", "soon"):
        assert day in visits.sends("moderator", FORM, 422, cut_off=day)
    visits.sends("resident01", FORM, 403, cut_off="2026-04-30")
    assert visits.sees("moderator", "/c/FT-LH/2027/batches/new", 409).refusal == "no_first_batch"
    assert len(queries.list_batches(story.cycle.place_id, 2026)) == 1


def test_changed_rules_go_to_the_council_and_cannot_change_the_budget(visits):
    url = "/c/FT-LH/cycles/new?batch_of=2026"
    values = visits.opens("moderator", url).form("", frozenset({"seconders"})).values
    values = {**values, "seconders": "3", "confirm": "1"}
    assert (
        read_refusal(visits.sends("moderator", url, 422, **values | {"pool": "3000000"}))
        == "year_rule_changed"
    )
    assert visits.sends("moderator", url, **values) == "/c/FT-LH/2026B2"
    second = queries.cycle("FT-LH", "2026B2")
    assert (second.state, second.pack.seconders) == ("planned", 3)
    assert values.keys().isdisjoint(ALWAYS_ON)
    assert all(getattr(second.pack, name) for name in ALWAYS_ON)
    visits.sends("moderator", url, 409, **values)


def test_money_of_an_ended_batch_stays_available_until_the_year_is_over(story, visits):
    end_batch(story)
    with begin_write() as now:
        closing_actions.close_past_years(CLOCK_ACTOR, now)  # as at every start of the server
    second = open_batch(story)
    assert find_available(second.cycle_id, "pool") == Money.yuan(1_800_000)
    end_batch(second)
    assert load_totals(story).unspent == ZERO
    story.pass_days(200)
    assert load_totals(story).unspent == BUDGET
    visits.sees("moderator", FORM, 409)
    assert findings() == []


@pytest.mark.each_database
def test_year_stays_open_while_a_batch_runs_into_the_next(story):
    end_batch(story)
    story.clock.forward(timedelta(days=220))
    second = open_batch(story)
    story.pass_days(15)
    assert (story.now.year, load_totals(story).unspent) == (2027, ZERO)
    end_batch(second)
    assert load_totals(story).unspent == BUDGET


def test_officer_closes_the_year_early_once_every_batch_has_ended(story, visits):
    visits.sends("officer", "/c/FT-LH/2026/batches/close", 409)
    end_batch(story)
    visits = Visits(story.app, story.clock)
    page = visits.presses("officer", "/c/FT-LH/2026/batches", "/close")
    assert "开启下一批" not in page.text
    assert load_totals(story).unspent == BUDGET
    visits.sees("moderator", FORM, 409)
    assert "预计纳入2027年第1批办理" in visits.sees("", "/c/FT-LH/pool")


def test_doctor_finds_new_rules_that_skipped_the_council(story):
    by, rules = story.as_("moderator"), Ruleset(seconders=1).frozen().decode()
    with begin_write() as now:
        cycle = actions.save_plan(by, story.founded.place(), 2026, 2, rules, dates(now), now)
        for step in ("repeat", "open_batch"):
            apply_transition(cycle, MACHINE, step, by=by, at=now)
        actions.start_cycle(by, cycle, now)
    assert findings() == ["cycle FT-LH-2026B2 has new rules, but the council did not vote on them"]
