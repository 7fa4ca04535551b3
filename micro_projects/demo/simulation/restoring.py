"""Back up a simulated year, restore it into an empty installation and compare the two."""

from __future__ import annotations

import shutil
from collections import Counter
from pathlib import Path

from flask import Flask
from sqlalchemy import select

from micro_projects.community.audit_trail.models import DueWork
from micro_projects.community.files.integrity import check_file_hashes, check_files_exist
from micro_projects.community.inbox.models import Notification
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.ops import backup
from micro_projects.settings import from_environment
from micro_projects.supervision.audits.stored_results import OUTDATED
from micro_projects.web.errors import format_refusal


def check_restore(app: Flask, folder: Path) -> list[str]:
    """Return why a backup is refused, or how its restored tables and files differ. Both are kept in `folder`."""
    from micro_projects.app import create_app

    with app.app_context():
        backup.back_up(app, folder / "backup")
        tables = _read_tables()
    settings = from_environment({"MICRO_PROJECTS_HOME": str(folder / "restored")})
    shutil.copytree(app.extensions["settings"].keys, settings.keys, dirs_exist_ok=True)
    # A new application, since the first one's caches would hide what a restore fails to load.
    restored_app = create_app(settings, app.extensions["clock"])
    with restored_app.app_context():
        try:
            backup.restore(restored_app, folder / "backup")
            file_faults = [finding.what for finding in (*check_files_exist(), *check_file_hashes())]
            return _compare_tables(tables, _read_tables()) + file_faults
        except Refused as refused:
            return [format_refusal(refused)]
        finally:
            db.session.remove()
            db.engine.dispose()


def _read_tables() -> dict[str, Counter[tuple[object, ...]]]:
    return {
        name: Counter(map(tuple, db.session.execute(select(table))))
        for name, table in db.metadata.tables.items()
    }


def _compare_tables(
    before: dict[str, Counter[tuple[object, ...]]], after: dict[str, Counter[tuple[object, ...]]]
) -> list[str]:
    findings = []
    for name, rows in before.items():
        lost = (rows - after[name]).total()
        added = sum(not _is_added_by_restore(name, row) for row in (after[name] - rows).elements())
        if lost or added:
            findings.append(f"{name}: {lost} rows lost, {added} added")
    return findings


def _is_added_by_restore(table: str, row: tuple[object, ...]) -> bool:
    """A restore warns those who might repeat an action, and outdates the auditors' stored results."""
    return table == Notification.__tablename__ or (table == DueWork.__tablename__ and OUTDATED in row)
