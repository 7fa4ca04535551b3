"""The OCDS files of a cycle: the release package and the record package."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from micro_projects.disclosure.open_data.licence import LICENCE
from micro_projects.disclosure.open_data.ocds import merge
from micro_projects.disclosure.open_data.ocds import releases as ocd_releases
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.tables import as_json
from micro_projects.disclosure.open_data.tables.value_formats import instant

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
    return {
        "uri": uri,
        "version": "1.1",
        "extensions": [BIDS, SOURCES],
        "publishedDate": instant(newest),
        "publisher": {"name": publisher, "uri": base},
        "license": LICENCE.url,
        "publicationPolicy": f"{base}/open-data",
    }


def _build_package_metadata(data: Dataset, name: str) -> dict[str, Any]:
    scope = data.where
    return head(f"{scope.folder}/{name}", scope.base, scope.office_name, data.newest)


def releases(data: Dataset) -> bytes | None:
    """Return a cycle's OCDS release package as JSON, or None if there are no releases (empty packages are invalid)."""
    all_releases = [
        release
        for _ocid, process_releases in ocd_releases.iter_by_project(data)
        for release in process_releases
    ]
    if not all_releases:
        return None
    return as_json(_build_package_metadata(data, "ocds-releases.json") | {"releases": all_releases})


def records(data: Dataset) -> bytes | None:
    """Return a cycle's OCDS record package as JSON, one record per project, or None if there are no releases."""
    all_records = [
        {"ocid": ocid, "releases": process_releases, "compiledRelease": merge.compiled(process_releases)}
        for ocid, process_releases in ocd_releases.iter_by_project(data)
    ]
    if not all_records:
        return None
    return as_json(_build_package_metadata(data, "ocds-records.json") | {"records": all_records})
