"""A standalone council signs text in its own words, which a new process must use to check and export it."""

from __future__ import annotations

from datetime import timedelta
from io import BytesIO
from pathlib import Path
from zipfile import ZipFile

import pytest
from click.testing import CliRunner, Result
from flask import Flask
from onboarding.test_standalone_council import Council
from sqlalchemy import select, text

from builders.sole_community import PLACE
from micro_projects.cli.main import cli
from micro_projects.disclosure.log.models import ContentPart
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.monitoring.gauges import BACKUP_MARK
from micro_projects.ops import backup
from micro_projects.verification.evidence import bundle
from support.ballot import stamp_newest_migration
from support.databases import Databases

PROPOSAL = {
    "title": "坡道加装扶手",
    "problem": "老人上下不方便。",
    "wish": "装上扶手。",
    "location": "三号楼前",
}


@pytest.fixture
def overdue(app: Flask, clock: ManualClock, environment: dict[str, str]) -> dict[str, str]:
    """The environment of a council whose approver let a proposal's screening deadline pass."""
    council = Council(app, clock)
    council.open_year()
    council.wait(3)
    council.residents[0].submit(
        f"/c/{PLACE}/2026/proposals/new", kind="works", estimate="6000", send="1", **PROPOSAL
    )
    for resident in council.residents[1:]:
        resident.submit(f"/proposals/{PLACE}-2026-001", "/second")
    clock.forward(timedelta(days=30))
    council.wait(1)
    stamp_newest_migration(environment["MICRO_PROJECTS_DATABASE_URL"])
    with app.app_context():
        texts = db.session.scalars(select(ContentPart.body).where(ContentPart.name == "text"))
        assert any("审批人" in body.decode() for body in texts)
    return environment | {"MICRO_PROJECTS_CLOCK": clock.now().isoformat()}


def run(environment: dict[str, str], *args: object) -> Result:
    return CliRunner().invoke(cli, [str(arg) for arg in args], env=environment)


def forget_the_preset() -> None:
    """Make the council's pages show 街道专员 where it signed 审批人."""
    with db.engine.begin() as connection:
        connection.execute(text("UPDATE place SET preset = ''"))


@pytest.mark.each_database
def test_backup_restores_until_the_displayed_text_differs_from_the_signed(
    overdue: dict[str, str], app: Flask, databases: Databases, database_kind: str, home: Path, tmp_path: Path
) -> None:
    def restore(name: str) -> Result:
        empty = {"MICRO_PROJECTS_DATABASE_URL": databases.bare(database_kind)}
        return run(overdue | empty, "restore", tmp_path / name)

    assert run(overdue, "backup", tmp_path / "sound").exit_code == 0
    restored = restore("sound")
    assert (restored.exit_code, restored.output) == (0, "restored\n")

    (home / BACKUP_MARK).unlink()
    with app.app_context():
        forget_the_preset()
    backed_up = run(overdue, "backup", tmp_path / "altered")
    assert backed_up.exit_code == 1
    assert "displayed text differs" in backed_up.output
    assert any((tmp_path / "altered" / name).is_file() for name in backup.KINDS)
    assert not (home / BACKUP_MARK).exists()
    refused = restore("altered")
    assert refused.exit_code == 1
    assert "displayed text differs" in refused.output


def test_evidence_command_writes_the_same_page_as_the_site(
    overdue: dict[str, str], app: Flask, tmp_path: Path
) -> None:
    assert run(overdue, "evidence", f"{PLACE}/2026", "-o", tmp_path / "evidence.zip").exit_code == 0
    with app.app_context():
        served = BytesIO(b"".join(bundle.make(f"{PLACE}/2026")))
    with ZipFile(served) as expected, ZipFile(tmp_path / "evidence.zip") as written:
        assert written.read("index.html") == expected.read("index.html")
