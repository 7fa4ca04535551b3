"""Cut one page out of a PDF, with only what draws it. It runs in the sandbox of `page_decoder.py`.

The other pages may be other projects' papers. A page that cannot be parted from them is not cut out.
"""

from __future__ import annotations

import re
from io import BytesIO
from typing import Any

import pypdfium2
from pypdf import PdfReader, PdfWriter
from pypdf.generic import (
    ArrayObject,
    ContentStream,
    DictionaryObject,
    NameObject,
    StreamObject,
)
from pypdfium2 import raw

_PAGE_KEYS = "Type MediaBox CropBox Rotate UserUnit Group".split()
_DRAWING_KEYS = """
    Type Subtype Filter DecodeParms Predictor Colors Columns Rows K EndOfLine EncodedByteAlign EndOfBlock BlackIs1
    EarlyChange ColorTransform Width Height BitsPerComponent ColorSpace Decode Intent ImageMask Mask SMask Matte
    SMaskInData Interpolate FormType BBox Matrix Group S CS I G BC TR LW LC LJ ML D RI OP op OPM FL SM SA BM CA ca
    AIS TK Font BaseFont Encoding BaseEncoding Differences FirstChar LastChar Widths FontDescriptor ToUnicode
    DescendantFonts CIDSystemInfo Registry Ordering Supplement CIDToGIDMap DW W DW2 W2 CMapName WMode UseCMap
    FontName FontFamily FontWeight Flags FontBBox FontMatrix ItalicAngle Ascent Descent CapHeight XHeight StemV
    StemH MissingWidth FontFile FontFile2 FontFile3 Length1 Length2 Length3 N Alternate Range WhitePoint BlackPoint
    Gamma PatternType PaintType TilingType XStep YStep Shading ExtGState ShadingType Background AntiAlias Coords
    Domain Extend Function BitsPerCoordinate BitsPerFlag VerticesPerRow FunctionType Functions Bounds Encode Size
    BitsPerSample Order C0 C1
""".split()
"""All that a resource keeps. Scripts, actions, attachments and metadata are under other keys."""
_RESOURCES = {
    b"Do": "/XObject",
    b"Tf": "/Font",
    b"gs": "/ExtGState",
    b"sh": "/Shading",
    b"cs": "/ColorSpace",
    b"CS": "/ColorSpace",
    b"scn": "/Pattern",
    b"SCN": "/Pattern",
    b"INLINE IMAGE": "/ColorSpace",
}
"""Where each operator looks up the name that it is given."""
_MOST_CONTENT_BYTES = 1024**2
"""pypdf takes some seconds to parse this much."""
_LEAST_SHOWN = 0.8
"""A straightened scan overhangs its page a little. Half of a picture of two sheets does so by far."""
_JPEG_SEGMENT = re.compile(rb"\xff[^\x00\x01\xd0-\xd8\xff]")
_JPEG_METADATA = {*range(0xE1, 0xEE), 0xEF, 0xFE}
"""Every application's segment and comments, except JFIF's and Adobe's, which say how to read the colours."""


class InseparableError(Exception):
    pass


def cut_page(document: Any, number: int, turns: int) -> bytes:
    """Return a PDF of one page, turned left by quarters. Raises `InseparableError`, or anything if it is damaged."""
    _require_uncropped(document[number])
    single, output = pypdfium2.PdfDocument.new(), BytesIO()
    single.import_pages(document, [number])  # which also repairs and decrypts it
    single.save(output)
    page = PdfReader(output).pages[0]
    cleaner = _Cleaner()
    resources = page.get("/Resources", DictionaryObject()).get_object()
    contents, used = cleaner.clean_content(page.get("/Contents"), resources)
    _keep_keys(page, _PAGE_KEYS)
    cleaner.clean(page.get("/Group"), resources)
    page.update(_build_dictionary(Contents=contents, Resources=used))
    page.rotation -= 90 * turns
    writer = PdfWriter()
    writer.pdf_header, writer.metadata = "%PDF-1.7", None
    writer.add_page(page)
    writer.write(output := BytesIO())
    return output.getvalue()


def _require_uncropped(page: Any) -> None:
    page_left, page_bottom, page_right, page_top = page.get_bbox()
    kinds = [raw.FPDF_PAGEOBJ_IMAGE, raw.FPDF_PAGEOBJ_TEXT, raw.FPDF_PAGEOBJ_FORM]
    for drawn in page.get_objects(filter=kinds, max_depth=1):
        left, bottom, right, top = drawn.get_bounds()
        width = max(0, min(right, page_right) - max(left, page_left))
        height = max(0, min(top, page_top) - max(bottom, page_bottom))
        if width * height < _LEAST_SHOWN * (right - left) * (top - bottom):
            raise InseparableError("it draws beyond its edge")


