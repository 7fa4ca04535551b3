"""The OCDS files of a cycle: the release package and the record package."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from micro_projects.disclosure.open_data.licence import LICENCE
from micro_projects.disclosure.open_data.ocds import merge as ocds_merge
from micro_projects.disclosure.open_data.ocds import releases as ocds_releases
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.tables import as_json
from micro_projects.disclosure.open_data.tables.writing import instant

BIDS = (
    "https://raw.githubusercontent.com/open-contracting-extensions/ocds_bid_extension/v1.1.5/extension.json"
)
"""The OCDS extension for each bidder's quotation."""
SOURCES = (
    "https://raw.githubusercontent.com/open-contracting-extensions/ocds_budget_breakdown_extension/master/"
    "extension.json"
)
"""The OCDS extension for a budget's funding sources."""


def head(uri: str, base: str, publisher: str, newest: datetime) -> dict[str, Any]:
    """Return the metadata fields of an OCDS package."""
    return {
        "uri": uri,
        "version": "1.1",
        "extensions": [BIDS, SOURCES],
        "publishedDate": instant(newest),
        "publisher": {"name": publisher, "uri": base},
        "license": LICENCE.url,
        "publicationPolicy": f"{base}/open-data",
    }


def _package(data: Dataset, name: str) -> dict[str, Any]:
    """Return the OCDS package metadata for a cycle's file `name`."""
    where = data.where
    return head(f"{where.folder}/{name}", where.base, where.office_name, data.newest)


def releases(data: Dataset) -> bytes | None:
    """Return a cycle's OCDS release package as JSON, or None if there are no releases (empty packages are invalid)."""
    every = [release for _ocid, made in ocds_releases.every(data) for release in made]
    if not every:
        return None
    return as_json(_package(data, "ocds-releases.json") | {"releases": every})


def records(data: Dataset) -> bytes | None:
    """Return a cycle's OCDS record package as JSON, one record per project, or None if there are no releases."""
    every = [
        {"ocid": ocid, "releases": made, "compiledRelease": ocds_merge.compiled(made)}
        for ocid, made in ocds_releases.every(data)
    ]
    if not every:
        return None
    return as_json(_package(data, "ocds-records.json") | {"records": every})
