"""Commands given an unwritable path, such as a mistyped folder or an unmounted disk."""

from __future__ import annotations

from pathlib import Path

import pytest
from click.testing import CliRunner

from micro_projects.cli.main import register_commands
from support import ballot

pytestmark = pytest.mark.founded


@pytest.mark.parametrize(
    ("command", "path"),
    [("found --template", "mistyped/empty.xlsx"), ("backup", "file/copy"), ("evidence FT-LH/2026 -o", ".")],
)
def test_unwritable_output_path_is_reported_without_traceback(
    command: str, path: str, environment: dict[str, str], tmp_path: Path
) -> None:
    ballot.stamp_newest_migration(environment["MICRO_PROJECTS_DATABASE_URL"])
    (tmp_path / "file").touch()
    stopped = CliRunner().invoke(
        register_commands(), [*command.split(), str(tmp_path / path)], env=environment
    )
    assert isinstance(stopped.exception, SystemExit), stopped.exception
    assert str(tmp_path / path) in stopped.stderr.splitlines()[-1]
