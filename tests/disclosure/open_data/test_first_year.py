"""A district that has no project yet has every file that its pages name."""

from __future__ import annotations

import pytest

from builders.proposals import Story

pytestmark = pytest.mark.founded


def test_contractor_table_is_empty_before_first_payment(inside, clock, founded, client) -> None:
    Story(inside, clock, founded).begin()
    assert "/open-data/firms.zh.csv" in client.get("/open-data").text
    for ending in ("csv", "zh.csv"):
        answer = client.get(f"/open-data/firms.{ending}")
        assert (answer.status_code, len(answer.text.splitlines())) == (200, 1)
    table = client.get("/open-data/firms.json").json
    assert (table["rows"], table["as_of"]) == ([], None)
    assert client.get("/open-data/firms.xml").status_code == 404


@pytest.mark.parametrize(
    "address", ["/open-data/firms.csv", "/open-data/catalog.jsonld", "/c/FT-LH/notices.ics"]
)
def test_empty_file_has_no_last_modified_header(client, address: str) -> None:
    answer = client.get(address)
    assert (answer.status_code, answer.last_modified) == (200, None)
    assert "1970" not in answer.text
    assert client.get(address, headers={"If-None-Match": answer.headers["ETag"]}).status_code == 304
