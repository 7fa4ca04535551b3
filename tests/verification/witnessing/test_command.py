"""`micro-projects witness`, before it looks anywhere."""

from __future__ import annotations

from pathlib import Path

from click.testing import CliRunner

from micro_projects.verification.witnessing.command import witness


def test_a_name_that_no_key_can_have_is_wrong_usage(tmp_path: Path) -> None:
    said = CliRunner().invoke(witness, ["--serve", "0", "--state", str(tmp_path), "--name", "a b"])
    assert (said.exit_code, "neither spaces nor a plus" in said.output) == (2, True)
    assert not list(tmp_path.iterdir())
