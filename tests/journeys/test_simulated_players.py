"""The simulated players report what goes wrong instead of working around it."""

from collections import Counter
from datetime import datetime, timedelta
from pathlib import Path
from random import Random
from types import SimpleNamespace

import httpx
import pytest
from click.testing import CliRunner

from builders.bank import Bank
from builders.papers import paper, record
from micro_projects.cli.main import cli
from micro_projects.demo.browsing import browser
from micro_projects.demo.simulation import (
    catalogue,
    checks,
    handover_mishaps,
    papers,
    procedure_mishaps,
    restoring,
    tour,
)
from micro_projects.demo.simulation.answers import SENTENCE, fill_form
from micro_projects.demo.simulation.engine import Engine
from micro_projects.demo.simulation.installation import SUCCESSOR
from micro_projects.demo.simulation.pages import DeadEndError, Page
from micro_projects.demo.simulation.player import Player, Task
from micro_projects.kernel.money import Money
from support import ballot
from support.founded import PASSWORD

PAGE = """<main><form method="post" action="/other"></form><h2 id="here">标题</h2><form method="post" action="/save">
<input name="title" value="坡道" required><input name="note"><textarea name="reason" required></textarea>
<input name="day" type="date" required><input name="receipts-1-seller" required><input name="amount" value="1">
<input type="radio" name="passed" value="no" disabled><input type="radio" name="passed" value="yes">
<input type="file" name="photo" required></form></main>"""


def test_a_player_keeps_suggestions_and_fills_in_only_what_is_required():
    page = Page(httpx.Response(200, html=PAGE, request=httpx.Request("GET", "http://localhost/")))
    values, files = fill_form(
        page.find_form(anchor="here"), {"amount": "2"}, datetime.fromisoformat("2026-03-02T09:00+08:00")
    )
    assert {name: value for name, (value,) in values.items() if value} == {
        "title": "坡道",
        "reason": SENTENCE,
        "day": "2026-03-02",
        "amount": "2",
        "passed": "yes",
    }
    assert list(files) == ["photo"]


@pytest.mark.founded
def test_a_refusal_or_a_missing_form_is_a_dead_end(app, clock):
    player = Player("worker1", browser(app), clock)
    page = player.open("/sign-in")
    with pytest.raises(DeadEndError, match="POST /sign-in: 4"):
        player.submit(page, "/sign-in", {"login": "worker1", "password": "wrong"})
    with pytest.raises(DeadEndError, match="has no form"):
        player.submit(page, "/release")


@pytest.mark.founded
def test_open_records_are_counted_in_the_database(inside, clock, founded):
    assert checks.list_open_records() == []
    works = Bank(inside, clock, founded).begin()
    works.oversee()
    works.to_execution().paid("advance", 4_000)
    expected = {"cycle: open", "project: executing", "project duty: deliver", "unsent payment: ¥4,000.00"}
    assert expected <= set(checks.list_open_records())


@pytest.mark.founded
def test_a_player_says_that_a_missing_contract_does_not_exist(inside, clock, founded):
    works = Bank(inside, clock, founded).begin()
    works.oversee()
    works.born(Money.yuan(30_000), "works")
    record(works, paper(works, "payment", yuan=26_000))
    player = Player("worker1", browser(inside), clock)
    player.submit(player.open("/sign-in"), "/sign-in", {"login": "worker1", "password": PASSWORD})
    (task,) = (task for task in player.list_tasks() if task.url.endswith("#open"))
    papers.enter_papers(SimpleNamespace(papers={task.code: {}}), player, task, {})
    assert task not in player.list_tasks()
    assert "此前没有合同记录" in player.open(f"/projects/{task.code}").response.text


@pytest.mark.parametrize("seed", [12, 13])
def test_players_find_leave_and_resignation_through_the_staff_menu(app, clock, seed):
    world = tour.create_world(app, clock, seed, print)
    clock.forward(timedelta(days=1))
    task = Task("", "", "", "", ready=True, optional=False, stuck=False, people=[], time=None)
    worker = world.get_player("worker")
    assert procedure_mishaps.resign_seat(world, worker, task)
    procedure_mishaps.resign_office(world, world.get_player("officer"), task)
    procedure_mishaps.take_leave(world, worker, task)
    assert (world.resigned, set(world.absences)) == ({"officer"}, {"worker"})


@pytest.mark.parametrize("seed", [12, 13])
def test_the_administrator_finds_the_form_of_a_reelection(app, clock, seed):
    world = tour.create_world(app, clock, seed, print)
    clock.forward(timedelta(days=1))
    task = Task("", "", "", "", ready=True, optional=False, stuck=False, people=[], time=None)
    handover_mishaps.reelect_council(world, world.get_player("finance"), task)
    assert world.pending[-1].trigger == "handover.issue_slips"


def test_thirty_seeds_choose_every_mishap_and_the_manual_lists_each():
    chosen = {mishap.name for seed in range(1, 31) for mishap in catalogue.choose_mishaps(Random(seed))}
    assert chosen == {mishap.name for mishap in catalogue.MISHAPS}
    manual = (Path(__file__).parents[2] / "docs/development/simulated-years.md").read_text()
    assert [name for name in chosen if f"`{name}`" not in manual] == []


@pytest.mark.parametrize("options", ["--seed 3", "--json", "--mishaps --simplified", "--mishaps --seed x"])
def test_tour_rejects_options_that_do_not_go_together(options):
    result = CliRunner().invoke(cli, ["tour", *options.split()])
    assert result.exit_code == 2
    assert "--mishaps" in result.output or "--seed" in result.output


def test_an_admitted_resident_who_takes_an_office_gets_in_with_a_slip(app, clock):
    world = tour.create_world(app, clock, 12, print)
    clock.forward(timedelta(days=1))
    task = Task("", "", "", "", ready=True, optional=False, stuck=False, people=[], time=None)
    phone = world.get_player(SUCCESSOR)
    procedure_mishaps.resign_office(world, world.get_player("worker"), task)
    ((_at, appoint_successor),) = world.plans
    appoint_successor(world)
    assert phone.open("/desk").path == "/sign-in"
    assert world.get_player(SUCCESSOR).open("/desk").path == "/desk"


def test_an_officer_who_was_on_leave_looks_for_redactions_on_returning():
    away = {"district"}
    visited = []
    world = SimpleNamespace(
        scenario=SimpleNamespace(start=datetime.fromisoformat("2026-03-02T09:00+08:00")),
        now=None,
        plans=[],
        expects_redaction=True,
        is_present=lambda login: login not in away,
        get_player=lambda login: SimpleNamespace(list_tasks=lambda: visited.append(login) or []),
    )
    engine = Engine(world)
    engine._work_on_redactions()
    assert ("district" in visited, world.expects_redaction) == (False, True)
    away.clear()
    engine._work_on_redactions()
    assert ("district" in visited, world.expects_redaction) == (True, False)


@pytest.mark.founded
def test_a_restore_may_add_only_its_own_rows(app, database_url, tmp_path):
    ballot.stamp_newest_migration(database_url)
    assert restoring.check_restore(app, tmp_path / "faithful") == []
    skipped_job = Counter([("funds.month", "2026-03")])
    assert restoring._compare_tables({"due_work": Counter()}, {"due_work": skipped_job}) == [
        "due_work: 0 rows lost, 1 added"
    ]
