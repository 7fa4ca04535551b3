"""The shipped systemd units and settings files are valid."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from config import WrongSetting, from_environment
from support.code import ROOT
from support.programs import report_missing

DEPLOY = ROOT / "deploy"
UNITS = sorted((DEPLOY / "etc" / "systemd" / "system").iterdir())
PROGRAM = "/opt/micro-projects/bin/micro-projects"


def test_systemd_units_are_valid(tmp_path: Path) -> None:
    if shutil.which("systemd-analyze") is None:
        report_missing("systemd-analyze is not installed (Debian: systemd)")
    program = tmp_path / "program"
    program.write_text("#!/bin/sh\n")
    program.chmod(0o755)
    for unit in UNITS:
        (tmp_path / unit.name).write_text(unit.read_text().replace(PROGRAM, str(program)))
    result = subprocess.run(
        ["systemd-analyze", "verify", *(str(tmp_path / unit.name) for unit in UNITS)],
        capture_output=True,
        text=True,
        check=False,
        timeout=60,
    )
    assert result.returncode == 0, result.stderr
    assert not result.stderr


def test_manual_backup_does_not_replace_nightly_backup() -> None:
    unit = (DEPLOY / "etc" / "systemd" / "system" / "micro-projects-backup.service").read_text()
    line = next(unit_line for unit_line in unit.splitlines() if PROGRAM in unit_line).removeprefix(
        "ExecStart="
    )
    line = line.replace("$$", "$").replace("%%", "%").replace(PROGRAM, "echo")
    night, day = (
        subprocess.check_output(["sh", "-c", line.replace("date ", f"date -d 2026-03-02T{at} ")], text=True)
        for at in ("03:30", "10:00")
    )
    assert night.startswith("backup /var/lib/micro-projects-backups/2026-03-02")
    assert night != day


@pytest.mark.parametrize(
    ("ages", "left"),
    [
        (range(10), range(7)),
        ([0, *range(9, 16)], [0, *range(9, 15)]),  # the first after eight nights that failed
        ([0] * 7 + [6, 7], [0] * 7 + [6]),  # many by hand
        ([0, *range(31, 38)], [0, 31, 32, 33]),  # none is 35 days old by the next night
    ],
)
def test_week_old_backup_is_pruned_when_seven_newer_exist(tmp_path: Path, ages, left) -> None:
    unit = (DEPLOY / "etc" / "systemd" / "system" / "micro-projects-backup.service").read_text()
    line = " && ".join(
        unit_line.removeprefix("ExecStart=") for unit_line in unit.splitlines() if " rm " in unit_line
    )
    line = (
        line.replace("$$", "$").replace("%%", "%").replace("/var/lib/micro-projects-backups", str(tmp_path))
    )
    for number, age in enumerate(ages):
        (folder := tmp_path / f"{age} {number}").mkdir()
        then = folder.stat().st_mtime - age * 86400 - 60
        os.utime(folder, (then, then))
    subprocess.run(["sh", "-c", line], check=True)
    assert sorted(int(folder.name.split()[0]) for folder in tmp_path.iterdir()) == list(left)


def test_shipped_environment_file_needs_only_base_url_and_secret() -> None:
    lines = (DEPLOY / "etc" / "micro-projects" / "environment").read_text().splitlines()
    given = dict(line.split("=", 1) for line in lines if line and not line.startswith("#"))
    given = {name: value.strip('"') for name, value in given.items()}
    given |= {"MICRO_PROJECTS_BASE_URL": "https://微实事.cn", "MICRO_PROJECTS_SECRET_KEY": "k" * 64}
    settings = from_environment(given)
    assert settings.production
    assert settings.trusted_proxies == 1


def test_install_manual_mentions_every_deploy_file() -> None:
    manual = (ROOT / "docs" / "admin" / "install.md").read_text()
    for path in DEPLOY.rglob("*"):
        if path.is_file():
            assert f"/{path.relative_to(DEPLOY)}" in manual, path


def test_wrapper_script_reads_environment_like_systemd_and_allows_overrides(tmp_path: Path) -> None:
    standby = "postgresql+psycopg://district:a$b@/district?host=10.0.0.5:5432&host=10.0.0.6:5432"
    more = [
        f"MICRO_PROJECTS_DATABASE_URL={standby}",
        "; a remark",
        "MICRO_PROJECTS_WECOM_ROBOTS=FT-LH=one FT-HL=two ",
        "MICRO_PROJECTS_MAIL_FROM='District <a@example.cn>'",
        r"MICRO_PROJECTS_STORAGE_SECRET=a\&b",
        r'MICRO_PROJECTS_SMS_TOKEN="a$b\$c"',
        '# WECOM_URL="a remark',
        'MICRO_PROJECTS_OIDC_SCOPE="openid \\\nprofile\nphone"',
        "MICRO_PROJECTS_OIDC_CLAIM='a\nb'",
        r"MICRO_PROJECTS_WECOM_SECRET=a\\",
        "MICRO_PROJECTS_STORAGE_KEY=a\\\nb",
    ]
    settings = tmp_path / "environment"
    settings.write_text((DEPLOY / "etc" / "micro-projects" / "environment").read_text() + "\n".join(more))
    (tmp_path / "runuser").write_text("#!/bin/sh\necho umask=$(umask)\nenv\n")
    (tmp_path / "runuser").chmod(0o755)
    script = (DEPLOY / "usr" / "local" / "bin" / "micro-projects").read_text()

    def wrapper_environment(command: str = "doctor", **given: str) -> dict[str, str]:
        output = subprocess.check_output(
            ["sh", "-c", script.replace("/etc/micro-projects/environment", str(settings)), "sh", command],
            env={"PATH": f"{tmp_path}:{os.defpath}", **given},
            text=True,
        )
        return dict(line.removeprefix("MICRO_PROJECTS_").split("=", 1) for line in output.splitlines())

    assert wrapper_environment().items() >= {
        ("HOME", "/var/lib/micro-projects"),
        ("DATABASE_URL", standby),
        ("WECOM_ROBOTS", "FT-LH=one FT-HL=two"),
        ("MAIL_FROM", "District <a@example.cn>"),
        ("STORAGE_SECRET", "a&b"),
        ("SMS_TOKEN", "a$b$c"),
        ("OIDC_SCOPE", "openid profile phone"),
        ("OIDC_CLAIM", "a b"),
        ("WECOM_SECRET", "a\\"),
        ("STORAGE_KEY", "ab"),
        ("umask", "0077"),
    }
    assert wrapper_environment(MICRO_PROJECTS_DATABASE_URL="sqlite:///new")["DATABASE_URL"] == "sqlite:///new"

    own_signer = {"MICRO_PROJECTS_SIGNER": "0", "MICRO_PROJECTS_SHARED": "/srv/district"}
    assert wrapper_environment(**own_signer)["SHARED"] == "/srv/district"
    unit = (DEPLOY / "etc" / "systemd" / "system" / "micro-projects-signer.service").read_text()
    for name, value in {"HOME": "/var/lib/micro-projects-log", "SHARED": ""}.items():
        assert wrapper_environment("log", **own_signer)[name] == value
        assert f" MICRO_PROJECTS_{name}={value} " in unit


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("SMTP_URL", "smtps://post:hidden#1@mail.example.cn:465"),
        ("SMTP_URL", "smtps://post:hidden[1@mail.example.cn:465"),
        ("SMTP_URL", "smtp:mail.example.cn"),
        ("SMS_URL", "https:/sms.example.cn/send"),
        ("WECOM_ROBOTS", "FT-LH:hidden"),
        ("WECOM_ROBOTS", "FT-LH=hidden,FT-HL=hidden"),
    ],
)
def test_misconfigured_channel_stops_startup(name: str, value: str) -> None:
    given = {"SECRET_KEY": "k", "SMTP_URL": "smtp://[::1]", "MAIL_FROM": "a@example.cn", name: value}
    with pytest.raises(WrongSetting, match=f"^MICRO_PROJECTS_{name}") as wrong:
        from_environment({f"MICRO_PROJECTS_{key}": setting for key, setting in given.items()})
    assert "hidden" not in str(wrong.value)
