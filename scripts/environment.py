"""Create .venv from a hash-locked requirements file: ``python3 scripts/environment.py run|test|docs|dev``.

A stamp keyed on the lock file, interpreter and folder skips repeated installs. It installs with uv, which it
fetches if need be, from the mirror that pip is set to use. If that fails, it uses pip.
"""

from __future__ import annotations

import ast
import hashlib
import importlib.util
import os
import shutil
import subprocess
import sys
import sysconfig
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
VENV = ROOT / ".venv"
PYTHON = VENV / "bin" / "python"
SYSTEM = Path("/usr/bin/python3")
INCLUDED = {"run": [], "test": ["run"], "docs": [], "dev": ["run", "test"]}
"""The other lock files that each one contains."""
UV_VARIABLES = {
    "index-url": "UV_DEFAULT_INDEX",
    "extra-index-url": "UV_INDEX",
    "find-links": "UV_FIND_LINKS",
    "trusted-host": "UV_INSECURE_HOST",
    "cert": "SSL_CERT_FILE",
    "proxy": "ALL_PROXY",
}
"""The variable that tells uv each of pip's settings. Unlike an argument, it keeps a password out of `ps`."""
PIP_INSTALL = ["install", "-qq", "--disable-pip-version-check", "--no-input", "--no-compile"]
LOCKED = ["--no-deps", "--require-hashes", "-r"]
NO_VENV = "This Python cannot make a virtual environment. On Debian: apt-get install python3-venv"
WRAPPER = """#!/bin/sh
# Made by scripts/environment.py. Runs the command line from wherever it is called.
root=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
exec "$root/.venv/bin/python" "$root/scripts/console.py" "$@"
"""


def main(which: str) -> None:
    """Install the requirements file `which` into .venv unless its stamp is current."""
    if sys.version_info < (3, 15):
        sys.exit(
            f"Python 3.15 or newer is needed; python3 is {sys.version.split()[0]}. Try: make PYTHON=python3.15"
        )
    if sys.platform == "win32":
        sys.exit("Windows is not supported: use WSL or the container image (docs/admin/install.md).")
    import fcntl  # Windows lacks it

    with Path(__file__).open("rb") as script:
        fcntl.flock(script, fcntl.LOCK_EX)  # targets that run side by side install in turn
        interpreter = _interpreter()
        stamp = VENV / f".stamp-{which}"
        if not (stamp.exists() and stamp.read_text(encoding="utf-8") == _compute_stamp(which, interpreter)):
            _make_venv(interpreter)
            # The installer mostly waits for the network, and the first start would compile these anyway.
            with subprocess.Popen([PYTHON, "-m", "compileall", "-qq", ROOT / "micro_projects"]):
                _install(ROOT / "requirements" / f"{which}.txt")
            _write_wrapper()
            for name in (which, *INCLUDED[which]):
                (VENV / f".stamp-{name}").write_text(_compute_stamp(name, interpreter), encoding="utf-8")
        elif not (VENV / "bin" / "micro-projects").exists():
            _write_wrapper()


def _compute_stamp(which: str, interpreter: Path) -> str:
    """Return a hash of everything whose change calls for installing again."""
    lock = ROOT / "requirements" / f"{which}.txt"
    return hashlib.sha256(lock.read_bytes() + f"{interpreter}{sys.version}{ROOT}".encode()).hexdigest()


def _install(lock: Path) -> None:
    """Install exactly what `lock` lists: with uv if that succeeds, otherwise with pip."""
    print(f"Installing {lock.relative_to(ROOT)} into .venv …", flush=True)
    if _install_with_uv(lock):
        return
    print("uv could not install it; trying pip …", flush=True)
    add_pip = [PYTHON, "-m", "ensurepip", "--default-pip"]
    if not _version(PYTHON, "pip") and subprocess.run(add_pip, stdout=subprocess.DEVNULL).returncode:
        sys.exit(NO_VENV)
    if subprocess.run([PYTHON, "-m", "pip", *PIP_INSTALL, *LOCKED, lock], check=False).returncode:
        sys.exit(f"{lock.name} could not be installed; what pip said is above. Nothing else was changed.")


def _install_with_uv(lock: Path) -> bool:
    """Install `lock` with the machine's uv, or else with the locked one, and return whether that worked."""
    pip = _find_pip()
    uv = shutil.which("uv") or (pip and _fetch_uv(pip))
    if not uv:
        return False
    settings = _read_pip_settings(pip) if pip else {}
    variables = {
        variable: ("," if name == "find-links" else " ").join(settings[name].split())
        for name, variable in UV_VARIABLES.items()
        if settings.get(name)
    }
    # Like pip, look in every index. The hashes make that safe.
    command = [uv, "pip", "install", "--quiet", "--python", PYTHON, "--index-strategy", "unsafe-best-match"]
    if settings.get("no-index", "").lower() in {"1", "on", "true", "yes"}:
        command.append("--no-index")
    return not subprocess.run([*command, *LOCKED, lock], env=variables | os.environ, check=False).returncode


def _find_pip() -> list[str]:
    """Return a command that runs pip without installing it: this Python's, or the wheel that it ships."""
    if importlib.util.find_spec("pip"):
        return [sys.executable, "-m", "pip"]
    bundled = Path(sysconfig.get_path("stdlib"), "ensurepip", "_bundled")
    wheels = sorted(Path(sysconfig.get_config_var("WHEEL_PKG_DIR") or bundled).glob("pip-*.whl"))
    return [sys.executable, str(wheels[-1] / "pip")] if wheels else []


def _fetch_uv(pip: list[str]) -> str:
    """Put the locked uv in a folder of its own, and return its path, or an empty string if that failed."""
    folder = VENV / "installer"
    uv = folder / "bin" / "uv"
    if not uv.exists():
        lock = ROOT / "requirements" / "installer.txt"
        options = ["--only-binary", ":all:", "--target", folder]  # building it would need Rust
        subprocess.run([*pip, *PIP_INSTALL, *options, *LOCKED, lock], capture_output=True, check=False)
    return str(uv) if uv.exists() else ""


def _read_pip_settings(pip: list[str]) -> dict[str, str]:
    """Return the settings that `pip install` would use. uv does not read them."""
    listed = subprocess.run([*pip, "config", "list"], capture_output=True, text=True, check=False).stdout
    pairs = [line.split("=", 1) for line in listed.splitlines() if "=" in line]
    return {
        name.removeprefix(section): ast.literal_eval(value)
        for section in ("global.", "install.", ":env:.")  # a later one overrides
        for name, value in pairs
        if name.startswith(section)
    }


def _make_venv(interpreter: Path) -> None:
    """Create .venv with `interpreter`, unless a working one of the same version exists. uv needs no pip in it."""
    if PYTHON.exists() and _version(PYTHON, "venv") == _version(interpreter, "venv"):
        return
    print("Making .venv …", flush=True)
    shutil.rmtree(VENV, ignore_errors=True)
    if subprocess.run([interpreter, "-m", "venv", "--without-pip", VENV], check=False).returncode:
        shutil.rmtree(VENV, ignore_errors=True)
        sys.exit(NO_VENV)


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
    if len(sys.argv) != 2 or sys.argv[1] not in INCLUDED:
        sys.exit(f"{sys.argv[0]} {'|'.join(INCLUDED)}")
    main(sys.argv[1])
