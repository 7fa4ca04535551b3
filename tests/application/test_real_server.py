"""The production server, which is stricter than the test client, can send every response."""

from __future__ import annotations

import re
from html import unescape
from urllib.parse import unquote

import httpx
import pytest
from flask import Response

from micro_projects.demo.visitor import Visitor
from micro_projects.web.downloads import save_as
from support import ballot
from support.founded import PASSWORD
from support.routes import addresses
from support.serving import TIMEOUT, ServerProcess

pytestmark = pytest.mark.integration


@pytest.mark.seeded
@pytest.mark.slow
@pytest.mark.rotating
@pytest.mark.xdist_group("played")
def test_real_server_serves_every_route_without_server_error(app, environment, clock, tmp_path) -> None:
    paths = [path for endpoint, path in addresses(app) if path and endpoint != "front.readyz"]
    ballot.stamp_newest_migration(environment["MICRO_PROJECTS_DATABASE_URL"])
    served = ServerProcess(environment | {"MICRO_PROJECTS_WORKERS": "1"}, tmp_path / "log", clock.now())
    served.start()
    try:
        for login in (
            "admin",
            "worker1",
            "finance",
            "auditor",
        ):  # each opens pages denied to the earlier ones
            with httpx.Client(base_url=served.address, timeout=TIMEOUT) as client:
                Visitor(client, login).sign_in(PASSWORD)
                answers = {path: client.get(path) for path in paths}
            assert not [path for path, response in answers.items() if response.is_server_error], (
                served.log.read_text()[-2000:]
            )
            paths = [path for path, response in answers.items() if response.is_client_error]
        blank = httpx.get(f"{served.address}/start/template.xlsx", timeout=TIMEOUT)
    finally:
        served.stop()
    assert blank.content.startswith(b"PK")
    assert unquote(blank.headers["Content-Disposition"]).endswith("辖区和人员.xlsx")


@pytest.mark.parametrize(
    ("name", "said"),
    [
        ("FT-LH 1.csv", 'filename="FT-LH 1.csv"'),
        ("名册.csv", "filename=\"__.csv\"; filename*=UTF-8''%E5%90%8D%E5%86%8C.csv"),
        ('a"\r\n%.csv', "filename=\"a____.csv\"; filename*=UTF-8''a%22%0D%0A%25.csv"),
    ],
)
def test_content_disposition_encodes_any_filename(name: str, said: str) -> None:
    answer = Response()
    save_as(answer, name)
    assert answer.headers["Content-Disposition"] == f"attachment; {said}"


def test_sign_in_link_from_longest_search_url_works(app, environment, clock, tmp_path) -> None:
    ballot.stamp_newest_migration(environment["MICRO_PROJECTS_DATABASE_URL"])
    served = ServerProcess(environment | {"MICRO_PROJECTS_WORKERS": "1"}, tmp_path / "log", clock.now())
    try:
        served.start()
        with httpx.Client(base_url=served.address, timeout=TIMEOUT) as client:
            page = client.get("/library", params={"q": "路" * 400}).text
            link = unescape(re.search(r'href="(/sign-in\?next=[^"]+)"', page)[1])
            assert client.get(link, follow_redirects=True).status_code == 200
    finally:
        served.stop()
