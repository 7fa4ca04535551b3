"""The application installed from a wheel into its own virtual environment."""

from __future__ import annotations

import os
import site
import subprocess
import sys
import venv
from pathlib import Path

import pytest

from support.code import ROOT
from support.serving import ServerProcess


class Installed:
    """`micro-projects` in an empty folder, with only the settings it is given."""

    def __init__(self, program: Path, folder: Path, environment: dict[str, str]) -> None:
        self.program, self.folder = program, folder
        self.environment = {
            **{k: v for k, v in os.environ.items() if not k.startswith(("MICRO_PROJECTS_", "PYTHON"))},
            **environment,
        }

    def run(self, *words: str, status: int = 0, typed: str = "") -> str:
        """Run a CLI command with `typed` as input, assert its exit `status` and return its output."""
        done = subprocess.run(
            [self.program, *words],
            cwd=self.folder,
            env=self.environment,
            input=typed,
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )
        assert done.returncode == status, (words, done.stdout[-2000:], done.stderr[-2000:])
        return done.stdout + done.stderr

    def served(self) -> ServerProcess:
        """Return a `ServerProcess` for the installed application, not yet started."""
        server = ServerProcess(self.environment, self.folder / "serve.log")
        server.command, server.folder = (str(self.program),), self.folder
        return server


@pytest.fixture(scope="session")
def program(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Build and install the wheel offline, using the tests' dependencies, and return the command's path."""
    folder = tmp_path_factory.mktemp("installed")
    pip = [sys.executable, "-m", "pip", "--quiet", "--disable-pip-version-check", "--no-cache-dir"]
    built = ["wheel", str(ROOT), "--no-deps", "--no-build-isolation", "--no-index", "-w", str(folder)]
    subprocess.run([*pip, *built], check=True, timeout=120)
    venv.create(folder / "venv", with_pip=False)
    python = folder / "venv" / "bin" / "python"
    wheel = next(folder.glob("*.whl"))
    into = ["--python", str(python), "install", "--no-compile", "--no-deps", "--no-index", str(wheel)]
    subprocess.run([*pip, *into], check=True, timeout=120)
    packages = next((folder / "venv" / "lib").glob("python*/site-packages"))
    assert sorted(package.name.split("-")[0] for package in packages.iterdir()) == [
        "micro_projects",
        "micro_projects",
    ]
    (packages / "tests.pth").write_text("\n".join(site.getsitepackages()))
    return folder / "venv" / "bin" / "micro-projects"
