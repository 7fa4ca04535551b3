"""Pack a dossier with its original attachments."""

from __future__ import annotations

import zipfile
from collections.abc import Sequence
from datetime import datetime
from typing import IO

from flask_babel import gettext as _

from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.models import File
from micro_projects.disclosure.notices import display
from micro_projects.execution.papers.rules import KINDS
from micro_projects.execution.project.models import Project
from micro_projects.reports.dossier import queries, rules
from micro_projects.reports.dossier.printing import render_dossier
from micro_projects.reports.queries import get_local_date
from micro_projects.reports.spreadsheet import Row, Sheet, write_workbook


def write_archive(output: IO[bytes], project: Project, attachments: Sequence[File], now: datetime) -> None:
    """Write a ZIP of the PDF, the attachments and their index. Each attachment is named for what it shows."""
    rows = []
    descriptions = _describe_attachments(project, attachments)
    days = {file.id: get_local_date(file.uploaded_at) for file in attachments}
    for file_id, (paper, stands) in queries.load_scanned_papers(project).items():
        chapter = rules.CHAPTERS[rules.CHAPTER_OF_PAPER[paper.kind]].title
        words = (_(chapter), _("第%(number)d号单据", number=paper.number), _(KINDS[paper.kind]))
        descriptions[file_id] = " ".join(words if stands else (*words, _("已撤回")))
        days[file_id] = paper.day
    with zipfile.ZipFile(output, "w") as archive:
        archive.writestr("dossier.pdf", render_dossier(project, now, for_staff=True))
        for number, file in enumerate(attachments, 1):
            folder = "public" if file.public else "protected"
            description = f"{days[file.id]:%Y%m%d} {descriptions[file.id]}"
            name = f"{folder}/{rules.build_file_name(number, description, file.suffix)}"
            try:
                archive.writestr(name, file_queries.body(file))
            except FileNotFoundError:
                name = _("缺失")
            rows.append(Row([name, descriptions[file.id], days[file.id], file.sha256.hex()]))
        columns = [(_("文件"), 56), (_("说明"), 50), (_("日期"), 11), ("SHA-256", 66)]
        note = _("不含已遮盖或已隐藏的文件。")
        archive.writestr(
            "index.xlsx", write_workbook([Sheet(_("附件目录"), project.code, note, columns, rows)])
        )


def _describe_attachments(project: Project, attachments: Sequence[File]) -> dict[int, str]:
    """Return each file's caption by id, with its notice or payment, since those captions are all alike."""
    notices = queries.load_posted_notices(project)
    vouchers = queries.load_vouchers(project)
    descriptions = {}
    for file in attachments:
        words = [file.alt]
        if file.id in notices:
            words.insert(0, display.kind_name(f"notice.{notices[file.id]}"))
        elif file.id in vouchers:
            payment, number = vouchers[file.id]
            words = [_("第%(n)d号请款", n=payment), file.alt, number if number not in file.alt else ""]
        descriptions[file.id] = " ".join(filter(None, words))
    return descriptions
