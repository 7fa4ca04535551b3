"""Upgrade steps stay owed until they are done, whichever command comes next."""

from dataclasses import replace
from datetime import timedelta

import pytest
from click.testing import CliRunner
from sqlalchemy import delete, select, text

from builders.proposals import Story
from micro_projects.app import create_app
from micro_projects.cli.main import cli
from micro_projects.community.audit_trail.models import DueWork
from micro_projects.community.audit_trail.upgrade_record import BEGUN, is_during_upgrade, list_unfinished
from micro_projects.extensions import db
from micro_projects.ops import startup, upgrades
from micro_projects.proposals.similar.models import SimilarTerm
from micro_projects.server import scheduler
from support import ballot

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def execute(statement):
    db.session.execute(statement)
    db.session.commit()


def is_repaired():
    db.session.rollback()
    return db.session.query(SimilarTerm).count() > 0


@pytest.fixture
def owed(inside, settings, founded, clock):
    """A migrated database whose steps have not run, and which lacks its index of similar proposals."""
    Story(inside, clock, founded).begin().submitted()
    execute(delete(SimilarTerm))
    ballot.stamp_newest_migration(settings.database_url)
    upgrades.begin()


def test_no_step_shares_its_name_with_another_or_with_a_job():
    names = [work.name for work in (*upgrades.list_steps(), *scheduler.jobs())]
    assert [step.name for step in upgrades.list_steps() if names.count(step.name) > 1] == []


@pytest.mark.logs_errors
def test_a_failing_step_stops_neither_the_others_nor_the_server_and_tick_resumes_it(owed, environment, clock):
    execute(text("CREATE TRIGGER full BEFORE INSERT ON similar_term BEGIN SELECT RAISE(ABORT, 'full'); END"))
    startup.migrate_to_serve()
    done = set(db.session.scalars(select(DueWork.job)))
    assert ("proposal.index_similar" in done, "search.forget_withheld" in done) == (False, True)
    assert list_unfinished()
    execute(text("DROP TRIGGER full"))
    ticked = CliRunner().invoke(
        cli, ["tick"], env=environment | {"MICRO_PROJECTS_CLOCK": clock.now().isoformat()}
    )
    assert (ticked.exit_code, is_repaired(), list_unfinished()) == (0, True, [])


def test_an_account_with_other_keys_leaves_the_steps_to_the_server(owed, settings, clock, tmp_path):
    with create_app(replace(settings, home=tmp_path / "other"), clock).app_context():
        startup.migrate()
        db.engine.dispose()
    assert not is_repaired()
    startup.migrate_to_serve()
    assert (is_repaired(), list_unfinished()) == (True, [])


def test_the_upgrade_of_a_later_release_is_left_to_it(inside, clock):
    db.session.add(DueWork(job=BEGUN, key="9999:0", due_at=clock.now(), done_at=clock.now()))
    db.session.commit()
    upgrades.finish()
    assert list_unfinished() == [("9999:0", clock.now())]


def test_only_what_the_steps_published_may_wait_for_a_signature(inside, clock):
    start, second = clock.now(), timedelta(seconds=1)
    upgrades.begin()
    clock.forward(timedelta(minutes=5))
    upgrades.finish()
    assert is_during_upgrade(start, clock.now())
    assert not is_during_upgrade(start - second, clock.now())
    assert not is_during_upgrade(start, clock.now() + second)
