"""`doctor` detects missing files, and with ``--files`` damaged ones."""

from __future__ import annotations

import io
import json

import pytest
from click.testing import CliRunner
from PIL import Image

from micro_projects.cli.main import register_commands
from micro_projects.community.files import actions, rules, storage, uploads
from micro_projects.web.transactions import begin_write
from support import ballot
from support.lookups import locate_part

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def photo(founded, shade: int) -> str:
    """The token of one that is kept."""
    body, place = io.BytesIO(), founded.place()
    Image.new("RGB", (64, 48), (shade, 0, 0)).save(body, "JPEG")
    body.seek(0)
    prepared = uploads.prepare(body)
    with begin_write() as now:
        return actions.attach_file(
            founded.actor("worker1", now), prepared, None, place.id, place.path, "路灯", now
        ).token


def test_doctor_reports_each_corrupt_file_once(inside, founded, environment) -> None:
    def run_doctor(*flags: str) -> list[str]:
        output = CliRunner().invoke(register_commands(), ["doctor", "--json", *flags], env=environment).stdout
        return [finding["what"] for finding in json.loads(output) if finding["check"] == "files"]

    ballot.stamp_newest_migration(environment["MICRO_PROJECTS_DATABASE_URL"])
    _intact, cut, half, unreadable, gone = (photo(founded, shade) for shade in range(5))
    small, large = str(rules.WIDTHS[0]), str(rules.WIDTHS[-1])
    assert run_doctor("--files") == []
    locate_part(cut, large).write_bytes(storage.read(cut, large)[:-1])
    locate_part(half, small).unlink()
    locate_part(unreadable, large).unlink()
    locate_part(unreadable, large).mkdir()
    storage.discard(gone)
    lost = f"the file {gone} is recorded in the database, but missing from storage"
    assert set(run_doctor()) == {lost, f"the file {half}/{small} is missing"}
    assert set(run_doctor("--files")) == {
        lost,
        f"the file {cut}/{large} is damaged: it does not match its hash",
        f"the file {half}/{small} is missing",
        f"the file {unreadable}/{large} cannot be read: Is a directory",
    }
