"""SQLite shared by several system accounts, and a backup to an unwritable location."""

from __future__ import annotations

import shutil
from dataclasses import replace
from functools import partial
from pathlib import Path

import pytest
from flask import Flask
from sqlalchemy import func, select

from builders.cycles import opened
from config import Settings
from micro_projects.app import create_app
from micro_projects.demo.founding import again
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.signing import queries
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.ops import backup
from micro_projects.web.transactions import begin_write
from support import ballot, founded
from support.accounts import SIGNER, WEB, as_unix_user, change_owner
from support.databases import Databases


class TestSigner:
    """The signer has an account of its own, as the manual sets it up; the database's folder is the group's."""

    @pytest.fixture
    def database_url(self, databases: Databases, run_folder: Path, home: Path) -> str:
        """A founded district in a folder of mode 2770."""
        url = databases.fresh("sqlite", "founded", partial(founded.fill, run_folder))
        founded.copy_keys(run_folder, url, home)
        folder = home / "database"
        folder.mkdir()
        shutil.copyfile(url.removeprefix("sqlite:///"), folder / "district.sqlite3")
        change_owner(home, WEB)
        folder.chmod(0o2770)
        return f"sqlite:///{folder}/district.sqlite3"

    def test_both_write(self, settings: Settings, clock: ManualClock, run_folder: Path) -> None:
        with as_unix_user(WEB):
            web = create_app(settings, clock)
            with web.app_context(), begin_write():
                pass  # its connection stays: so do the files that it made beside the database
        with web.app_context():
            opened(again(), clock.now())
        own = settings.home / "signer"
        founded.copy_keys(run_folder, settings.database_url, own)
        own.chmod(0o700)
        change_owner(own, SIGNER)
        with as_unix_user(SIGNER):
            signer = create_app(replace(settings, home=own), clock)
            assert sign_due(signer) == 1
        with as_unix_user(WEB), web.app_context():
            head = queries.head()
            assert head is not None
            assert head.size == head.signed
            db.session.remove()
            db.engine.dispose()
        with signer.app_context():
            db.engine.dispose()


@pytest.mark.founded
def test_restore_from_read_only_medium_leaves_storage_writable(
    inside: Flask, settings: Settings, clock: ManualClock, home: Path
) -> None:
    medium, new = home / "medium", home / "new"
    photo = Path(settings.storage_url) / "ab" / "photo"
    photo.parent.mkdir(parents=True)
    photo.write_bytes(b"photo")
    entries = db.session.scalar(select(func.count()).select_from(LogEntry))
    db.session.remove()
    ballot.stamp_newest_migration(settings.database_url)
    backup.back_up(inside, medium)
    for path in (medium, *medium.rglob("*")):
        path.chmod(0o555 if path.is_dir() else 0o444)
    shutil.copytree(home / "keys", new / "keys")
    change_owner(new, WEB)
    with as_unix_user(WEB):
        changed = replace(
            settings, home=new, database_url=f"sqlite:///{new}/district.sqlite3", storage_url=f"{new}/files"
        )
        elsewhere = create_app(changed, clock)
        with elsewhere.app_context():
            backup.restore(elsewhere, medium)
            assert db.session.scalar(select(func.count()).select_from(LogEntry)) == entries
            db.session.remove()
            db.engine.dispose()
        (new / "files" / "ab" / "another").write_bytes(b"photo")
