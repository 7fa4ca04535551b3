"""A foreign or outdated database causes no deletion in the data folder."""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from click.testing import CliRunner
from flask import Flask

from config import Settings
from micro_projects.app import create_app
from micro_projects.cli.main import cli
from micro_projects.community.files import jobs as file_jobs
from micro_projects.community.files import storage
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council.secret_votes import keys as secret_vote_keys
from micro_projects.demo.founding import found
from micro_projects.disclosure.log.writer import disclose
from micro_projects.disclosure.signing import succession
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.on_screen.procurement import sealing as procurement_sealing
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.ops import backup, startup
from micro_projects.server.scheduler import tick
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support import ballot
from support.lookups import locate_folder

pytestmark = pytest.mark.founded


def store_old_file() -> Path:
    token = storage.new_token()
    storage.write(token, {"document": b"%PDF"})
    os.utime(locate_folder(token), (0, 0))
    return locate_folder(token)


@pytest.fixture
def held(inside: Flask) -> list[Path]:
    """An old stored file, a key of quotations and one of a secret vote."""
    keys = [pairs.path(pairs.make()) for pairs in (procurement_sealing.pairs(), secret_vote_keys.pairs())]
    return [store_old_file(), *keys]


@contextmanager
def running_app(settings: Settings, clock: ManualClock) -> Iterator[Flask]:
    app = create_app(settings, clock)
    with app.app_context():
        try:
            yield app
        finally:
            db.session.remove()
            db.engine.dispose()


def sign_new_log_entry(app: Flask) -> None:
    with app.app_context(), begin_write() as now:
        place, facts = place_queries.place("QH"), {"cycle": "FT-LH-2026", "year": 2026}
        disclose(
            "cycle.ended", build_message("又一条"), place_id=place.id, path=place.path, at=now, facts=facts
        )
    assert sign_due(app)


@pytest.mark.parametrize("signer", [True, False])
def test_onboarding_before_restore_deletes_no_files_or_keys(held, settings, databases, clock, signer):
    with running_app(replace(settings, database_url=databases.fresh("sqlite"), signer=signer), clock) as app:
        with begin_write() as now:
            found(now, "hash")
        tick(app)
    assert [path.exists() for path in held] == [True] * 3


def test_older_database_deletes_no_files_or_keys_until_restore_is_confirmed(
    held, inside, settings, clock, tmp_path, caplog
):
    backup.back_up(inside, tmp_path / "copy")
    sign_new_log_entry(inside)
    older = replace(settings, database_url=f"sqlite:///{tmp_path / 'copy' / backup.SQLITE}")
    with running_app(older, clock) as app:
        tick(app)
        tick(app)
        assert [path.exists() for path in held] == [True] * 3
        warning_jobs = sorted(line.split()[1] for line in caplog.messages if "micro-projects doctor" in line)
        assert warning_jobs == ["files.sweep", "procurement.key", "secret_vote.key"], "each once"
        succession.after_restore(settings.keys, settings.base_url)
    with running_app(older, clock) as app:
        tick(app)
        assert [path.exists() for path in held] == [True, False, False], "a newer copy may still be found"
        clock.forward(file_jobs.SPARED + timedelta(days=1))
        tick(app)
    assert [path.exists() for path in held] == [False] * 3


@pytest.mark.each_database
def test_restoring_old_backup_keeps_newer_files_and_warns(
    inside, environment, settings, databases, database_kind, clock, tmp_path
):
    ballot.stamp_newest_migration(settings.database_url)
    storage.write(storage.new_token(), {"document": b"left over before the back-up"})
    backup.back_up(inside, tmp_path / "copy")
    newer = store_old_file()
    sign_new_log_entry(inside)
    url = databases.bare(database_kind)
    env = environment | {"MICRO_PROJECTS_DATABASE_URL": url}
    result = CliRunner().invoke(cli, ["restore", str(tmp_path / "copy")], env=env)
    with running_app(replace(settings, database_url=url), ManualClock(datetime.now(UTC))) as app:
        tick(app)
    assert newer.exists()
    assert result.exit_code == 0, result.output
    assert result.stderr.startswith("1 stored files are not in this backup")


def test_trial_restore_without_signer_state_keeps_production_files(inside, settings, clock, tmp_path):
    """It has a HOME of its own, and the district's STORAGE_URL by mistake."""
    backup.back_up(inside, tmp_path / "copy")
    newer = store_old_file()
    (tmp_path / "trial" / "keys").mkdir(parents=True)
    shutil.copy(settings.keys / "people-1.key", tmp_path / "trial" / "keys")
    url = f"sqlite:///{tmp_path / 'copy' / backup.SQLITE}"
    with running_app(replace(settings, home=tmp_path / "trial", database_url=url), clock) as app:
        tick(app)
    assert newer.exists()


def test_concurrent_signing_does_not_make_database_look_outdated(inside, settings):
    place_queries.place("QH")  # the clock has begun to read
    with ThreadPoolExecutor() as other:
        other.submit(sign_new_log_entry, inside).result()
    assert succession.is_own(settings)


def test_demo_refuses_production_data_folder(environment, settings, clock, tmp_path):
    """As when the district's database is another one, and its settings were not given."""
    with running_app(settings, clock):
        startup.note_served()
    before = {path: path.read_bytes() for path in settings.keys.iterdir()}
    overrides = {"DATABASE_URL": f"sqlite:///{tmp_path}/none.sqlite3", "DEMO": "1"}
    env = environment | {f"MICRO_PROJECTS_{name}": value for name, value in overrides.items()}
    for _ in range(2):
        stopped = CliRunner().invoke(cli, ["demo"], env=env)
        assert {path: path.read_bytes() for path in settings.keys.iterdir() if path.is_file()} == before
        assert (stopped.exit_code, "MICRO_PROJECTS_HOME" in stopped.output) == (2, True)


def test_first_release_demo_starts_afresh_after_database_is_deleted(environment, settings, tmp_path):
    """It left keys of its log, and no mark."""
    assert list(settings.keys.glob("log-*.key"))
    overrides = {"DATABASE_URL": f"sqlite:///{tmp_path}/none.sqlite3", "DEMO": "1", "CLOCK": ""}
    env = environment | {f"MICRO_PROJECTS_{name}": value for name, value in overrides.items()}
    assert CliRunner().invoke(cli, ["demo"], env=env).exit_code == 0
    assert list(settings.keys.glob("aside-1/log-*.key"))
