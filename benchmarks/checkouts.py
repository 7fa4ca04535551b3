"""Run another checkout's code with its own dependencies."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path
from typing import Literal

ROOT = Path(__file__).resolve().parent.parent


def prepare_interpreter(checkout: Path, requirements: Literal["run", "test"]) -> str:
    """Return a Python with the checkout's locked dependencies, installing its own .venv if they differ from ours."""
    lock = Path("requirements", f"{requirements}.txt")
    if not (checkout / lock).is_file():
        sys.exit(f"{checkout} is not a checkout; make one with: git worktree add --detach FOLDER COMMIT")
    if (checkout / lock).read_bytes() == (ROOT / lock).read_bytes():
        return sys.executable
    install = [sys.executable, str(checkout / "scripts" / "environment.py"), requirements]
    if subprocess.run(install, stdout=sys.stderr, check=False).returncode:
        sys.exit(f"the dependencies of {checkout} could not be installed; the error is above")
    return str(checkout / ".venv" / "bin" / "python")
