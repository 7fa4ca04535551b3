"""Create .venv from a hash-locked requirements file: ``python3 scripts/environment.py run|test|docs``.

A stamp keyed on the lock file, interpreter and folder skips repeated installs. Packages come from pip's configured
index.
"""

from __future__ import annotations

import hashlib
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
VENV = ROOT / ".venv"
PYTHON = VENV / "bin" / "python"
SYSTEM = Path("/usr/bin/python3")
WRAPPER = """#!/bin/sh
# Made by scripts/environment.py. Runs the command line from wherever it is called.
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
exec "$root/.venv/bin/python" "$root/scripts/console.py" "$@"
"""


def main(which: str) -> None:
    """Install the requirements file `which` into .venv unless its stamp is current."""
    if sys.version_info < (3, 11):  # noqa: UP036 - this is where a machine learns it
        sys.exit(f"Python 3.11 or newer is needed; python3 is {sys.version.split()[0]}.")
    lock = ROOT / "requirements" / f"{which}.txt"
    interpreter = _interpreter()
    key = hashlib.sha256(lock.read_bytes() + f"{interpreter}{sys.version}{ROOT}".encode()).hexdigest()
    stamp = VENV / f".stamp-{which}"
    if not (stamp.exists() and stamp.read_text(encoding="utf-8") == key):
        _make_venv(interpreter)
        print(f"Installing {lock.relative_to(ROOT)} into .venv …", flush=True)
        pip = [PYTHON, "-m", "pip", "install", "-qq", "--disable-pip-version-check", "--no-input"]
        pip += [
            "--no-deps",
            "--no-compile",
        ]  # the lock lists all dependencies; modules compile on first import
        if subprocess.run([*pip, "--require-hashes", "-r", lock], check=False).returncode:
            sys.exit(f"{lock.name} could not be installed; what pip said is above. Nothing else was changed.")
        _write_wrapper()
        stamp.write_text(key, encoding="utf-8")
    elif not (VENV / "bin" / "micro-projects").exists():
        _write_wrapper()


def _make_venv(interpreter: Path) -> None:
    """Create .venv with `interpreter`, unless a working one of the same version exists."""
    if PYTHON.exists() and _version(PYTHON, "pip") == _version(interpreter, "venv"):
        return
    print("Making .venv …", flush=True)
    shutil.rmtree(VENV, ignore_errors=True)
    result = subprocess.run([interpreter, "-m", "venv", VENV], check=False)
    if result.returncode:
        shutil.rmtree(VENV, ignore_errors=True)
        sys.exit("This Python cannot make a virtual environment. On Debian: apt-get install python3-venv")


def _interpreter() -> Path:
    """Return the system Python if it is the same release as this one, since distribution builds are faster;
    otherwise this one.
    """
    release = f"{sys.version_info.major}.{sys.version_info.minor}."
    return SYSTEM if _version(SYSTEM, "ensurepip, venv").startswith(release) else Path(sys.executable)


def _version(python: Path, needs: str) -> str:
    """Return an interpreter's version string, or an empty string if it is missing or cannot import `needs`."""
    asked = [python, "-c", f"import {needs}, sys; print(sys.version)"]
    try:
        return subprocess.run(asked, capture_output=True, text=True, check=False).stdout.strip()
    except OSError:
        return ""


def _write_wrapper() -> None:
    """Write the executable ``.venv/bin/micro-projects`` wrapper script."""
    wrapper = VENV / "bin" / "micro-projects"
    wrapper.write_text(WRAPPER, encoding="utf-8")
    wrapper.chmod(0o755)


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1] not in ("run", "test", "docs"):
        sys.exit(f"{sys.argv[0]} run|test|docs")
    main(sys.argv[1])
