"""Open data responses are stable, cacheable, public and cookie-free, and need few queries."""

from __future__ import annotations

import json
import re
from datetime import timedelta
from hashlib import sha256
from typing import TYPE_CHECKING
from xml.etree import ElementTree as Xml

import pytest

from support.statements import record_statements

if TYPE_CHECKING:
    from flask import Flask

    from support.client import Client

pytestmark = [pytest.mark.played, pytest.mark.slow, pytest.mark.xdist_group("played")]

HERE = "/open-data/FT-LH/2026"
CATALOGUE = "/open-data/catalog.jsonld"
FILES = (
    f"{HERE}/payments.csv",
    f"{HERE}/payments.json",
    f"{HERE}/ocds-releases.json",
    f"{HERE}/oc4ids.json",
    f"{HERE}/notices.atom",
    f"{HERE}/sessions.ics",
    f"{HERE}/rounds/FT-LH-2026-R1.pb",
    f"{HERE}/payments.zh.csv",
    "/open-data/firms.csv",
    "/open-data/firms.zh.csv",
    "/open-data/firms.json",
    "/open-data/catalog.jsonld",
    "/open-data/dictionary.csv",
    "/open-data/dictionary.json",
    "/c/FT-LH/notices.atom",
    "/c/FT-LH/notices.ics",
    "/c/FT-LH/sessions.ics",
)


@pytest.mark.parametrize("address", FILES)
def test_file_response_is_public_cacheable_and_cookieless(client: Client, address: str) -> None:
    client.post("/sign-in", data={"login": "auditor", "password": "a password for tests only"})
    first = client.get(address)
    assert first.status_code == 200
    headers = first.headers
    assert headers["ETag"] == f'"{sha256(first.data).hexdigest()}"', "the content's own fingerprint"
    assert headers["Last-Modified"]
    assert headers["Cache-Control"] == "public, max-age=60"
    assert headers["Access-Control-Allow-Origin"] == "*"
    assert 'rel="license"' in headers["Link"]
    assert "Set-Cookie" not in headers
    assert "Vary" not in headers
    assert "nonce" not in headers["Content-Security-Policy"]
    again = client.get(address, headers={"If-None-Match": headers["ETag"]})
    assert (again.status_code, again.data) == (304, b"")
    assert again.headers["ETag"] == headers["ETag"]
    assert again.headers["Access-Control-Allow-Origin"] == "*"
    assert client.get(address, headers={"If-None-Match": '"other"'}).status_code == 200
    since = client.get(address, headers={"If-Modified-Since": headers["Last-Modified"]})
    assert since.status_code == 200, "withholding changes a file without a newer disclosure in it"
    head = client.head(address)
    assert head.data == b""
    assert head.headers["Content-Length"] == str(len(first.data))
    asked = client.options(address, headers={"Origin": "https://reader.test"})
    assert asked.headers["Access-Control-Allow-Methods"] == "GET, HEAD, OPTIONS"
    assert client.post(address, data={}).status_code == 405


def test_year_page_links_to_every_exported_file(client: Client, files: dict[str, bytes]) -> None:
    page = client.get(HERE).get_data(as_text=True)
    listed = {
        address.removeprefix(f"{HERE}/")
        for address in re.findall(r'href="([^"]+)"', page)
        if address.startswith(HERE + "/")
    }
    chinese_files = {name for name in listed if name.endswith(".zh.csv")}
    listed -= chinese_files
    assert chinese_files == {f"{n[:-4]}.zh.csv" for n in listed if n.endswith(".csv") and "/" not in n}
    assert listed == {name for name in files if not name.startswith("dictionary")}
    for name in sorted(listed):
        answer = client.get(f"{HERE}/{name}")
        assert answer.status_code == 200
        assert answer.data == files[name], "the page serves what a bundle holds"
    assert HERE in client.get("/open-data").get_data(as_text=True)


def test_unknown_files_return_404(client: Client) -> None:
    for address in ("payments.xls", "rounds/FT-LH-2026-R9.pb", "../../config.py", "dictionary.xml"):
        assert client.get(f"{HERE}/{address}").status_code == 404
    assert client.get("/open-data/FT-LH/1999").status_code == 404
    assert client.get("/open-data/NOWHERE/2026").status_code == 404
    assert client.get("/open-data/FT-LH/1999/payments.csv").status_code == 404
    assert client.get("/c/FT-XM/notices.atom").status_code == 404, "nothing was posted there yet"
    for name in ("notices", "sessions"):
        assert client.get(f"/c/FT-XM/{name}.ics").text.endswith("END:VTIMEZONE\r\nEND:VCALENDAR\r\n"), (
            "to subscribe to"
        )


def test_cached_file_needs_fewer_queries(client: Client) -> None:
    from micro_projects.disclosure.open_data import cache as open_data_cache

    for cache in (
        open_data_cache._load_cycle_dataset,
        open_data_cache._generate_file,
        open_data_cache._generate_feed,
    ):
        cache.cache_clear()
    with record_statements() as first:
        client.get(f"{HERE}/ledger.csv")
    with record_statements() as then:
        client.get(f"{HERE}/ledger.csv")
    assert len(first) <= 6
    assert len(then) <= 2
    with record_statements() as page:
        client.get(HERE)
    assert len(page) <= 8


