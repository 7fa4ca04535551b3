"""A delayed notice of the cycle rules reduces neither the proposal period nor the budget."""

from __future__ import annotations

from datetime import datetime, timedelta

import pytest
from sqlalchemy import select

from builders import cycles as cycle_makers
from builders.objections import Objecting, latest_notice
from builders.proposals import OTHER, TEXT, Story
from builders.visitors import Visits
from micro_projects.community.audit_trail.integrity import transitions
from micro_projects.community.messaging.models import Announcement
from micro_projects.cycles import actions as cycle_actions
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.browsing import browser
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections import decision_actions
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.extensions import db
from micro_projects.proposals.proposal import urgent_actions
from micro_projects.web.formatting import last_minute, short_deadline
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]
PLANNED = timedelta(days=21)


@pytest.fixture
def year(inside, clock, founded) -> Story:
    return Story(inside, clock, founded)


def window(year: Story):
    return cycle_queries.phases(year.cycle_id)["proposing"]


def count_postponements(year: Story) -> int:
    return [entry.kind for entry in log_queries.entries_of(year.cycle.ref)].count("cycle.postponed")


def was_proposing_announced() -> bool:
    return any("proposing-began" in key for key in db.session.scalars(select(Announcement.key)))


def wait_until_ruleset_takes_effect(year: Story) -> None:
    for _ in range(90):
        if log_queries.newest(year.cycle_id, "C1")[1].released_at:
            return
        assert not was_proposing_announced()
        year.pass_days(1)
    raise AssertionError(year.cycle.state)


def assert_window_was_postponed(year: Story, left: timedelta = PLANNED) -> None:
    assert (year.cycle.state, was_proposing_announced()) == ("open", True)
    assert window(year).ends_at - year.now >= left
    phases = cycle_queries.phases(year.cycle_id)
    assert phases["deliberating"].starts_at - window(year).ends_at == timedelta(days=9)
    assert year.submitted().state == "submitted"
    assert list(transitions()) == []
    told = Visits(year.app, year.clock).sees("resident01", "/log/QH/entries")
    assert f"征集到{last_minute(window(year).ends_at)}为止" in told


def test_proposal_window_is_postponed_when_ruleset_objection_outlasts_it(year: Story) -> None:
    year.cycle_id = cycle_makers.opened(year.founded, year.now).id
    draft = year.draft(who="resident03")
    with begin_write() as now:
        said = objection_actions.ObjectionInput(year.cycle.ref, "资金池写错了")
        made = objection_actions.file_objection(
            year.as_("resident02"), log_queries.newest(year.cycle_id, "C1")[0], said, now
        )
    by = next(one for one in map(year.as_, ("officer", "officer2", "district")) if one.id == made.handler_id)
    with begin_write() as now:
        decision_actions.acknowledge(by, made, now)
    year.pass_days(13)
    with begin_write() as now:
        decision_actions.decide(by, made, "fact", "属实，已更正。", now)
    wait_until_ruleset_takes_effect(year)
    assert_window_was_postponed(year)
    assert draft.state == "draft"
    assert count_postponements(year) <= 2


def test_proposal_window_is_postponed_when_cycle_opens_late(year: Story) -> None:
    moderator = year.as_("moderator")
    with begin_write() as now:
        cycle = cycle_actions.plan(
            moderator, year.founded.place(), 2026, Ruleset(), cycle_makers.dates(now), now
        )
        cycle_actions.apply_council_decision(cycle.id, True, moderator, now)
    year.cycle_id = cycle.id
    year.clock.forward(timedelta(days=30))
    with begin_write() as now:
        cycle_actions.open_cycle(year.as_("officer"), cycle, now)
    wait_until_ruleset_takes_effect(year)
    assert_window_was_postponed(year, PLANNED - timedelta(days=5))  # nobody looked into the letter box
    assert count_postponements(year) == 1


def read_announced_window(year: Story) -> tuple[datetime, datetime]:
    phases = browser(year.app).get("/notices/FT-LH-2026-C1.json").json()["facts"]["phases"]
    (proposing,) = (phase for phase in phases if phase["phase"] == "proposing")
    return datetime.fromisoformat(proposing["starts_at"]), datetime.fromisoformat(proposing["ends_at"])


def test_rules_notice_gives_the_dates_that_its_own_period_allows(year: Story) -> None:
    moderator = year.as_("moderator")
    with begin_write() as now:
        dates = cycle_makers.dates(now) | {"proposing": (now, now + timedelta(days=10))}
        cycle = cycle_actions.plan(moderator, year.founded.place(), 2026, Ruleset(), dates, now)
        cycle_actions.apply_council_decision(cycle.id, True, moderator, now)
    year.cycle_id, visits = cycle.id, Visits(year.app, year.clock)
    preview = visits.sees("officer", "/c/FT-LH/2026/open")
    with begin_write() as now:
        cycle_actions.open_cycle(year.as_("officer"), cycle, now)
    opens, ends = latest_notice(cycle, "C1").gate_confirmed_at, window(year).ends_at
    assert ends - opens > timedelta(days=9)
    assert read_announced_window(year) == (opens, ends)
    assert last_minute(ends) in preview
    assert "顺延8天" in preview
    assert "已顺延" not in visits.sees("", "/notices/FT-LH-2026-C1")


