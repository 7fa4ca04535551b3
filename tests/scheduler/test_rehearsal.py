"""`rehearse` moves a trial installation's clock for good, and its data stays out of production."""

from datetime import UTC, datetime, timedelta

import pytest
from click.testing import CliRunner
from sqlalchemy import select

from builders.cycles import opened
from config import from_environment
from micro_projects.app import create_app
from micro_projects.cli.main import cli
from micro_projects.disclosure.extensions import uptime_actions
from micro_projects.disclosure.extensions.uptime_models import Heartbeat, Outage
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.signing.queries import head
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import RehearsalClock, is_rehearsal
from micro_projects.kernel.clock_jump import ClockJumpDetector, is_synchronised
from micro_projects.ops import rehearsal, startup
from micro_projects.server.scheduler import ClockCheckedWork
from micro_projects.web.formatting import day
from micro_projects.web.transactions import begin_write, measure_clock_jump
from support.ballot import stamp_newest_migration
from support.lookups import list_done_work

pytestmark = [pytest.mark.founded, pytest.mark.integration]
PRODUCTION = {"PRODUCTION": "1", "BASE_URL": "https://projects.example.cn"}


@pytest.fixture
def clock(home):
    """The clock of a server that was started before the first move."""
    return RehearsalClock(home / "rehearsal_clock")


@pytest.fixture
def app(settings):
    stamp_newest_migration(settings.database_url)
    application = create_app(settings)
    yield application
    with application.app_context():
        db.engine.dispose()


@pytest.fixture
def run(environment, inside):
    def invoke(*args, typed=None, **settings):
        db.session.rollback()
        more = {f"MICRO_PROJECTS_{name}": str(value) for name, value in settings.items()}
        return CliRunner().invoke(cli, list(map(str, args)), input=typed, env=environment | more)

    return invoke


def beat(served=True):
    with begin_write() as now:
        uptime_actions.beat(CLOCK_ACTOR, served, now)


def days_ahead(clock):
    return round((clock.now() - datetime.now(UTC)) / timedelta(days=1))


def test_running_server_follows_rehearsal_clock_and_runs_jobs_when_due(inside, founded, clock, home, run):
    due = log_queries.newest(opened(founded, clock.now()).id, "C1")[0].gate_unconfirmed_at
    inside.extensions["steady"] = ClockJumpDetector(home / "clock", lambda: False)
    ClockCheckedWork(inside, beat)()
    assert "演练" not in inside.test_client().get("/").text
    result = run("rehearse", "--days", 30, typed="y\n")
    assert result.exit_code == 0, result.output
    assert days_ahead(inside.extensions["clock"]) == 30
    (work,) = list_done_work("notice.gate")
    assert due <= work.done_at < due + timedelta(hours=1)  # at noon, not at the next midnight
    assert head().signed == head().size
    assert measure_clock_jump(inside) is None
    beat()
    assert not db.session.scalars(select(Outage)).all()
    assert f"演练日期：{day(clock.now(), lang='zh')}" in inside.test_client().get("/").text
    assert "printable sheet" not in run("doctor").output


def test_open_outage_ends_before_clock_is_moved(inside, clock, run):
    with begin_write() as now:
        uptime_actions.beat(CLOCK_ACTOR, True, now - timedelta(hours=1))
    beat(served=False)
    assert run("rehearse", "--days", 2, "--yes").exit_code == 0
    beat()
    assert db.session.scalars(select(Outage)).one().seconds < 2 * 3600


