"""Reduce an uploaded Word file to text, layout and pictures, so that no form made from it runs or fetches anything."""

from __future__ import annotations

import posixpath
import re
import zlib
from io import BytesIO
from typing import Any
from zipfile import ZIP_DEFLATED, ZIP_STORED, BadZipFile, ZipFile, ZipInfo

from lxml import etree

from micro_projects.execution.papers.printing import refusals
from micro_projects.kernel.refusal import Refused, require

MOST_BYTES = 2 * 2**20
"""Of the file, and of its XML once unpacked."""
_MOST_UNPACKED = 12 * 2**20
_MOST_PARTS = 200
W = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
RELATED = "{http://schemas.openxmlformats.org/officeDocument/2006/relationships}"
_EXTENSION = "{http://schemas.openxmlformats.org/drawingml/2006/main}ext"
_CONTENT_TYPES = "[Content_Types].xml"
_KEPT_PARTS = re.compile(
    "officeDocument|styles|settings|fontTable|theme|numbering|header|footer|(foot|end)notes"
)
_PICTURE = re.compile(r".*\.(png|jpe?g|gif|bmp|tiff?|emf|wmf)", re.IGNORECASE)
_UNSEEN = re.compile(
    r"attachedTemplate|printerSettings|embed[A-Z]\w+|hlink\w+|svgBlip|imgLayer|saveThroughXslt"
)
"""Elements that refer to another file, and without which the page looks the same."""
_DROPPED = (
    *("mailMerge", "updateFields", "docVars", "dataBinding", "entryMacro", "exitMacro"),
    *("commentRangeStart", "commentRangeEnd", "commentReference"),
)
_HARMLESS_FIELD = re.compile(
    r"\s*(PAGE|NUMPAGES|SECTIONPAGES|EQ|SYMBOL|FORMCHECKBOX)(\s|\\|$)", re.IGNORECASE
)


def clean(body: bytes) -> bytes:
    """Return the file without links, comments, properties and fields other than page numbers and symbols.

    Raises `Refused` for a file that is unreadable or too large, or would visibly lose something.
    """
    require(len(body) <= MOST_BYTES, refusals.TOO_BIG)
    output = BytesIO()
    try:
        with ZipFile(BytesIO(body)) as source, ZipFile(output, "w") as target:
            members = source.infolist()
            unpacked = sum(member.file_size for member in members)
            require(len(members) <= _MOST_PARTS and unpacked <= _MOST_UNPACKED, refusals.TOO_BIG)
            require(
                all(one.compress_type in (ZIP_STORED, ZIP_DEFLATED) for one in members), refusals.NOT_WORD
            )
            for name, content in _Package(source).parts.items():
                target.writestr(ZipInfo(name), content, ZIP_DEFLATED)
    except (BadZipFile, zlib.error, etree.LxmlError, KeyError, EOFError, RuntimeError, ValueError) as error:
        raise Refused(refusals.NOT_WORD) from error
    return output.getvalue()


