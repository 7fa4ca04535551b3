"""The sandboxed script that reads one invoice from stdin and writes JSON to stdout; `uploads.py` starts it.

Like the image decoder, it loads its libraries and drops its privileges first. Of the application it imports only
the pure parsers.
"""

from __future__ import annotations

import sys

if __name__ == "__main__" and hasattr(sys, "set_lazy_imports_filter"):
    sys.set_lazy_imports_filter(lambda *_: False)  # see decoder.py

import codecs
import json
import os
import re
import warnings
from contextlib import suppress
from importlib import import_module
from io import BytesIO
from typing import Any
from unicodedata import normalize

from PIL import Image

from micro_projects.community.files import decoder
from micro_projects.execution.bank.statements.xml_parser import parse
from micro_projects.execution.invoices import page_parser, parser
from micro_projects.execution.invoices.contents import InvoiceContents
from micro_projects.kernel.refusal import Refused

MAX_PAGES = 10
MAX_CHARACTERS = 20_000
PAGE_PIXELS = 2000
PHOTO_PIXELS = 3000


def read_electronic(body: bytes) -> tuple[InvoiceContents, bytes]:
    """Return the contents of an XML, OFD or ZIP invoice, and the invoice file itself."""
    parsed, document = parser.read(body)
    contents = InvoiceContents(
        parsed.number,
        parsed.issued_on,
        parsed.total,
        parsed.tax,
        code=parsed.code,
        seller=parsed.seller,
        seller_code=parsed.seller_code,
        buyer=parsed.buyer,
        buyer_code=parsed.buyer_code,
        items=parsed.items,
    )
    return contents, document


def read_qr_code(picture: Image.Image) -> InvoiceContents | None:
    """Return what the first invoice QR code in a greyscale picture holds."""
    import zxingcpp

    pixels = memoryview(picture.tobytes()).cast("B", (picture.height, picture.width))
    codes = zxingcpp.read_barcodes(pixels, formats=zxingcpp.BarcodeFormats(zxingcpp.BarcodeFormat.QRCode))
    return next(filter(None, (page_parser.parse_qr_code(code.text) for code in codes)), None)


def read_pdf(body: bytes) -> tuple[InvoiceContents | None, dict[str, Any]]:
    """Return a PDF's invoice, and its first page's hash with whether all its attachments are XML."""
    import pypdfium2

    document = pypdfium2.PdfDocument(body)
    first = document[0]
    bitmap = first.render(scale=PAGE_PIXELS / max(first.get_size()), grayscale=True)
    picture = bitmap.to_pil().convert("L")
    pages = [_list_characters(document[index]) for index in range(min(len(document), MAX_PAGES))]
    contents = page_parser.parse_pages(pages, read_qr_code(picture))
    attached = [
        _read_xml_attachment(document.get_attachment(index)) for index in range(document.count_attachments())
    ]
    for xml in filter(None, attached):
        with suppress(Refused):
            exact = read_electronic(xml)[0]
            # People check the page, so an attachment that contradicts it is ignored.
            if contents is None or (
                contents.number == exact.number
                and contents.total in (None, exact.total)
                and contents.buyer in ("", exact.buyer)
            ):
                contents = exact
    streams = max(len(re.findall(marker, body)) for marker in (rb"/EF[\s<]", rb"/EmbeddedFile\b"))
    only_xml = all(attached) and streams <= len(attached)
    return contents, {"hash": decoder.hash_picture(picture), "only_xml": only_xml}


def _read_xml_attachment(attachment: Any) -> bytes:
    """Return an attachment if it is XML by name and content, otherwise nothing."""
    body = bytes(attachment.get_data())
    with suppress(Refused):
        if attachment.get_name().lower().endswith((".xml", ".xbrl")) and parse(body)[1].name not in (
            "html",
            "svg",
        ):
            return body
    return b""


def _list_characters(page: Any) -> list[page_parser.Character]:
    from pypdfium2.raw import FPDFText_GetUnicode

    text_page = page.get_textpage()
    characters = []
    for index in range(min(text_page.count_chars(), MAX_CHARACTERS)):
        left, bottom, right, top = text_page.get_charbox(index, loose=True)
        for text in normalize("NFKC", chr(FPDFText_GetUnicode(text_page, index))).strip():
            characters.append(page_parser.Character(text, left, right, -(top + bottom) / 2, top - bottom))
    return characters


def _load_libraries(file_format: str) -> None:
    """Import everything that reading this format needs, while files can still be opened."""
    for encoding in ("cp437", "gb18030", "utf-16", "utf-16-le", "utf-16-be"):
        codecs.lookup(encoding)
    if file_format == "PDF":
        blank = import_module("pypdfium2").PdfDocument.new()
        buffer = BytesIO()
        blank.new_page(PAGE_PIXELS, 8)
        blank.save(buffer)
        read_pdf(buffer.getvalue())  # the libraries import some modules on first use
    elif file_format != "XML":
        decoder.load_plugins(file_format)
    import_module("zxingcpp")


def _run_job(job: dict[str, Any]) -> tuple[dict[str, Any], bytes]:
    """Enter the sandbox and read stdin; return the answer and any invoice file taken from it."""
    warnings.simplefilter("ignore")
    _load_libraries(job["format"])
    decoder.confine_process(job["cpu_seconds"], job["memory_bytes"])
    body = sys.stdin.buffer.read()
    answer = dict[str, Any]()
    document = b""
    if job["format"] == "PDF":
        contents, answer = read_pdf(body)
    elif job["format"] == "XML":
        contents, document = read_electronic(body)
    else:
        contents = read_qr_code(decoder.load_picture(BytesIO(body), job["format"], PHOTO_PIXELS).convert("L"))
    return answer | {"contents": contents.to_json() if contents else None}, document


def main() -> None:
    """Run the job given as JSON in the first argument."""
    try:
        answer, document = _run_job(json.loads(sys.argv[1]))
    except Refused as refused:
        answer = {"refused": refused.refusal.code}
        document = b""
    except Exception as error:  # whatever went wrong, the invoice can still be typed
        answer = {"error": repr(error)}
        document = b""
    sys.stdout.buffer.writelines([json.dumps(answer).encode(), b"\n", document])
    sys.stdout.buffer.flush()


if __name__ == "__main__":
    main()
    os._exit(0)
