"""Each release has its own virtual environment, and /opt/micro-projects links to the one in use."""

from __future__ import annotations

import hashlib
import os
import re
import shutil
import sys
from collections.abc import Mapping
from importlib.metadata import distributions
from pathlib import Path

from micro_projects import __version__
from micro_projects.ops.hosting.machine import Machine
from micro_projects.ops.hosting.terminal import StepError, print_message

_SOURCE_FOLDERS = "micro_projects templates static migrations deploy requirements docs/guides docs/schemas"
_COMPLETE = "complete"
_PIP_INSTALL = ("-m", "pip", "install", "--quiet")


def name_release(source: Path) -> str:
    """Return the version and a hash of the source and of Python's version, which the environment depends on."""
    if not (source / "requirements/run.txt").is_file():
        raise StepError("no_source")
    digest = hashlib.sha256(str(sys.version_info[:2]).encode())
    paths = [path for folder in _SOURCE_FOLDERS.split() for path in (source / folder).rglob("*")]
    for path in sorted([*paths, source / "config.py"]):
        if path.is_file() and path.suffix != ".pyc":
            digest.update(bytes(path.relative_to(source)) + hashlib.sha256(path.read_bytes()).digest())
    return f"{__version__}-{digest.hexdigest()[:8]}"


def check_not_older(release: str) -> None:
    """Raise `StepError` if this software is older than `release`, whose data it is about to open."""
    if _parse_version(__version__) < _parse_version(release):
        raise StepError("older_release", given=__version__, needed=release.partition("-")[0])


def _parse_version(release: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", release.partition("-")[0])]


def build_release(machine: Machine, source: Path) -> Path:
    """Install the source with its locked dependencies beside other releases, unless it is there; return its folder."""
    release = machine.releases / name_release(source)
    if (release / _COMPLETE).exists():
        return release
    print_message("building", release=release.name)
    pip = (release / "bin/python", *_PIP_INSTALL)
    locks = [f"--requirement={source / 'requirements' / name}" for name in ("run.txt", "build.txt")]
    machine.run_program(sys.executable, "-m", "venv", "--clear", release)
    # The hashes make a mirror without HTTPS safe.
    trust = [f"--trusted-host={host}" for host in _list_ignored_mirrors(machine, release)]
    machine.run_program(*pip, "--require-hashes", "--only-binary=:all:", *trust, *locks, failure="pip_failed")
    machine.run_program(*pip, "--no-build-isolation", "--no-deps", source, failure="pip_failed")
    machine.run_program("sync", "--file-system", release)
    machine.write_file(release / _COMPLETE, "")
    return release


def add_sms_package(machine: Machine, release: Path, settings: Mapping[str, str]) -> None:
    """Install the release's extra for the SMS provider that the settings name, without which it does not start."""
    folders = [str(folder) for folder in release.glob("lib/python3*/site-packages")]
    lines = [
        line for own in distributions(name="micro-projects", path=folders) for line in own.requires or ()
    ]
    marker = f"; extra == '{settings.get('SMS_PROVIDER')}'"
    if wanted := [line.removesuffix(marker) for line in lines if line.endswith(marker)]:
        # These have no hashes, so they bypass a mirror without HTTPS. Some are source only and need build isolation.
        variables = {"PIP_CONFIG_FILE": os.devnull} if _list_ignored_mirrors(machine, release) else {}
        pip = (release / "bin/python", *_PIP_INSTALL)
        machine.run_program(*pip, *wanted, failure="pip_failed", variables=variables)


def _list_ignored_mirrors(machine: Machine, release: Path) -> list[str]:
    """Return the hosts of configured mirrors that pip would ignore, because they use plain HTTP."""
    config = machine.run_program(release / "bin/python", "-m", "pip", "config", "list", failure="pip_failed")
    return [] if "trusted-host=" in config else re.findall(r"\.index-url='http://([\w.-]+)", config)


def activate_release(machine: Machine, release: Path) -> None:
    """Link to a release and put its systemd, nginx and other files in place. The settings are left alone."""
    machine.point_link(machine.current, release)
    own_files = release.glob("lib/python3*/site-packages/micro_projects/ops/hosting/files")
    for tree in (release / "share/micro-projects", *own_files):
        for path in filter(Path.is_file, tree.rglob("*")):
            target = machine.root / path.relative_to(tree)
            text = path.read_text(encoding="utf-8")
            if target != machine.environment:
                machine.write_file(target, text, 0o755 if text.startswith("#!") else 0o644)
    machine.run_program("systemctl", "daemon-reload")


def remove_unused(machine: Machine) -> None:
    """Delete the other releases, and the Pythons that only they ran on."""
    for release in machine.releases.iterdir():
        if release.name != machine.current.readlink().name:
            (release / _COMPLETE).unlink(missing_ok=True)
            shutil.rmtree(release)
    python = (machine.current / "bin/python").resolve()
    for folder in machine.pythons.glob("*"):
        if not python.is_relative_to(folder.resolve()):
            (folder / "python").unlink(missing_ok=True)  # installers/python.sh takes it for a complete folder
            shutil.rmtree(folder)