class _Package:
    """The parts that can be reached through relationships of known types."""

    def __init__(self, source: ZipFile) -> None:
        self._source, self._room = source, MOST_BYTES
        self.parts: dict[str, bytes] = {_CONTENT_TYPES: b""}
        types = self._parse(_CONTENT_TYPES)
        self._follow("")
        kept = {f"/{name}".lower() for name in self.parts}
        for override in types.findall("{*}Override"):
            if override.get("PartName", "").lower() not in kept:
                types.remove(override)
        self._keep(_CONTENT_TYPES, types)

    def _read(self, name: str) -> bytes:
        with self._source.open(name) as member:  # never inflate more than the size that was checked
            return member.read(self._source.getinfo(name).file_size)

    def _parse(self, name: str) -> Any:
        self._room -= self._source.getinfo(name).file_size
        require(self._room >= 0, refusals.TOO_BIG)
        parser = etree.XMLParser(resolve_entities=False, remove_comments=True, remove_pis=True)
        root = etree.fromstring(self._read(name), parser)
        require(not root.getroottree().docinfo.doctype, refusals.NOT_WORD)
        return root

    def _keep(self, name: str, root: Any) -> None:
        self.parts[name] = etree.tostring(root, encoding="UTF-8", standalone=True)

    def _follow(self, part: str) -> set[str]:
        """Keep what a part may refer to, and return the ids of those relationships."""
        folder, file = posixpath.split(part)
        name = posixpath.join(folder, "_rels", f"{file}.rels")
        if name not in self._source.namelist():
            return set()
        relationships = self._parse(name)
        for link in list(relationships):
            kind = link.attrib["Type"].rpartition("/")[2]
            target = posixpath.normpath(posixpath.join("/", folder, link.attrib["Target"])).lstrip("/")
            is_picture = kind == "image" and _PICTURE.fullmatch(target)
            if link.get("TargetMode", "Internal") != "Internal" or not (
                is_picture or _KEPT_PARTS.fullmatch(kind)
            ):
                relationships.remove(link)
            elif is_picture:
                self.parts[target] = self.parts.get(target) or self._read(target)
            else:
                require(target not in self.parts and target.endswith(".xml"), refusals.NOT_WORD)
                root, self.parts[target] = self._parse(target), b""
                _clean_part(root, self._follow(target))
                require(
                    not kind.endswith("notes") or "{{" not in "".join(root.itertext()), refusals.MISPLACED
                )
                self._keep(target, root)
        self._keep(name, relationships)
        return {link.get("Id") for link in relationships}


def _clean_part(root: Any, kept_ids: set[str]) -> None:
    revisions = root.iter(*(W + tag for tag in ("ins", "del", "moveFrom", "moveTo")))
    require(next(revisions, None) is None, refusals.REVISED)
    etree.strip_elements(root, *(W + tag for tag in _DROPPED))
    etree.strip_tags(root, W + "hyperlink")
    _flatten_fields(root)
    for element in list(root.iter()):
        for name, value in element.items():
            if name.rpartition("}")[2] in ("src", "href", "althref") and not name.startswith(RELATED):
                del element.attrib[name]  # an old-style drawing names its source directly
            elif name.startswith(RELATED) and value and value not in kept_ids:
                require(_UNSEEN.fullmatch(etree.QName(element).localname), refusals.EMBEDS)
                _remove_reference(element)
                break


def _remove_reference(element: Any) -> None:
    """Remove an element with the drawing's extension that holds it, which would be invalid without it."""
    removed = next(element.iterancestors(_EXTENSION), element)
    if removed.getparent() is not None:  # an extension may hold two references
        removed.getparent().remove(removed)


def _flatten_fields(root: Any) -> None:
    """Replace each field by the text that it last showed, unless it is harmless. Its code may be split or nested."""
    for field in root.iter(W + "fldSimple"):
        if not _HARMLESS_FIELD.match(field.get(W + "instr", "")):
            field.tag = "flattened"
    etree.strip_tags(root, "flattened")
    fields: list[list[Any]] = []
    kept: set[Any] = set()
    pieces = list(root.iter(W + "fldChar", W + "instrText", W + "delInstrText"))
    for piece in pieces:
        mark = piece.get(W + "fldCharType")
        if mark == "begin":
            fields.append([])
        if fields:
            fields[-1].append(piece)
        if fields and mark == "end":
            field = fields.pop()
            if not fields and _HARMLESS_FIELD.match("".join(one.text or "" for one in field)):
                kept.update(field)
    is_in_code = False
    for piece in list(root.iter(W + "t", W + "fldChar", W + "instrText", W + "delInstrText")):
        if piece in kept:
            is_in_code = piece.get(W + "fldCharType", "begin") == "begin"
        elif piece.tag != W + "t" or is_in_code:  # Word would read such text as part of the code
            piece.getparent().remove(piece)
