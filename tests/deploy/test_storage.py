"""Bucket storage behaves like folder storage."""

from __future__ import annotations

import os
import time
import uuid
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from io import BytesIO
from pathlib import Path

import pytest
from click.testing import CliRunner
from flask import Flask

from builders.pictures import PDF, picture
from config import Settings
from micro_projects.cli.main import cli, register_commands
from micro_projects.community.files import actions, integrity, queries, storage_backends
from micro_projects.community.files import storage as file_storage
from micro_projects.community.files.models import File
from micro_projects.community.files.uploads import discard
from micro_projects.demo.founding import Founded
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.ops import backup
from micro_projects.web.transactions import begin_write
from support import ballot
from support.bucket import NAME, Storage
from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.xdist_group("storage")]


@pytest.fixture
def environment(environment: dict[str, str], storage: Storage) -> dict[str, str]:
    """Files lie in a corner of the bucket that is this test's own."""
    ballot.stamp_newest_migration(environment["MICRO_PROJECTS_DATABASE_URL"])
    return environment | storage.environment(f"district/{uuid.uuid4().hex}")


@pytest.fixture
def keep(inside: Flask, founded: Founded, clock: ManualClock) -> Callable[[bytes], File]:
    """A worker publishes a file."""
    place = founded.place()

    def kept(body: bytes) -> File:
        ready = actions.prepare(BytesIO(body))
        with actions.discard_on_failure(ready), begin_write() as now:
            by = founded.actor("worker1", now)
            return actions.attach_file(by, ready, None, place.id, place.path, "路口积水", now)

    return kept


def test_bucket_uploads_are_served_and_cleaned_up(
    inside: Flask, client: Client, keep: Callable[[bytes], File]
) -> None:
    photo, document = keep(picture()), keep(PDF)
    shown = client.get(f"/files/{photo.token}/480")
    assert (shown.status_code, shown.mimetype) == (200, "image/jpeg")
    assert client.get(f"/files/{document.token}/document").data == PDF
    again = client.get(f"/files/{photo.token}/480", headers={"If-None-Match": shown.headers["ETag"]})
    assert again.status_code == 304

    shown_only = actions.prepare(BytesIO(PDF))
    assert queries.left_over(time.time() - 3600) == []
    assert queries.left_over(time.time() + 3600) == [shown_only.token]
    discard(shown_only)
    assert set(file_storage.tokens()) == {photo.token, document.token}
    assert list(integrity.check_files_exist()) == []

    file_storage.discard(photo.token)
    assert client.get(f"/files/{photo.token}/480").status_code == 404
    assert [finding.check for finding in integrity.check_files_exist()] == ["files"]


@pytest.mark.logs_errors
def test_unavailable_storage_gives_readable_error(
    inside: Flask, client: Client, keep: Callable[[bytes], File]
) -> None:
    photo = keep(picture())
    inside.extensions["settings"] = replace(
        inside.extensions["settings"], storage_endpoint="http://127.0.0.1:9"
    )
    inside.extensions.pop(f"storage of {os.getpid()}")
    inside.testing = False  # as for people
    page = client.get(f"/files/{photo.token}/480")
    assert page.status_code == 503
    assert "未作任何更改" in page.text


def test_bucket_files_are_backed_up_and_copied_to_folder_and_back(
    inside: Flask, keep: Callable[[bytes], File], environment: dict[str, str], tmp_path: Path
) -> None:
    photo = keep(picture())
    small = file_storage.read(photo.token, "480")
    backup.back_up(inside, tmp_path / "copy")
    assert storage_backends.Folder(tmp_path / "copy" / "files").read(photo.token, "480") == small

    db.session.remove()
    run = partial(CliRunner().invoke, register_commands(), env=environment)
    bucket = environment["MICRO_PROJECTS_STORAGE_URL"]
    out = run(["files", "copy", bucket, str(tmp_path / "files")])
    assert out.exit_code == 0, out.output
    assert "1 files in 3 parts" in out.output
    back = run(["files", "copy", str(tmp_path / "files"), f"{bucket}/again"])
    assert back.exit_code == 0, back.output

    (tmp_path / "files" / photo.token[:2] / photo.token / "1920").write_bytes(b"another")
    wrong = run(["files", "copy", bucket, str(tmp_path / "files")])
    assert (wrong.exit_code, len(wrong.output.splitlines())) == (1, 1)
    assert f"{photo.token}/1920" in wrong.output


def test_restore_repairs_damaged_file_and_reports_damaged_backup_copy(
    inside: Flask, keep: Callable[[bytes], File], environment: dict[str, str], tmp_path: Path
) -> None:
    here, there = keep(PDF).token, keep(PDF).token
    backup.back_up(inside, tmp_path / "copy")
    file_storage.write(here, {"document": b"damaged"})
    (storage_backends.Folder(tmp_path / "copy" / "files").place(there) / "document").write_bytes(b"damaged")
    empty = environment | {"MICRO_PROJECTS_DATABASE_URL": f"sqlite:///{tmp_path}/empty.sqlite3"}
    done = CliRunner().invoke(cli, ["restore", str(tmp_path / "copy")], env=empty)
    assert done.exit_code == 0, done.output
    assert (here in done.stderr, there in done.stderr) == (False, True)
    assert [file_storage.read(token, "document") for token in (here, there)] == [PDF, PDF]


@pytest.mark.parametrize(
    ("name", "value", "said"),
    [
        ("KEY", "", "needs MICRO_PROJECTS_STORAGE_ENDPOINT"),
        ("SECRET", "another", "access denied"),
        ("URL", "s3://elsewhere/district", "no bucket elsewhere"),
        ("URL", "s3://qh/files", "bucket name"),
        ("ENDPOINT", "http://127.0.0.1:9", "127.0.0.1"),
    ],
)
def test_invalid_storage_setting_stops_startup(
    environment: dict[str, str], name: str, value: str, said: str
) -> None:
    wrong = environment | {f"MICRO_PROJECTS_STORAGE_{name}": value}
    stopped = CliRunner().invoke(cli, ["serve"], env=wrong)
    assert (stopped.exit_code, len(stopped.output.splitlines())) == (2, 1), stopped.output
    assert "MICRO_PROJECTS_STORAGE_URL" in stopped.output
    assert said.lower() in stopped.output.lower()


def test_foreign_bucket_objects_are_ignored(storage: Storage, settings: Settings) -> None:
    storage.client().put_object(NAME, "README", BytesIO(b"ours"), 4)
    assert "README" not in set(storage_backends.open_store(f"s3://{NAME}", settings).tokens())


def test_copy_without_bucket_settings_gives_one_line_error(environment, tmp_path: Path) -> None:
    unset = {f"MICRO_PROJECTS_STORAGE_{name}": "" for name in ("URL", "KEY")}
    done = CliRunner().invoke(
        register_commands(), ["files", "copy", str(tmp_path), f"s3://{NAME}"], env=environment | unset
    )
    assert (done.exit_code, len(done.output.splitlines())) == (2, 1)
    assert "MICRO_PROJECTS_STORAGE_KEY" in done.output
