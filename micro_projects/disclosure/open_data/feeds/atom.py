"""The Atom (RFC 4287) feed of notices, newest first, in the published Chinese. Entry ids never change."""

from __future__ import annotations

from datetime import datetime
from xml.etree import ElementTree as Xml

from micro_projects.disclosure.open_data.licence import LICENCE
from micro_projects.disclosure.open_data.tables import notice_rows
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.input_types import Disclosure
from micro_projects.disclosure.open_data.tables.value_formats import instant

NAMESPACE = "http://www.w3.org/2005/Atom"
MOST = 200
"""The maximum number of feed entries. The tables list all notices."""


def feed(data: Dataset, address: str) -> bytes:
    """Return the Atom feed of the dataset's newest notices; `address` is the feed's own URL."""
    notices = notice_rows.posted(data)[::-1][:MOST]
    updated = {disclosure.id: _get_updated_time(data, disclosure) for disclosure in notices}
    root = Xml.Element("feed", {"xmlns": NAMESPACE, "xml:lang": "zh-CN"})
    _append_element(root, "id", address)
    _append_element(root, "title", f"{data.where.name}公示")  # zh only
    _append_element(root, "updated", instant(max(updated.values(), default=data.newest)))
    _append_element(root, "link", rel="self", type="application/atom+xml", href=address)
    _append_element(
        root,
        "link",
        rel="alternate",
        type="text/html",
        href=f"{data.where.base}/c/{data.where.place}/notices",
    )
    _append_element(root, "link", rel="license", href=LICENCE.url)
    _append_element(root, "rights", LICENCE.name)
    author = Xml.SubElement(root, "author")
    _append_element(author, "name", data.where.name)
    for disclosure in notices:
        _append_entry(root, data, disclosure, updated[disclosure.id])
    Xml.indent(root, " ")
    xml: str = Xml.tostring(root, encoding="unicode")
    return f'<?xml version="1.0" encoding="utf-8"?>\n{xml}\n'.encode()


def _get_updated_time(data: Dataset, disclosure: Disclosure) -> datetime:
    """Return when a notice was last extended, released or revised, or else when it was posted."""
    later = notice_rows.extensions_and_releases(data, disclosure)
    return max([later[-1].at if later else disclosure.at, *data.list_revisions(disclosure.at)[-1:]])


def _append_entry(root: Xml.Element, data: Dataset, disclosure: Disclosure, updated: datetime) -> None:
    address = f"{data.where.base}/notices/{disclosure.facts['notice']}"
    entry = Xml.SubElement(root, "entry")
    _append_element(entry, "id", address)
    _append_element(entry, "title", notice_rows.title(data, disclosure))
    _append_element(entry, "published", instant(disclosure.at))
    _append_element(entry, "updated", instant(updated))
    _append_element(entry, "link", rel="alternate", type="text/html", href=address)
    _append_element(entry, "category", term=disclosure.kind.removeprefix("notice."))
    _append_element(entry, "summary", disclosure.text)


def _append_element(parent: Xml.Element, name: str, text: str = "", **attributes: str) -> None:
    Xml.SubElement(parent, name, attributes).text = _strip_invalid_xml_chars(text) or None


def _strip_invalid_xml_chars(text: str) -> str:
    return "".join(
        char for char in text if char in "\t\n\r" or (ord(char) >= 0x20 and ord(char) not in (0xFFFE, 0xFFFF))
    )
