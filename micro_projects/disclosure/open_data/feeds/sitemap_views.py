"""The sitemap (sitemaps.org) of public pages: an index, and parts by id range."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from xml.etree import ElementTree as Xml

from flask import Response, current_app, url_for
from flask.typing import ResponseReturnValue

from micro_projects.disclosure.open_data.blueprint import bp
from micro_projects.disclosure.open_data.refusals import NO_FILE
from micro_projects.kernel.refusal import require
from micro_projects.web.access import allow
from micro_projects.web.converters import parse_integer
lazy from micro_projects.disclosure.open_data.feeds import sitemap_queries
lazy from micro_projects.disclosure.open_data.tables.value_formats import instant

NAMESPACE = "http://www.sitemaps.org/schemas/sitemap/0.9"
Address = tuple[str, datetime | None]
SUBJECTS = {
    "proposal": "proposals.proposal",
    "project": "projects.project",
    "session": "council.session",
    "round": "voting.round",
}


@bp.get("/sitemap.xml")
@allow("open_data.read")
def sitemap() -> ResponseReturnValue:
    names = ["pages", *sitemap_queries.list_nonempty_parts()]
    return _build_xml_response(
        "sitemapindex", "sitemap", [(url_for("open_data.sitemap_part", name=name), None) for name in names]
    )


@bp.get("/sitemap/<name>.xml")
@allow("open_data.read")
def sitemap_part(name: str) -> ResponseReturnValue:
    """Serve one sitemap part: the general pages, or one kind of page within an id range."""
    if name == "pages":
        return _build_xml_response("urlset", "url", _list_general_urls())
    kind, _dash, part_text = name.rpartition("-")
    part = parse_integer(part_text)
    part_counts = sitemap_queries.parts()
    require(part is not None and part < part_counts.get(kind, 0), NO_FILE)
    assert part is not None
    return _build_xml_response("urlset", "url", _list_part_urls(kind, part))


def _list_general_urls() -> Iterable[Address]:
    yield url_for("front.home"), None
    yield url_for("open_data.index"), None
    yield url_for("open_data.dictionary"), None
    yield url_for("notices.logs"), None
    places = []
    for place, year in sitemap_queries.cycles():
        if place not in places:
            places.append(place)
            yield url_for("front.community", place=place), None
            yield url_for("notices.of_place", place=place), None
        yield url_for("front.cycle", place=place, year=year), None
        yield url_for("open_data.cycle", place=place, year=year), None


def _list_part_urls(kind: str, part: int) -> Iterable[Address]:
    """Yield (URL, last modified) for the pages in one sitemap part of `kind`."""
    if kind == "subjects":
        for subject_kind, code, at in sitemap_queries.subjects(part):
            yield url_for(SUBJECTS[subject_kind], code=code), at
    elif kind == "notices":
        for code, at in sitemap_queries.notices(part):
            yield url_for("notices.notice", code=code), at
    else:
        log = kind.removeprefix("disclosures-")
        for index, at in sitemap_queries.disclosures(log, part):
            yield url_for("notices.disclosure", log=log, index=index), at


def _build_xml_response(root_name: str, element_name: str, addresses: Iterable[Address]) -> Response:
    base: str = current_app.extensions["settings"].base_url.rstrip("/")
    root = Xml.Element(root_name, {"xmlns": NAMESPACE})
    for address, at in addresses:
        element = Xml.SubElement(root, element_name)
        Xml.SubElement(element, "loc").text = base + address
        if at is not None:
            Xml.SubElement(element, "lastmod").text = instant(at)
    body = '<?xml version="1.0" encoding="utf-8"?>\n' + Xml.tostring(root, encoding="unicode")
    response = Response(body, content_type="application/xml; charset=utf-8")
    response.cache_control.public = True
    response.cache_control.max_age = 3600
    return response
