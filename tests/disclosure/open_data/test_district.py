"""The district archive contains every year's files and is built in constant memory."""

from __future__ import annotations

import csv
import io
import json
import tracemalloc
import zipfile
from datetime import UTC, datetime
from typing import TYPE_CHECKING

import pytest

from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.open_data import export as open_data_export
from micro_projects.disclosure.open_data.district_archive import Cycle, archive
from micro_projects.disclosure.open_data.tables.dictionary import TABLES
from support import published_schemas as schemas
from support.work_counter import count_calls

if TYPE_CHECKING:
    from flask import Flask

    from support.client import Client

pytestmark = [pytest.mark.played, pytest.mark.slow, pytest.mark.xdist_group("played")]
ADDRESS = "/open-data/district.zip"


def rows(body: bytes) -> list[list[str]]:
    return list(csv.reader(io.StringIO(body.decode("utf-8-sig"), newline="")))


def test_district_file_contains_all_yearly_data(client: Client, files: dict[str, bytes]) -> None:
    answer = client.get(ADDRESS)
    zip_file = zipfile.ZipFile(io.BytesIO(answer.data))
    assert zip_file.testzip() is None
    for name in TABLES:
        mine, theirs = rows(zip_file.read(f"{name}.csv")), rows(files[f"{name}.csv"])
        assert mine[0] == ["community", "community_name", "cycle", *theirs[0], "batch"]
        assert mine[1:] == [["FT-LH", "莲花社区", "2026", *row, "1"] for row in theirs[1:]]
    package = json.loads(zip_file.read("ocds-releases.json"))
    assert schemas.faults("release-package-schema.json", package) == []
    assert package["releases"] == json.loads(files["ocds-releases.json"])["releases"]


def test_district_file_is_cacheable_and_listed_in_catalogue(client: Client) -> None:
    first = client.get(ADDRESS)
    assert first.data == client.get(ADDRESS).data
    assert client.get(ADDRESS, headers={"If-None-Match": first.headers["ETag"]}).status_code == 304
    assert "Set-Cookie" not in first.headers
    catalogue = client.get("/open-data/catalog.jsonld").get_json()
    (dataset,) = (
        candidate for candidate in catalogue["dcat:dataset"] if candidate["dct:identifier"] == "district"
    )
    named = [file["dcat:downloadURL"]["@id"] for file in dataset["dcat:distribution"]]
    assert [url.partition("127.0.0.1")[2] for url in named] == [ADDRESS, "/open-data/district.zh.zip"]
    assert client.get("/open-data/catalog.jsonld", base_url="http://localhost").get_json() == catalogue
    assert ADDRESS in client.get("/open-data").text
    in_words = zipfile.ZipFile(io.BytesIO(client.get("/open-data/district.zh.zip").data))
    heads = rows(in_words.read("payments.csv"))[0]
    assert heads[:5] == [
        "社区编号 community",
        "社区 community_name",
        "周期 cycle",
        "项目编号 project",
        "第几号请款 number",
    ]


def test_district_export_memory_does_not_grow_with_years(inside: Flask) -> None:
    """Every year is the played one; each is read once, and given away before the next."""
    place = place_queries.community("FT-LH")

    def export(years: int) -> None:
        pieces = archive(
            place, [Cycle(place, 2026)] * years, datetime(2026, 12, 1, tzinfo=UTC), in_words=False
        )
        assert sum(map(len, pieces)) > 10_000 * years

    def peak_memory(years: int) -> int:
        tracemalloc.start()
        export(years)
        _, peak = tracemalloc.get_traced_memory()
        tracemalloc.stop()
        return peak

    with count_calls() as ran:
        export(2)
    assert ran[open_data_export.dataset.__code__] == 2
    few, many = peak_memory(2), peak_memory(20)
    assert many < few * 3 // 2