def test_later_postponement_is_marked_on_the_notice_and_on_receipts(year: Story) -> None:
    year.begin()
    visits, path = Objecting(year), "/notices/FT-LH-2026-C1"
    make_due(year.app)
    sheet = browser(year.app).get(f"{path}.pdf").content
    receipt = f"/proposals/{year.submitted().code}/receipt"
    assert "已顺延" not in visits.sees("resident01", receipt)
    visits.takes_up(visits.letter(latest_notice(year.cycle, "C1"), "procedure"))
    year.pass_days(10)
    mark = f"已顺延，提案征集于{last_minute(window(year).ends_at)}截止"
    assert mark in visits.sees("", path)
    assert mark in visits.sees("resident01", receipt)
    assert read_announced_window(year)[1] == window(year).ends_at
    assert browser(year.app).get(f"{path}.pdf").content != sheet


def test_proposal_window_is_postponed_when_outage_covers_it(year: Story) -> None:
    year.cycle_id = cycle_makers.opened(year.founded, year.now).id
    year.clock.forward(timedelta(days=30))
    year.pass_days(1)
    wait_until_ruleset_takes_effect(year)
    assert_window_was_postponed(year)


def test_urgent_order_does_not_prevent_postponing_proposal_window(year: Story) -> None:
    year.cycle_id = cycle_makers.opened(year.founded, year.now).id
    with begin_write() as now:
        urgent_actions.order(year.as_("officer"), year.as_("worker1").id, year.cycle, TEXT, now, matter=None)
    year.clock.forward(timedelta(days=30))
    year.pass_days(1)
    wait_until_ruleset_takes_effect(year)
    assert window(year).ends_at - year.now >= PLANNED


def test_cycle_page_shows_notice_end_as_deadline_for_ruleset_review(year: Story) -> None:
    moderator = year.as_("moderator")
    with begin_write() as now:
        dates = cycle_makers.dates(now + timedelta(days=40))
        cycle = cycle_actions.plan(moderator, year.founded.place(), 2026, Ruleset(), dates, now)
        cycle_actions.apply_council_decision(cycle.id, True, moderator, now)
        cycle_actions.open_cycle(year.as_("officer"), cycle, now)
    ends = short_deadline(log_queries.newest(cycle.id, "C1")[0].ends_at)
    page = Visits(year.app, year.clock).opens("resident01", "/c/FT-LH/2026")
    assert f"{ends} 截止" in page.text


def test_proposal_window_is_unchanged_with_week_left_and_no_objection(year: Story) -> None:
    began = year.now
    year.begin()
    assert (window(year).starts_at, window(year).ends_at, count_postponements(year)) == (
        began,
        began + PLANNED,
        0,
    )
    year.pass_days(30)
    assert count_postponements(year) == 0


@pytest.mark.parametrize(("one_is_in", "outcome"), [(False, "rejected"), (True, "rejected"), (True, "fact")])
def test_late_paper_objection_to_ruleset_leaves_week_for_proposals(
    year: Story, one_is_in: bool, outcome: str
) -> None:
    year.begin()
    first = year.submitted(OTHER, "resident02") if one_is_in else None
    draft, visits = year.draft(who="resident03"), Objecting(year)
    at = visits.takes_up(visits.letter(latest_notice(year.cycle, "C1"), "procedure"))
    year.pass_days(10)
    assert "欢迎您提出社区里的急事" not in visits.sees("", "/c/FT-LH/2026")
    assert "对实施细则的异议办结以前不能提案" in visits.sees("", "/log/QH/entries")
    visits.decides(at, outcome)
    while db.session.scalar(select(log_queries.holding("C1", year.cycle_id))):
        year.pass_days(1)
    assert window(year).ends_at - year.now >= timedelta(days=7)
    assert (draft.state, year.submitted().state) == ("draft", "submitted")
    assert first is None or first.state == "submitted"
    ends = window(year).ends_at
    year.pass_days(7)
    assert window(year).ends_at == ends


def test_paper_objection_found_after_proposal_window_does_not_reopen_it(year: Story) -> None:
    year.begin().seconded()
    year.pass_days(8)
    Objecting(year).letter(latest_notice(year.cycle, "C1"), "procedure")
    year.pass_days(1)
    assert count_postponements(year) == 0