@pytest.mark.parametrize(
    ("words", "more", "code", "why"),
    [
        ([], {}, 2, "either"),
        (["--days", "-1"], {}, 2, "--days"),
        (["--to", "soon"], {}, 2, "is not a valid time"),
        (["--to", "2020-01-01"], {}, 1, "only moves forward"),
        (["--to", "2207-01-01"], {}, 1, "366 days"),
        (["--days", "1"], {}, 1, "can never be used in production"),
        (["--days", "1", "--yes"], PRODUCTION, 2, "cannot be moved in production"),
        (["--days", "1", "--yes"], {"CLOCK": "+1d"}, 2, "MICRO_PROJECTS_CLOCK"),
        (["--days", "1", "--yes"], {"DEMO": "1"}, 2, "tick --until"),
    ],
)
def test_refused_rehearse_command_leaves_clock_unchanged(clock, run, words, more, code, why):
    result = run("rehearse", *words, typed="n\n", **more)
    assert (result.exit_code, why in result.output) == (code, True), result.output
    assert not is_rehearsal(clock)
    assert not rehearsal.read_offset(db.engine)


def test_tick_until_warns_that_clock_is_not_moved(clock, run):
    result = run("tick", "--until", (clock.now() + timedelta(days=2)).isoformat())
    assert result.stdout.split()[1:] == ["done"]
    assert "not moved" in result.stderr
    assert "micro-projects rehearse" in result.stderr
    assert not is_rehearsal(clock)


@pytest.mark.skipif(is_synchronised(), reason="a synchronised clock is never checked for jumps")
def test_tick_until_on_served_data_runs_nothing_and_names_the_command(inside, clock, run):
    ClockCheckedWork(inside, beat)()
    result = run("tick", "--until", (clock.now() + timedelta(days=2)).isoformat())
    assert result.exit_code == 1
    assert "no jobs were run" in result.stderr
    assert "micro-projects rehearse" in result.stderr


@pytest.mark.each_database
def test_production_refuses_rehearsal_data_and_its_backup(run, databases, database_kind, tmp_path):
    assert run("rehearse", "--days", 2, "--yes").exit_code == 0
    assert run("backup", tmp_path / "backup").exit_code == 0
    elsewhere = {"HOME": tmp_path / "home", "DATABASE_URL": databases.bare(database_kind)}
    for result in (
        *(run(command, **PRODUCTION) for command in ("init", "tick", "doctor")),
        run("restore", tmp_path / "backup", **elsewhere, **PRODUCTION),
    ):
        assert result.exit_code
        assert rehearsal.NOT_FOR_PRODUCTION in result.output
    result = run("restore", tmp_path / "backup", "--ended-roles=none", **elsewhere)
    assert "this is a rehearsal" in result.output
    assert days_ahead(RehearsalClock(tmp_path / "home" / "rehearsal_clock")) == 2


def test_another_wsgi_server_serves_no_rehearsal_in_production(run, environment):
    run("rehearse", "--days", 1, "--yes")
    live = create_app(
        from_environment(environment | {f"MICRO_PROJECTS_{k}": v for k, v in PRODUCTION.items()})
    )
    startup.guard_pages(live)
    for path in ("/", "/readyz"):
        page = live.test_client().get(PRODUCTION["BASE_URL"] + path)
        assert (page.status_code, "rehearsal data" in page.text) == (503, True)
    with live.app_context():
        db.engine.dispose()


def test_the_offset_survives_the_loss_of_the_file_or_the_database(clock, run, databases):
    run("rehearse", "--days", 2, "--yes")
    clock.kept.file.unlink()
    run("tick")
    assert days_ahead(clock) == 2
    replaced = databases.fresh("sqlite")
    run("tick", DATABASE_URL=replaced)
    assert rehearsal.NOT_FOR_PRODUCTION in run("tick", DATABASE_URL=replaced, **PRODUCTION).output


def test_older_database_keeps_its_real_gap_as_an_outage_without_the_skipped_days(inside, clock):
    with begin_write() as now:
        db.session.add(
            Heartbeat(part="pages", since=now - timedelta(days=1), seen_at=now - timedelta(hours=1))
        )
    clock.kept.set_offset(timedelta(days=2))
    rehearsal.resume(inside)
    assert (clock.now() - db.session.get_one(Heartbeat, "pages").seen_at) // timedelta(hours=1) == 1
