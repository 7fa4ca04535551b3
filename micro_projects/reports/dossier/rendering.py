"""Turn stored photos and PDFs into a folder's pages, with `page_renderer.py`. Each file is rendered only once."""

from __future__ import annotations

import json
import logging
from collections.abc import Sequence
from hashlib import sha256
from io import BytesIO
from pathlib import Path
from typing import NamedTuple
from zipfile import ZipFile

from micro_projects.community.files import storage
from micro_projects.community.files.decoder_sandbox import run_script
from micro_projects.community.files.models import DOCUMENT, PHOTO
from micro_projects.community.files.rules import WIDTHS
from micro_projects.reports.dossier.cache import Cache
from micro_projects.reports.dossier.contents import Scan

MAX_FILE_PAGES = 60
_TALLEST_SHEET = 1.9
"""The height over the width at which the smallest rendition would become too narrow to read."""
_RENDERER = Path(__file__).with_name("page_renderer.py")
_LIBRARIES = ("PIL", "pypdfium2", "pylopdf_fonts_zh_cn", "micro_projects")
_log = logging.getLogger(__name__)


class Rendered(NamedTuple):
    pages: Sequence[bytes] = ()
    total: int = 0
    """How many pages the file has in all."""


def render_files(files: Sequence[Scan], side: int, cache: Cache) -> list[Rendered]:
    """Return the pages of each of these files of one kind; none for one that is lost, damaged or unreadable."""
    bodies = [_read_file(file, side) for file in files]
    paths = [cache.locate("pages", "zip", sha256(body).digest(), side) for body in bodies]
    results = {path: _load_pages(path) for path in paths}
    missing = {
        path: body for path, body in zip(paths, bodies, strict=True) if body and not results[path].pages
    }
    if missing:
        answers = _run_renderer(list(missing.values()), side, is_document=files[0].media == DOCUMENT)
        for path, rendered in zip(missing, answers, strict=True):
            results[path] = rendered
            if rendered.pages:
                cache.add(path, _pack_pages(rendered))
    return [results[path] for path in paths]


def _read_file(file: Scan, side: int) -> bytes:
    """Return a document, or the smallest rendition of a photo whose longer side has `side` pixels."""
    aspect = min(max(1, file.aspect), _TALLEST_SHEET)
    width = next((width for width in WIDTHS if width * aspect >= side), WIDTHS[-1])
    try:
        body = storage.read(file.token, str(width) if file.media == PHOTO else "document")
    except FileNotFoundError:
        return b""
    has_recorded_hash = file.media != PHOTO or width == WIDTHS[-1]
    # The renderer would show what is left of a damaged PDF as if it were whole.
    return b"" if has_recorded_hash and sha256(body).digest() != file.sha256 else body


def _run_renderer(bodies: Sequence[bytes], side: int, *, is_document: bool) -> list[Rendered]:
    job = {
        "lengths": list(map(len, bodies)),
        "side": side,
        "most": MAX_FILE_PAGES,
        "is_document": is_document,
    }
    try:
        output = BytesIO(run_script(_RENDERER, job, b"".join(bodies), _LIBRARIES))
        header = json.loads(output.readline())
        if output.tell() + sum(sum(sizes) for sizes, _total in header) != len(output.getvalue()):
            raise ValueError("the answer is cut off")
        answers = zip(bodies, header, strict=True)
        return [Rendered(list(map(output.read, sizes)), int(total)) for _body, (sizes, total) in answers]
    except (OSError, TypeError, ValueError) as error:
        if len(bodies) > 1:  # one file that ends the renderer must not take the others with it
            return [_run_renderer([body], side, is_document=is_document)[0] for body in bodies]
        _log.warning("a file was left out of a folder because the renderer failed: %.300r", error)
        return [Rendered()]


def _pack_pages(rendered: Rendered) -> BytesIO:
    """Return a ZIP, because reading one checks that it is undamaged."""
    with ZipFile(packed := BytesIO(), "w") as archive:
        archive.writestr("total", str(rendered.total))
        for number, page in enumerate(rendered.pages):
            archive.writestr(str(number), page)
    return packed


def _load_pages(path: Path) -> Rendered:
    try:
        with ZipFile(path) as archive:
            total = int(archive.read("total"))
            return Rendered(
                [archive.read(str(number)) for number in range(min(total, MAX_FILE_PAGES))], total
            )
    except Exception:  # missing, or damaged in any of many ways
        path.unlink(missing_ok=True)
        return Rendered()
