"""Pack a dossier with its original attachments."""

from __future__ import annotations

import shutil
import time
import zipfile
from collections.abc import Sequence
from typing import IO

from flask_babel import gettext as _

from micro_projects.community.files import queries as file_queries
from micro_projects.community.files import storage
from micro_projects.community.files.models import File
from micro_projects.execution.facts.rules import LABELS
from micro_projects.execution.project.models import Project
from micro_projects.reports.dossier import queries, rules
from micro_projects.reports.dossier.contents import describe_attachments
from micro_projects.reports.queries import get_local_date
from micro_projects.reports.spreadsheet import Row, Sheet, write_workbook


def write_archive(output: IO[bytes], project: Project, attachments: Sequence[File], pdf: IO[bytes]) -> None:
    """Write a ZIP of the PDF, the attachments and their index. Each attachment is named for what it shows."""
    rows = []
    descriptions = describe_attachments(project, attachments)
    days = {file.id: get_local_date(file.uploaded_at) for file in attachments}
    for file_id, (paper, stands) in queries.load_scanned_papers(project).items():
        words = (_("第%(number)d号单据", number=paper.number), _(LABELS[paper.kind]))
        descriptions[file_id] = " ".join(words if stands else (*words, _("已撤回")))
        days[file_id] = paper.day
    with zipfile.ZipFile(output, "w") as archive:
        with archive.open(zipfile.ZipInfo("dossier.pdf", time.localtime()[:6]), "w") as member:
            shutil.copyfileobj(pdf, member)
        for number, file in enumerate(attachments, 1):
            folder = "public" if file.public else "protected"
            description = f"{days[file.id]:%Y%m%d} {descriptions[file.id]}"
            parts = [(file.suffix, file_queries.part_name(file), file.sha256)]
            if file.pdf_sha256:
                parts.append(("pdf", "document", file.pdf_sha256))
            for suffix, part, sha256 in parts:
                name = f"{folder}/{rules.build_file_name(number, description, suffix)}"
                try:
                    archive.writestr(name, storage.read(file.token, part))
                except FileNotFoundError:
                    name = _("缺失")
                rows.append(Row([name, descriptions[file.id], days[file.id], sha256.hex()]))
        columns = [(_("文件"), 56), (_("说明"), 50), (_("日期"), 11), ("SHA-256", 66)]
        note = _("不含已遮盖或已隐藏的文件。")
        archive.writestr(
            "index.xlsx", write_workbook([Sheet(_("附件目录"), project.code, note, columns, rows)])
        )
