"""A minimal Expat-based parser for untrusted XML.

Document type declarations are rejected, which rules out entity expansion and external references.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from xml.parsers import expat

from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.tables.delimited import decoded

# The maximum nesting depth and number of elements.
DEEPEST = 40
MOST = 2_000_000
NOT_XML = Refusal(
    "not_xml",
    N_("无法读取该 XML 文件的第%(line)d行，未导入。"),
    N_("文件可能下载不完整，请从网银重新下载。"),
    422,
)
TOO_MUCH = Refusal("file_too_big", N_("该 XML 文件内容过多，无法读取。"), N_("请按月下载，分次导入。"), 413)
NOT_PLAIN = Refusal(
    "xml_with_document_type",
    N_("该 XML 文件含文档类型声明（DOCTYPE），出于安全考虑未予读取。"),
    N_("银行对账单不应包含此类声明，请从网银重新下载原文件。"),
    422,
)


@dataclass(slots=True)
class Element:
    """An XML element; `name` has no namespace."""

    name: str
    line: int
    attributes: dict[str, str] = field(default_factory=dict)
    parts: list[Element] = field(default_factory=list)
    texts: list[str] = field(default_factory=list)

    @property
    def text(self) -> str:
        return "".join(self.texts).strip()

    def all(self, path: str) -> Iterator[Element]:
        """Yield every descendant at the slash-separated `path`."""
        first, _, rest = path.partition("/")
        for part in self.parts:
            if part.name == first:
                if rest:
                    yield from part.all(rest)
                else:
                    yield part

    def said(self, *paths: str) -> str:
        """Return the first non-empty text at one of the paths, or an empty string."""
        return next((element.text for path in paths for element in self.all(path) if element.text), "")


def parse(data: bytes) -> tuple[str, Element]:
    """Return (root namespace, root element), refusing a DOCTYPE and XML that is too large or deep."""
    require(data.count(b"</") + data.count(b"/>") <= MOST, TOO_MUCH)
    reader = expat.ParserCreate(namespace_separator=" ")
    reader.buffer_text = True
    tree = _TreeBuilder(reader)
    reader.StartDoctypeDeclHandler = tree.refuse
    reader.StartElementHandler = tree.start
    reader.EndElementHandler = tree.end
    reader.CharacterDataHandler = tree.say
    try:
        reader.Parse(decoded(data), True)
    except expat.ExpatError as error:
        raise Refused(NOT_XML, line=reader.CurrentLineNumber) from error
    assert tree.root is not None
    return tree.namespace, tree.root


class _TreeBuilder:
    def __init__(self, reader: expat.XMLParserType) -> None:
        self.reader = reader
        self.root: Element | None = None
        self.namespace = ""
        self.open: list[Element] = []
        self.count = 0

    def refuse(self, *_declared: object) -> None:
        raise Refused(NOT_PLAIN)

    def start(self, name: str, attributes: dict[str, str]) -> None:
        self.count += 1
        namespace, _, local = name.rpartition(" ")
        element = Element(local, self.reader.CurrentLineNumber, attributes)
        require(len(self.open) < DEEPEST, NOT_XML, line=element.line)
        require(self.count <= MOST, TOO_MUCH)
        if self.open:
            self.open[-1].parts.append(element)
        else:
            self.root = element
            self.namespace = namespace
        self.open.append(element)

    def end(self, _name: str) -> None:
        self.open.pop()

    def say(self, text: str) -> None:
        self.open[-1].texts.append(text)