def test_new_disclosure_invalidates_cached_files(client: Client, inside: Flask) -> None:
    from micro_projects.cycles import queries as cycle_queries
    from micro_projects.disclosure.log.writer import disclose
    from micro_projects.web.i18n.messages import build_message
    from micro_projects.web.transactions import begin_write

    address = f"{HERE}/disclosures.json"
    before, listed = client.get(address), client.get(CATALOGUE)
    with record_statements() as again:
        assert client.get(CATALOGUE).data == listed.data
    assert not [statement for statement in again if "log_entry" in str(statement)]
    inside.extensions["clock"].forward(timedelta(days=1))
    cycle = cycle_queries.cycle("FT-LH", 2026)
    with begin_write() as now:
        disclose(
            "cycle.ended",
            build_message("再说一次。"),
            place_id=cycle.place_id,
            path=cycle.path,
            at=now,
            ref=cycle.ref,
            code=cycle.code,
            facts={"cycle": cycle.code, "year": 2026},
        )
    after = client.get(address, headers={"If-None-Match": before.headers["ETag"]})
    assert after.status_code == 200
    assert len(after.json["rows"]) == len(before.json["rows"]) + 1
    assert after.json["rows"][-1]["text"] == "再说一次。"
    assert client.get(CATALOGUE).json["dct:modified"]["@value"] > listed.json["dct:modified"]["@value"]


def test_sitemap_index_skips_empty_id_ranges(client: Client, inside: Flask) -> None:
    from micro_projects.community.audit_trail.models import SubjectRow
    from micro_projects.community.places import queries as place_queries
    from micro_projects.extensions import db
    from micro_projects.web.transactions import begin_write

    before, place = parse_sitemap_urls(client.get("/sitemap.xml").data), place_queries.place("FT-LH")
    with begin_write():
        db.session.add(SubjectRow(id=10**9, kind="far", code="FAR", place_id=place.id, path=place.path))
    added = set(parse_sitemap_urls(client.get("/sitemap.xml").data)) - set(before)
    assert [address.rpartition("/")[2] for address in added] == ["subjects-200000.xml"]


def test_sitemap_lists_only_public_pages(client: Client, inside: Flask) -> None:
    base = inside.extensions["settings"].base_url.rstrip("/")
    assert f"Sitemap: {base}/sitemap.xml\n" in client.get("/robots.txt").get_data(as_text=True)
    parts = parse_sitemap_urls(client.get("/sitemap.xml").data)
    found = [
        address for part in parts for address in parse_sitemap_urls(client.get(part.removeprefix(base)).data)
    ]
    assert len(found) == len(set(found)) > 100
    client.inspect = False
    kinds: dict[str, str] = {}
    for address in found:
        path = address.removeprefix(base)
        assert "draft" not in path
        kinds.setdefault(path.split("/")[1], path)
    assert {"proposals", "projects", "notices", "sessions", "rounds", "disclosures", "c", "open-data"} <= set(
        kinds
    )
    assert all(client.get(path).status_code == 200 for path in kinds.values())
    assert client.get("/sitemap/notices-7.xml").status_code == 404
    assert client.get("/sitemap/notices-x.xml").status_code == 404


def parse_sitemap_urls(document: bytes) -> list[str]:
    return [element.text or "" for element in Xml.fromstring(document).iter() if element.tag.endswith("}loc")]


def test_pages_link_to_feeds_and_open_data(client: Client) -> None:
    for address in ("/c/FT-LH", "/c/FT-LH/notices"):
        page = client.get(address).get_data(as_text=True)
        for feed in ("notices.atom", "notices.ics", "sessions.ics"):
            link = re.search(rf'<link rel="alternate" [^>]*href="(/c/FT-LH/{feed})"', page)
            assert link
            assert client.get(link[1]).status_code == 200
    assert 'href="/open-data"' in client.get("/").get_data(as_text=True)
    assert f'href="{HERE}"' in client.get("/c/FT-LH/2026/directory").get_data(as_text=True)


def test_unknown_session_codes_leave_cache_unchanged(client: Client, inside: Flask) -> None:
    from micro_projects.disclosure.open_data import cache

    assert client.get("/c/FT-LH/sessions.ics").status_code == 200
    before = cache._load_place_dataset.cache_info().misses, cache._generate_feed.cache_info().currsize
    for n in range(5):
        assert client.get(f"/sessions/FT-LH-2026-S9{n}.ics").status_code == 404
    assert (
        cache._load_place_dataset.cache_info().misses,
        cache._generate_feed.cache_info().currsize,
    ) == before
    assert client.get("/sessions/FT-LH-2026-S01.ics").status_code == 200


def test_json_links_to_matching_data_dictionary(client: Client, inside: Flask) -> None:
    document = client.get(f"{HERE}/projects.json").json
    base = inside.extensions["settings"].base_url.rstrip("/")
    dictionary = json.loads(client.get(document["dictionary"].removeprefix(base)).data)
    (table,) = [t for t in dictionary["tables"] if t["table"] == document["table"]]
    assert [c["column"] for c in table["columns"]] == list(document["rows"][0])
