"""The fonts of an uploaded PDF, for the sandboxed scripts that draw it."""

from __future__ import annotations

import ctypes
from collections import defaultdict
from hashlib import sha256
from io import BytesIO
from typing import Any

from micro_projects.community.files import decoder

_CJK_CHARSETS = (128, 129, 134, 136)


def load_pdfium() -> bytes:
    """Load PDFium with our Chinese font: electronic invoices often embed none, and the sandbox cannot open one.

    Return a blank PDF, on which other libraries can be run before the sandbox stops their imports.
    """
    import pylopdf_fonts_zh_cn
    import pypdfium2

    font = pylopdf_fonts_zh_cn.serif_path().read_bytes()

    class Fonts(pypdfium2.PdfSysfontBase):  # type: ignore[misc]
        def MapFont(self, _info: Any, _weight: int, _italic: int, charset: int, *_rest: Any) -> int | None:  # noqa: N802
            return 1 if charset in _CJK_CHARSETS else None

        def GetFontData(self, _info: Any, _font: int, table: int, buffer: Any, size: int) -> int:  # noqa: N802
            if not table and size >= len(font):
                ctypes.memmove(buffer, font, len(font))
            return 0 if table else len(font)

        def _ignore(self, *_arguments: Any) -> int:
            return 0

        EnumFonts = GetFont = GetFaceName = GetFontCharset = DeleteFont = _ignore

    Fonts().setup()
    blank, output = pypdfium2.PdfDocument.new(), BytesIO()
    blank.new_page(8, 8)
    blank.save(output)
    decoder.render_pdf_page(
        decoder.open_pdf(output.getvalue())[0], 8
    )  # some modules are imported on first use
    return output.getvalue()


def list_font_sharers(document: Any) -> list[int]:
    """Return the pages that share an embedded font. It holds the characters of each, often in the order of use."""
    from pypdfium2 import raw

    pages = [decoder.load_pdf_page(document, number) for number in range(len(document))]
    digests: dict[int | None, object] = {}  # a font keeps its address only while its page is open
    users = defaultdict(set)
    for number, page in enumerate(pages):
        for text in page.get_objects(filter=[raw.FPDF_PAGEOBJ_TEXT]):
            font = raw.FPDFTextObj_GetFont(text)
            address = ctypes.cast(font, ctypes.c_void_p).value
            if address not in digests:
                digests[address] = _identify_font(font, address)
            if digests[address]:
                users[digests[address]].add(number)
    for page in pages:
        page.close()
    return sorted({number for numbers in users.values() if len(numbers) > 1 for number in numbers})


def _identify_font(font: Any, address: int | None) -> object:
    """Return the hash of a font's file, or the address of one drawn by the PDF; None if it holds no characters."""
    from pypdfium2 import raw

    size = ctypes.c_size_t()
    raw.FPDFFont_GetFontData(font, None, 0, size)
    if not size.value:
        return address
    if not raw.FPDFFont_GetIsEmbedded(font):
        return None
    name = ctypes.create_string_buffer(64)
    raw.FPDFFont_GetBaseFontName(font, name, len(name))
    if name.value == b"GlyphLessFont":  # of the text that OCR lays over a scan
        return None
    data = (ctypes.c_uint8 * size.value)()
    raw.FPDFFont_GetFontData(font, data, size.value, size)
    return sha256(data).digest()
