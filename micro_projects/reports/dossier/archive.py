"""Pack a dossier with its original attachments."""

from __future__ import annotations

import zipfile
from collections.abc import Sequence
from datetime import datetime
from typing import IO

from flask_babel import gettext as _

from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.models import File
from micro_projects.execution.project.models import Project
from micro_projects.reports.dossier.printing import render_dossier
from micro_projects.reports.queries import get_local_date
from micro_projects.reports.spreadsheet import Row, Sheet, write_workbook


def write_archive(output: IO[bytes], project: Project, attachments: Sequence[File], now: datetime) -> None:
    """Write a ZIP of the PDF, the attachments and their index. File names hold no user text."""
    rows = []
    with zipfile.ZipFile(output, "w") as archive:
        archive.writestr("dossier.pdf", render_dossier(project, now))
        for number, file in enumerate(attachments, 1):
            name = f"{'public' if file.public else 'protected'}/{number:03}.{file.suffix}"
            try:
                archive.writestr(name, file_queries.body(file))
            except FileNotFoundError:
                name = _("缺失")
            rows.append(Row([name, file.alt, get_local_date(file.uploaded_at), file.sha256.hex()]))
        columns = [(_("文件"), 20), (_("说明"), 50), (_("日期"), 11), ("SHA-256", 66)]
        note = _("已遮盖或已隐藏的文件不在其中。")
        archive.writestr(
            "index.xlsx", write_workbook([Sheet(_("附件目录"), project.code, note, columns, rows)])
        )
