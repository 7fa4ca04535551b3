"""Argument handling of `micro-projects witness`."""

from __future__ import annotations

import socket
from pathlib import Path

from click.testing import CliRunner

from micro_projects.verification.witnessing.command import witness


def test_invalid_witness_name_is_usage_error(tmp_path: Path) -> None:
    result = CliRunner().invoke(witness, ["--serve", "0", "--state", str(tmp_path), "--name", "a b"])
    assert (result.exit_code, "neither spaces nor a plus" in result.output) == (2, True)
    assert not list(tmp_path.iterdir())


def test_oversized_polling_interval_is_usage_error(tmp_path: Path) -> None:
    result = CliRunner().invoke(witness, ["no-address", "--state", str(tmp_path), "--every", "9" * 23])
    assert (result.exit_code, "--every" in result.output) == (2, True)


def test_port_in_use_is_usage_error(tmp_path: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as taken:
        result = CliRunner().invoke(
            witness, ["--serve", str(taken.getsockname()[1]), "--state", str(tmp_path)]
        )
    assert (result.exit_code, "--serve" in result.output) == (2, True)
