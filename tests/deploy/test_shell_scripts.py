"""ShellCheck accepts every shell script."""

import shutil
import subprocess

import pytest

from support.code import ROOT, tracked
from support.programs import report_missing


@pytest.mark.essential
def test_shell_scripts_pass_shellcheck():
    if shutil.which("shellcheck") is None:
        report_missing("ShellCheck is not installed (scripts/system_packages.sh server)")
    candidates = [str(path) for path in tracked() if path.suffix in ("", ".sh")]
    shebangs = (b"#!/bin/sh", b"#!/usr/bin/env bash")
    scripts = [name for name in candidates if (ROOT / name).read_bytes().startswith(shebangs)]
    assert {"installers/server.sh", "deploy/usr/local/bin/micro-projects"} <= set(scripts)
    result = subprocess.run(["shellcheck", *scripts], cwd=ROOT, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stdout
