"""Run another checkout's code with its own dependencies."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
import tomllib
from functools import cache
from pathlib import Path
from typing import Literal

ROOT = Path(__file__).resolve().parent.parent


@cache
def prepare_interpreter(checkout: Path, requirements: Literal["run", "test"]) -> str:
    """Return a Python with the checkout's locked dependencies, installing its own .venv if they differ from ours."""
    has_dev_lock = (checkout / "requirements" / "dev.txt").exists()  # older ones keep every tool in test.txt
    name = "dev" if requirements == "test" and has_dev_lock else requirements
    lock = Path("requirements", f"{name}.txt")
    if not (checkout / lock).is_file():
        sys.exit(f"{checkout} is not a checkout; make one with: git worktree add --detach FOLDER COMMIT")
    if _read_pins(checkout / lock) <= _read_pins(ROOT / "requirements" / "dev.txt"):
        return sys.executable
    install = [_find_python(checkout), str(checkout / "scripts" / "environment.py"), name]
    if subprocess.run(install, stdout=sys.stderr, check=False).returncode:
        sys.exit(f"the dependencies of {checkout} could not be installed; the error is above")
    return str(checkout / ".venv" / "bin" / "python")


def _find_python(checkout: Path) -> str:
    """Return the Python of the checkout's .venv, or else the release that it was written for.

    Its locked libraries may have no build for ours, and installing with another Python would replace its .venv.
    """
    if (own := checkout / ".venv" / "bin" / "python").exists():
        return str(own.resolve())
    project = tomllib.loads((checkout / "pyproject.toml").read_text(encoding="utf-8"))["project"]
    name = "python" + project["requires-python"].removeprefix(">=")
    if python := shutil.which(name, path="/usr/bin") or shutil.which(name):
        return python
    sys.exit(f"{checkout} was written for {name}; install that, or make its .venv with: make PYTHON=… setup")


def _read_pins(lock: Path) -> set[str]:
    """Return a lock file's ``name==version`` entries, without extras."""
    pins = re.findall(r"^\S+==\S+", lock.read_text(encoding="utf-8"), re.MULTILINE)
    return {re.sub(r"\[.*\]", "", pin) for pin in pins}
