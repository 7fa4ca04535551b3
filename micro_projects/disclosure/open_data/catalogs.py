"""The district's DCAT 3 catalogue, with one dataset per community and year."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import current_app, url_for

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.disclosure.open_data import queries
from micro_projects.disclosure.open_data.licence import LICENCE
from micro_projects.disclosure.open_data.queries import LogVersion
from micro_projects.disclosure.open_data.refusals import NO_FILE
from micro_projects.disclosure.open_data.tables.dictionary import TABLES
from micro_projects.disclosure.open_data.tables.tables import as_json
from micro_projects.disclosure.open_data.tables.value_formats import instant
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import require_found

CONTEXT = {
    "dcat": "http://www.w3.org/ns/dcat#",
    "dct": "http://purl.org/dc/terms/",
    "xsd": "http://www.w3.org/2001/XMLSchema#",
    "foaf": "http://xmlns.com/foaf/0.1/",
}
MEDIA = {"csv": "text/csv", "json": "application/json", "zip": "application/zip"}
ENDINGS = ("csv", "json")
"""The file formats listed for each table."""
WHOLE = {
    "district": ("全区数据", "Data of the whole district"),  # zh only
    "district.zh": ("全区数据，中文表头", "The same with Chinese headings"),  # zh only
}

Json = dict[str, Any]


def catalog() -> tuple[bytes, datetime | None]:
    """Return the DCAT catalogue as JSON-LD and the time of its newest log entry, in three queries."""
    district = require_found(place_queries.district(), NO_FILE)
    communities = {place.id: place for place in place_queries.communities()}
    states = {key: state for key, state in queries.states(parts=False).items() if key[0] in communities}
    newest = max((state.newest for state in states.values() if state.newest), default=None)
    catalog_url = _build_absolute_url("open_data.catalog")
    datasets = [
        _build_cycle_dataset(communities[place], year, state) for (place, year), state in states.items()
    ]
    document = {
        "@context": CONTEXT,
        "@id": catalog_url,
        "@type": "dcat:Catalog",
        "dct:title": _build_bilingual_text(district.name, district.name_en or district.name),
        "dct:publisher": {"@type": "foaf:Organization", "foaf:name": district.name},
        "dct:license": {"@id": LICENCE.url},
        **_build_modified_property(newest),
        "dcat:dataset": [
            _build_district_dataset(catalog_url, newest),
            *datasets,
            _build_contractors_dataset(catalog_url),
        ]
        if datasets
        else [],
    }
    return as_json(document), newest


def _build_absolute_url(endpoint: str, **values: Any) -> str:
    return f"{current_app.extensions['settings'].base_url}{url_for(endpoint, **values)}"


def _build_cycle_dataset(place: Place, year: Slug, state: LogVersion) -> Json:
    page = _build_absolute_url("open_data.cycle", place=place.code, year=year)
    return {
        "@id": page,
        "@type": "dcat:Dataset",
        "dct:identifier": f"{place.code}-{year}",
        "dct:title": _build_bilingual_text(f"{place.name} {year}", f"{place.name_en or place.name} {year}"),
        **_build_modified_property(state.newest),
        "dcat:landingPage": {"@id": page},
        "dcat:distribution": [
            _build_distribution(f"{page}/{table.name}.{extension}", table.zh, table.en, extension)
            for table in TABLES.values()
            for extension in ENDINGS
        ],
    }


def _build_district_dataset(catalog_url: str, newest: datetime | None) -> Json:
    base = catalog_url.rpartition("/")[0]
    return {
        "@id": f"{base}/district",
        "@type": "dcat:Dataset",
        "dct:identifier": "district",
        "dct:title": _build_bilingual_text(*WHOLE["district"]),
        **_build_modified_property(newest),
        "dcat:distribution": [
            _build_distribution(f"{base}/{name}.zip", *titles, "zip") for name, titles in WHOLE.items()
        ],
    }


def _build_contractors_dataset(catalog_url: str) -> Json:
    table = TABLES["firms"]
    base = catalog_url.rpartition("/")[0]
    return {
        "@id": f"{base}/firms",
        "@type": "dcat:Dataset",
        "dct:identifier": "firms",
        "dct:title": _build_bilingual_text(table.zh, table.en),
        "dct:description": _build_bilingual_text(table.about_zh, table.about_en),
        "dcat:distribution": [
            _build_distribution(f"{base}/firms.{extension}", table.zh, table.en, extension)
            for extension in ENDINGS
        ],
    }


def _build_distribution(url: str, zh: str, en: str, extension: str) -> Json:
    return {
        "@type": "dcat:Distribution",
        "dct:title": _build_bilingual_text(zh, en),
        "dcat:downloadURL": {"@id": url},
        "dcat:mediaType": {"@id": f"https://www.iana.org/assignments/media-types/{MEDIA[extension]}"},
        "dct:license": {"@id": LICENCE.url},
    }


def _build_bilingual_text(zh: str, en: str) -> list[Json]:
    return [{"@language": "zh", "@value": zh}, {"@language": "en", "@value": en}]


def _build_modified_property(at: datetime | None) -> Json:
    return {"dct:modified": {"@type": "xsd:dateTime", "@value": instant(at)}} if at else {}