class _Cleaner:
    """Reduces objects to what draws them. Pages and forms often share one list of all the file's resources."""

    def __init__(self) -> None:
        self._cleaned: dict[int, tuple[Any, Any]] = {}
        self._room = _MOST_CONTENT_BYTES

    def clean_content(self, content: Any, resources: Any) -> tuple[StreamObject, DictionaryObject]:
        """Return drawing instructions without comments and tags, and the resources that they name."""
        parsed = ContentStream(content, None, "bytes")
        self._room -= len(parsed.get_data())
        if self._room < 0:
            raise InseparableError("it is too intricate")
        parsed.operations = [
            step for step in parsed.operations if step[1] not in (b"BDC", b"BMC", b"EMC", b"DP")
        ]
        used = DictionaryObject()
        for operands, operator in parsed.operations:
            if (kind := _RESOURCES.get(operator)) not in resources:
                continue
            for name in operands["settings"].values() if operator == b"INLINE IMAGE" else operands:
                if isinstance(name, NameObject) and name in resources[kind]:
                    named = used.setdefault(NameObject(kind), DictionaryObject())
                    named[name] = self.clean(resources[kind].raw_get(name), resources)
        stream = StreamObject()
        stream.set_data(parsed.get_data())
        return stream.flate_encode(), used

    def clean(self, reference: Any, inherited: Any) -> Any:
        """Return a resource with all that it refers to, cleaned. Without resources of its own, it uses `inherited`."""
        source = reference and reference.get_object()
        if isinstance(source, ArrayObject):
            return ArrayObject(self.clean(part, inherited) for part in source)
        if not isinstance(source, DictionaryObject):
            return reference
        if id(source) not in self._cleaned:
            self._cleaned[id(source)] = source, reference  # holding the source keeps its id unique
            if stream := self._clean_dictionary(source, inherited):
                self._cleaned[id(source)] = source, stream
        return self._cleaned[id(source)][1]

    def _clean_dictionary(self, source: Any, inherited: Any) -> StreamObject | None:
        """Clean it in place, and return the stream that replaces it, if its data had to change too."""
        if "/JBIG2Globals" in source or source.get("/Subtype") == "/PS":
            raise InseparableError("it has the letters of every scanned page, or a program")
        resources = source.get("/Resources", inherited).get_object()
        glyphs = source["/CharProcs"] if "/CharProcs" in source else {}
        _keep_keys(source, _DRAWING_KEYS)
        for key, value in list(source.items()):
            source[key] = self.clean(value, resources)
        if glyphs:
            source.update(self._clean_glyphs(glyphs, resources))
        if not isinstance(source, StreamObject):
            return None
        stream: StreamObject | None
        if source.get("/Subtype") == "/Form" or "/PaintType" in source:
            stream, used = self.clean_content(source, resources)
            stream[NameObject("/Resources")] = used
        elif (stream := _strip_picture(source)) is None:
            return None
        stream.update({key: value for key, value in source.items() if key not in ("/Filter", "/DecodeParms")})
        return stream

    def _clean_glyphs(self, glyphs: Any, resources: Any) -> DictionaryObject:
        drawings, used = DictionaryObject(), DictionaryObject()
        for name, glyph in glyphs.items():
            drawings[name], its_own = self.clean_content(glyph, resources)
            for kind, named in its_own.items():
                used.setdefault(kind, DictionaryObject()).update(named)
        return _build_dictionary(CharProcs=drawings, Resources=used)


def _strip_picture(source: Any) -> StreamObject | None:
    """Return a JPEG without its place, camera and thumbnail; None for any other stream."""
    filters = source["/Filter"] if "/Filter" in source else []
    filters = filters if isinstance(filters, list) else [filters]
    if "/JPXDecode" in filters and re.search(rb"uuid|xml ", source.get_data()):
        raise InseparableError("its picture has metadata")
    if "/DCTDecode" not in filters:
        return None
    jpeg, kept, position = source.get_data(), [], 0
    while marker := _JPEG_SEGMENT.search(jpeg, position):
        kept.append(jpeg[position : marker.start()])
        if marker[0] == b"\xff\xd9":
            break
        position = marker.end() + int.from_bytes(jpeg[marker.end() : marker.end() + 2])
        if marker[0][1] not in _JPEG_METADATA:
            kept.append(jpeg[marker.start() : position])
    else:
        kept.append(jpeg[position:])
    stream = StreamObject()
    stream.set_data(b"".join([*kept, b"\xff\xd9"]))
    stream[NameObject("/Filter")] = NameObject("/DCTDecode")
    return stream


def _keep_keys(dictionary: DictionaryObject, names: list[str]) -> None:
    for key in [key for key in dictionary if key[1:] not in names]:
        del dictionary[key]


def _build_dictionary(**entries: Any) -> DictionaryObject:
    return DictionaryObject({NameObject(f"/{name}"): value for name, value in entries.items()})
