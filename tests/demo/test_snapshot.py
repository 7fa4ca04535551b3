"""The stored demo snapshot migrates to the current schema intact."""

from __future__ import annotations

import os
import time
from datetime import timedelta
from pathlib import Path

import pytest
from click.testing import CliRunner
from flask import Flask

from micro_projects.app import TICK_MARK, create_app
from micro_projects.cli.main import cli
from micro_projects.cycles import queries as cycle_queries
from micro_projects.demo import batches, filling, guide, phases, positions
from micro_projects.demo.casting import GUIYUAN, LIANHUA, MEILIN
from micro_projects.disclosure.extensions import uptime_actions
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.ops import doctor
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.settings import from_environment
from micro_projects.web import context
from micro_projects.web.transactions import begin_write

RENEW = "renew it: .venv/bin/python scripts/snapshot.py force"


def test_snapshot_migrates_and_passes_integrity_checks(app: Flask) -> None:
    with app.app_context():
        assert [str(finding) for finding in doctor.examine(app)] == [], RENEW


def test_snapshot_log_can_be_signed_further(app: Flask) -> None:
    from micro_projects.disclosure.signing import queries
    from micro_projects.server.scheduler import tick

    app.extensions["clock"].forward(timedelta(days=1))
    tick(app)
    sign_due(app)
    with app.app_context():
        head = queries.head()
    assert head is not None
    assert head.signed == head.size
    assert head.alarm is None


def test_demo_guide_opens_a_working_page_for_every_community(app: Flask) -> None:
    """Each button of the guide leads in, to a page that opens."""
    stands = positions.stands(app.extensions["settings"].home)
    assert {"proposing", "proposals_notice", "council", "voting"} <= {stand.station for stand in stands}, (
        RENEW
    )
    for stand in stands:
        client = app.test_client()
        home = client.get("/demo")
        assert f"/demo/{stand.place}/try" in home.get_data(as_text=True)
        inside = client.post(
            f"/demo/{stand.place}/try", data=token(home.get_data(as_text=True)), follow_redirects=True
        )
        assert inside.status_code == 200
        assert inside.request.path == stand.url
    assert list(phases.PHASES) == list(guide.STATIONS), "every station is said in words"
    with app.app_context():
        cycle = cycle_queries.cycle(LIANHUA.code, 2025)
        assert phases.locate_batch(cycle, context.now()).phase == "ended"
        code = next(one.code for one in proposal_queries.of_cycle(cycle.id) if one.state == "approved")
        project = project_queries.project(code)
        contract = project_queries.newest_contract(project.id)
        first, last = project_queries.milestones(contract.id)
        assert contract.amount == contract.advance + first.amount + last.amount
        assert project_queries.payments(project.id)


def test_snapshot_has_second_batch_and_project_pool(app: Flask) -> None:
    client = app.test_client()
    assert batches.SECOND_BATCH[0].title in client.get(f"/c/{GUIYUAN.code}/2026B2/proposals").text, RENEW
    assert batches.WAITING[0].title in client.get(f"/c/{MEILIN.code}/pool").text, RENEW


def token(html: str) -> dict[str, str]:
    """The form's token, as a browser sends it along."""
    return {"csrf_token": html.split('name="csrf_token" value="', 1)[1].split('"', 1)[0]}


def test_demo_clock_pauses_while_not_served(app: Flask) -> None:
    clock, home = app.extensions["clock"], Path(app.extensions["settings"].home)
    mark = home / TICK_MARK
    mark.touch()
    left = clock.now()
    clock.forward(timedelta(days=3))  # as if the machine had been off for so long
    filling.go_on(app)
    assert clock.now() - left > timedelta(days=2), "what the story itself moved stays moved"
    long_ago = time.time() - 3 * 86400
    os.utime(mark, (long_ago, long_ago))
    before = clock.now()
    filling.go_on(app)
    assert timedelta(days=2) < before - clock.now() < timedelta(days=4)


@pytest.mark.parametrize(("unserved", "hours"), [(0, 2), (72, 2), (72, -2)])
def test_tick_until_advances_demo_clock(app: Flask, unserved: int, hours: int) -> None:
    clock, home = app.extensions["clock"], Path(app.extensions["settings"].home)
    with app.app_context(), begin_write() as left:
        uptime_actions.beat(CLOCK_ACTOR, True, left)
    stopped = time.time() - unserved * 3600
    (home / TICK_MARK).touch()
    os.utime(home / TICK_MARK, (stopped, stopped))
    clock.forward(timedelta(hours=unserved))
    until = left + timedelta(hours=hours)
    result = CliRunner().invoke(
        cli, ["tick", "--until", until.isoformat()], env={"MICRO_PROJECTS_HOME": str(home)}
    )
    assert result.exit_code == 0, result.output
    assert clock.now() >= until
    filling.go_on(app)
    served = max(left, until)
    assert abs(clock.now() - served) < timedelta(hours=1)
    with app.app_context():
        assert not uptime_actions.may_be_down(served), "the time that was skipped is no outage"


def test_snapshot_is_not_loaded_over_shared_keys(tmp_path: Path) -> None:
    variables = {"HOME": str(tmp_path / "home"), "SHARED": str(tmp_path / "shared"), "DEMO": "1"}
    settings = from_environment({f"MICRO_PROJECTS_{name}": value for name, value in variables.items()})
    application = create_app(settings)
    before = {path: path.read_bytes() for path in settings.keys.iterdir()}
    with application.app_context():
        loaded = filling.load(application, lambda: None)
        db.engine.dispose()
    assert not (settings.home / "keys").exists()
    assert not loaded
    assert {path: path.read_bytes() for path in settings.keys.iterdir()} == before
