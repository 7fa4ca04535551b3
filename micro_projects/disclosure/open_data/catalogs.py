"""The district's DCAT 3 catalogue, with one dataset per community and year."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import current_app, url_for

from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.disclosure.open_data import queries
from micro_projects.disclosure.open_data.licence import LICENCE
from micro_projects.disclosure.open_data.queries import State
from micro_projects.disclosure.open_data.refusals import NO_FILE
from micro_projects.disclosure.open_data.tables.dictionary import TABLES
from micro_projects.disclosure.open_data.tables.tables import as_json
from micro_projects.disclosure.open_data.tables.writing import instant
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
    district, communities = (
        require_found(places.district(), NO_FILE),
        {place.id: place for place in places.communities()},
    )
    states = {key: state for key, state in queries.states(parts=False).items() if key[0] in communities}
    newest = max((state.newest for state in states.values() if state.newest), default=None)
    catalog_url = _address("open_data.catalog")
    datasets = [_of_cycle(communities[place], year, state) for (place, year), state in states.items()]
    document = {
        "@context": CONTEXT,
        "@id": catalog_url,
        "@type": "dcat:Catalog",
        "dct:title": _titled(district.name, district.name_en or district.name),
        "dct:publisher": {"@type": "foaf:Organization", "foaf:name": district.name},
        "dct:license": {"@id": LICENCE.url},
        **_modified(newest),
        "dcat:dataset": [_whole(catalog_url, newest), *datasets, _firms(catalog_url)] if datasets else [],
    }
    return as_json(document), newest


def _address(endpoint: str, **values: Any) -> str:
    """Return the absolute URL of an endpoint."""
    return f"{current_app.extensions['settings'].base_url}{url_for(endpoint, **values)}"


def _of_cycle(place: Place, year: Slug, state: State) -> Json:
    """Return the DCAT dataset entry for one community's cycle."""
    page = _address("open_data.cycle", place=place.code, year=year)
    return {
        "@id": page,
        "@type": "dcat:Dataset",
        "dct:identifier": f"{place.code}-{year}",
        "dct:title": _titled(f"{place.name} {year}", f"{place.name_en or place.name} {year}"),
        **_modified(state.newest),
        "dcat:landingPage": {"@id": page},
        "dcat:distribution": [
            _file(f"{page}/{table.name}.{extension}", table.zh, table.en, extension)
            for table in TABLES.values()
            for extension in ENDINGS
        ],
    }


def _whole(catalog_url: str, newest: datetime | None) -> Json:
    """Return the DCAT dataset entry for the district-wide ZIP archives."""
    base = catalog_url.rpartition("/")[0]
    return {
        "@id": f"{base}/district",
        "@type": "dcat:Dataset",
        "dct:identifier": "district",
        "dct:title": _titled(*WHOLE["district"]),
        **_modified(newest),
        "dcat:distribution": [_file(f"{base}/{name}.zip", *titles, "zip") for name, titles in WHOLE.items()],
    }


def _firms(catalog_url: str) -> Json:
    """Return the DCAT dataset entry for the district-wide table of payments per contractor."""
    table, base = TABLES["firms"], catalog_url.rpartition("/")[0]
    return {
        "@id": f"{base}/firms",
        "@type": "dcat:Dataset",
        "dct:identifier": "firms",
        "dct:title": _titled(table.zh, table.en),
        "dct:description": _titled(table.about_zh, table.about_en),
        "dcat:distribution": [
            _file(f"{base}/firms.{extension}", table.zh, table.en, extension) for extension in ENDINGS
        ],
    }


def _file(url: str, zh: str, en: str, extension: str) -> Json:
    """Return the DCAT distribution for the file at `url`."""
    return {
        "@type": "dcat:Distribution",
        "dct:title": _titled(zh, en),
        "dcat:downloadURL": {"@id": url},
        "dcat:mediaType": {"@id": f"https://www.iana.org/assignments/media-types/{MEDIA[extension]}"},
        "dct:license": {"@id": LICENCE.url},
    }


def _titled(zh: str, en: str) -> list[Json]:
    """Return Chinese and English text as JSON-LD language-tagged values."""
    return [{"@language": "zh", "@value": zh}, {"@language": "en", "@value": en}]


def _modified(at: datetime | None) -> Json:
    """Return the `dct:modified` property for a time, or an empty dict if it is None."""
    return {"dct:modified": {"@type": "xsd:dateTime", "@value": instant(at)}} if at else {}
