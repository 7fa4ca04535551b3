"""Bind a folder's contents into one PDF. Pages wait on disk, so that memory holds few at a time."""

from __future__ import annotations

import json
import logging
from collections.abc import Iterator, Sequence
from datetime import datetime
from io import BytesIO
from itertools import groupby
from pathlib import Path
from tempfile import TemporaryDirectory

import pylopdf_fonts_zh_cn
from flask_babel import gettext as _

from micro_projects.community.files import storage
from micro_projects.community.files.decoder_sandbox import run_script
from micro_projects.community.files.models import DOCUMENT, PHOTO
from micro_projects.community.files.rules import WIDTHS
from micro_projects.disclosure.printouts.pdf_generation import load_current_pdf
from micro_projects.reports.dossier.contents import Folder, Item, Scan
from micro_projects.reports.dossier.rules import CHAPTERS
from micro_projects.web.formatting import moment
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.pdf import render
from micro_projects.web.pdf.documents import Data, typeset_document

MAX_FILE_PAGES = 60
MAX_PICTURES = 400
"""Scanned pages and photos in one folder."""
SCAN_PIXELS = 1600
"""The longer side of a scan: 150 to the inch as printed."""
PHOTO_PIXELS = 960
_BATCH = 12
"""Photos per start of the sandbox."""
_RENDERER = Path(__file__).with_name("page_renderer.py")
_log = logging.getLogger(__name__)


def bind_folder(folder: Folder, now: datetime) -> bytes:
    with TemporaryDirectory() as directory, force_chinese():
        binder = _Binder(Path(directory))
        chapters = [
            {"title": _(CHAPTERS[key]), "items": [binder.add_item(item) for item in items]}
            for key, items in groupby(folder.items, lambda item: item.chapter)
        ]
        data = folder.front | {"chapters": chapters, "made_at": moment(now)}
        return render.typeset_with_pages("dossier", data, Path(directory), dated=now)


class _Binder:
    """Writes the PDFs that ``dossier.typ`` places, and returns the data that names them."""

    def __init__(self, directory: Path) -> None:
        self._directory = directory
        self._written = 0
        self._room = MAX_PICTURES

    def add_item(self, item: Item) -> Data:
        notes, pages, photos = [item.note], [], []
        ready = typeset_document(item.document) if item.document else None
        if item.notice and not (ready := load_current_pdf(item.notice, "a4")):
            notes.append(_("公示已依法遮盖，未收入。"))
        if ready:
            name = self._write(ready)
            pages = [[name, number] for number in range(1, render.pages(ready) + 1)]
        for _scan, names, note in self._add_files(item.scans, SCAN_PIXELS):
            pages += [[name, 1] for name in names]
            notes.append(note)
        for photo, names, note in self._add_files(item.photos, PHOTO_PIXELS):
            photos += [[name, photo.caption] for name in names]
            notes.append(note)
        said = "".join(dict.fromkeys(notes))
        return {"title": item.title, "day": item.day, "note": said, "pages": pages, "photos": photos}

    def _add_files(self, files: Sequence[Scan], side: int) -> Iterator[tuple[Scan, list[str], str]]:
        """Yield each file with the names of its pages, and a note if any are left out."""
        for media, alike in groupby(files, lambda file: file.media):
            run, step = list(alike), _BATCH if media == PHOTO else 1
            for start in range(0, len(run), step):
                batch = run[start : start + step]
                is_shown = media in (PHOTO, DOCUMENT) and self._room > 0
                results = _render_files(batch, side) if is_shown else [([], 0)] * len(batch)
                for file, (pages, count) in zip(batch, results, strict=True):
                    names = [self._write(page) for page in pages[: self._room]]
                    self._room -= len(names)
                    is_whole = 0 < count == len(names)
                    yield file, names, "" if is_whole else _("有文件未能全部收入，原件见 ZIP 附件。")

    def _write(self, pdf: bytes) -> str:
        self._written += 1
        (self._directory / f"{self._written}.pdf").write_bytes(pdf)
        return f"{self._written}.pdf"


def _render_files(files: Sequence[Scan], side: int) -> list[tuple[list[bytes], int]]:
    """Return the pages of each file and how many it has in all; none for one that is lost or unreadable."""
    bodies = [_read_file(file, side) for file in files]
    font = str(pylopdf_fonts_zh_cn.serif_path()) if files[0].media == DOCUMENT else ""
    job = {"lengths": list(map(len, bodies)), "side": side, "most": MAX_FILE_PAGES, "font": font}
    try:
        output = BytesIO(run_script(_RENDERER, job, b"".join(bodies), ("PIL", "pypdfium2", "micro_projects")))
        answers = zip(files, json.loads(output.readline()), strict=True)
        return [(list(map(output.read, sizes)), int(count)) for _file, (sizes, count) in answers]
    except (OSError, TypeError, ValueError) as error:
        _log.warning("a file was left out of a folder because the renderer failed: %.300r", error)
        return [([], 0)] * len(files)


def _read_file(file: Scan, side: int) -> bytes:
    """Return a document, or the smallest rendition of a photo whose longer side has `side` pixels."""
    width = next((width for width in WIDTHS if width * max(1, file.aspect) >= side), WIDTHS[-1])
    try:
        return storage.read(file.token, str(width) if file.media == PHOTO else "document")
    except FileNotFoundError:
        return b""
