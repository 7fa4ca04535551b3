"""Read untrusted XML with lxml, ignoring namespaces.

Document type declarations are rejected, which rules out entity expansion and external references.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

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
_DOCTYPE = re.compile(r"(?:[\s\ufeff]|<\?.*?\?>|<!--.*?-->)*+<!DOCTYPE", re.DOTALL)
"""Only declarations and comments can precede one. It is looked for first, so that lxml never reads it."""


@dataclass(frozen=True, slots=True)
class Element:
    """An XML element. Unlike lxml's, it is true even without children."""

    node: Any

    @property
    def name(self) -> str:
        return str(self.node.tag).rpartition("}")[2]

    @property
    def line(self) -> int:
        return int(self.node.sourceline)

    @property
    def attributes(self) -> Mapping[str, str]:
        return dict(self.node.attrib)

    @property
    def text(self) -> str:
        """Its own text, without that of its children."""
        tails = "".join(child.tail or "" for child in self.node) if len(self.node) else ""
        return f"{self.node.text or ''}{tails}".strip()

    def all(self, path: str) -> Iterator[Element]:
        """Yield every descendant at the slash-separated `path`."""
        nodes = [self.node]
        for name in path.split("/"):  # `iterfind` takes twice as long
            nodes = [child for node in nodes for child in node.iterchildren("{*}" + name)]
        return map(Element, nodes)

    def walk(self) -> Iterator[Element]:
        """Yield this element and all its descendants in document order."""
        return map(Element, self.node.iter())

    def find_text(self, *paths: str) -> str:
        """Return the first non-empty text at one of the paths, or an empty string."""
        return next((text for path in paths for element in self.all(path) if (text := element.text)), "")


def parse(data: bytes) -> tuple[str, Element]:
    """Return (root namespace, root element), refusing a DOCTYPE and XML that is too large or deep."""
    from lxml import etree  # not `lazy`, which the invoice reader turns off: it needs no lxml for a photo

    text = decoded(data)
    require(text.count("</") + text.count("/>") <= MOST, TOO_MUCH)
    require(not _DOCTYPE.match(text), NOT_PLAIN)
    parser = etree.XMLParser(encoding="utf-8", resolve_entities=False, remove_comments=True, remove_pis=True)
    try:
        root = etree.fromstring(text.encode(), parser)
    except etree.XMLSyntaxError as error:
        raise Refused(NOT_XML, line=error.lineno or 1) from error
    if too_deep := root.xpath(f"({'/*' * (DEEPEST + 1)})[1]"):
        raise Refused(NOT_XML, line=too_deep[0].sourceline)
    return etree.QName(root).namespace or "", Element(root)
