"""Installed anywhere, in an empty folder: the wheel holds all that the program needs."""

from __future__ import annotations

from pathlib import Path

import httpx
import pytest

from support.installed import Installed
from support.serving import TIMEOUT

pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("installed")]


def test_installed_wheel_initialises_and_serves_from_empty_folder(program: Path, tmp_path: Path) -> None:
    installed = Installed(program, tmp_path, {})
    installed.run("init")
    assert [path.name for path in tmp_path.iterdir()] == ["var"]
    served = installed.served()
    served.start()
    try:
        home = httpx.get(served.address, follow_redirects=True, timeout=TIMEOUT)
        assert home.status_code == 200
        style = home.text.split('rel="stylesheet" href="')[1].split('"')[0]
        assert "--" in httpx.get(f"{served.address}{style}", timeout=TIMEOUT).text
    finally:
        served.stop()


def test_init_names_missing_production_setting_and_how_to_fix_it(program: Path, tmp_path: Path) -> None:
    env = {"MICRO_PROJECTS_PRODUCTION": "1"}
    output = Installed(program, tmp_path, env).run("init", status=2)
    assert "MICRO_PROJECTS_BASE_URL" in output
    assert "https://" in output
    env["MICRO_PROJECTS_BASE_URL"] = "https://projects.example.cn"
    output = Installed(program, tmp_path, env).run("init", status=2)
    assert "MICRO_PROJECTS_SECRET_KEY" in output
    assert "openssl rand -hex 32" in output
