"""Files in an unmounted shared folder are neither treated as lost nor regenerated."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

import pytest
from click.testing import CliRunner
from flask import Flask

from builders.projects import Works
from config import Settings
from micro_projects.cli.main import cli
from micro_projects.execution.on_screen.procurement import actions, opening_actions
from micro_projects.execution.project import queries
from micro_projects.kernel import shared_folder
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.money import Money
from micro_projects.web.errors import is_unavailable
from micro_projects.web.transactions import begin_write
from support import ballot

pytestmark = pytest.mark.founded


@contextmanager
def unmounted(shared: Path) -> Iterator[None]:
    """An empty folder stands in its place."""
    away = shared.rename(shared.with_name("away"))
    shared.mkdir()
    yield
    away.replace(shared)


@pytest.fixture
def init(environment: dict[str, str], tmp_path: Path):
    """On a machine that has no keys of its own, unless another HOME is given."""
    ballot.stamp_newest_migration(environment["MICRO_PROJECTS_DATABASE_URL"])
    return lambda shared, home=tmp_path / "machine": CliRunner().invoke(
        cli,
        ["init"],
        env=environment | {"MICRO_PROJECTS_SHARED": str(shared), "MICRO_PROJECTS_HOME": str(home)},
    )


def test_opening_quotations_fails_retryably_while_shared_folder_is_unmounted(
    works: Works, inside: Flask, settings: Settings, clock: ManualClock, tmp_path: Path
) -> None:
    works.born().registered(1).procuring()
    with begin_write() as now:
        actions.quote(works.as_("contractor1"), works.project, Money.yuan(16_000), 30, "含安装", now)
    clock.forward(queries.procurement(works.project.id).opens_at - clock.now())
    shared = tmp_path / "shared"
    shutil.copytree(settings.keys, shared / "keys")
    inside.extensions["settings"] = replace(settings, shared=str(shared))
    shared_folder.note_seen(str(shared), settings.home)

    def open_them() -> None:
        with begin_write() as now:
            opening_actions.open_quotations(works.as_("worker1"), works.project, now)

    with unmounted(shared), pytest.raises(OSError, match="MICRO_PROJECTS_SHARED", check=is_unavailable):
        open_them()
    open_them()
    invitation = queries.procurement(works.project.id)
    assert (invitation.opened_at, invitation.void_at) == (clock.now(), None)


def test_readyz_names_missing_shared_folder_at_once(app, client, settings, tmp_path: Path) -> None:
    shared = tmp_path / "shared"
    shutil.copytree(settings.keys, shared / "keys")
    app.extensions["settings"] = replace(settings, shared=str(shared))
    (settings.home / "last_tick").touch()
    with unmounted(shared):
        response = client.get("/readyz")
    assert (response.status_code, "MICRO_PROJECTS_SHARED" in response.text) == (503, True)
    assert client.get("/readyz").text == "ready\n"


def test_init_fails_without_creating_keys_while_shared_folder_is_unmounted(init, tmp_path: Path) -> None:
    shared = tmp_path / "shared"
    assert init(shared).exit_code == 0
    with unmounted(shared):
        stopped = init(shared)
        assert (stopped.exit_code, len(stopped.output.splitlines())) == (2, 1)
        assert ("MICRO_PROJECTS_SHARED" in stopped.output, "Errno" in stopped.output) == (True, False)
        assert list(shared.iterdir()) == []
    assert init(shared).exit_code == 0


def test_first_init_creates_keys_in_new_shared_folder(init, settings: Settings, tmp_path: Path) -> None:
    shared = tmp_path / "shared"
    shared.mkdir()
    assert replace(settings, shared=str(shared)).keys == shared / "keys"
    assert init(shared).exit_code == 0
    assert (shared / "keys" / "people-1.key").is_file()


def test_init_requires_moving_home_keys_to_shared_folder(init, settings: Settings, tmp_path: Path) -> None:
    shared = tmp_path / "shared"
    shared.mkdir()
    stopped = init(shared, settings.home)
    assert (stopped.exit_code, str(settings.keys) in stopped.output) == (2, True)
    assert list(shared.iterdir()) == []
    shutil.move(settings.keys, shared)
    assert init(shared, settings.home).exit_code == 0


def test_unmounted_folder_error_advises_mounting_not_moving_leftover_keys(init, settings, tmp_path) -> None:
    shared = tmp_path / "shared"
    shutil.copytree(settings.keys, shared / "keys")
    assert init(shared, settings.home).exit_code == 0
    with unmounted(shared):
        (line,) = init(shared, settings.home).output.splitlines()
    assert ("mount it" in line, str(settings.keys) in line) == (True, False)


@pytest.mark.parametrize("typed", ["sahred", ""])
def test_wrong_or_missing_shared_folder_setting_creates_no_keys(init, tmp_path: Path, typed: str) -> None:
    assert init(tmp_path / "shared").exit_code == 0
    stopped = init(typed and tmp_path / typed)
    assert (stopped.exit_code, "MICRO_PROJECTS_SHARED" in stopped.output) == (2, True)
    assert list(tmp_path.glob("*/keys")) == [tmp_path / "shared" / "keys"]
    assert init((tmp_path / "shared").rename(tmp_path / "elsewhere")).exit_code == 0


def test_lost_shared_folder_can_be_recreated_by_following_init_error(init, tmp_path: Path) -> None:
    shared = tmp_path / "shared"
    init(shared)
    shutil.rmtree(shared / "keys")
    Path(init(shared).output.rpartition("remove ")[2].strip()).unlink()
    assert init(shared).exit_code == 0
