"""A site without HTTPS says that it is a trial wherever it offers a link, and a wrong host name explains itself."""

from __future__ import annotations

import re
from dataclasses import replace
from io import BytesIO

import pypdf
import pytest

from micro_projects.portal.sharing import _typeset_poster
from support.code import ROOT
from support.founded import PASSWORD

WARNING = "试用网站，请勿发给居民"
OFFERS_LINK = re.compile(r"\bbase_url\b|_external=|group-message|\b(square|join_code)(\|safe)? }}|请扫码")
NOT_FOR_RESIDENTS = {"_parts/sharing.html", "_frame/wrong_host.html"}  # a hidden link preview; an error page


def change_settings(app, **changes) -> None:
    app.extensions["settings"] = replace(app.extensions["settings"], **changes)


def read_pdf(pdf: bytes) -> str:
    return "".join("".join(page.extract_text() for page in pypdf.PdfReader(BytesIO(pdf)).pages).split())


def test_every_template_with_an_absolute_link_or_qr_code_has_the_warning() -> None:
    folder = ROOT / "templates"
    sources = {str(path.relative_to(folder)): path.read_text() for path in folder.rglob("*.html")}
    offering = {name for name, source in sources.items() if OFFERS_LINK.search(source)}
    assert {name for name in offering if "trial_warning(" not in sources[name]} == NOT_FOR_RESIDENTS


def test_wizard_warns_before_anything_is_typed(client) -> None:
    assert WARNING in client.get("/start", follow_redirects=True).text


@pytest.mark.founded
@pytest.mark.parametrize(
    ("changes", "warns"), [({}, True), ({"base_url": "https://127.0.0.1"}, False), ({"demo": True}, False)]
)
def test_pages_and_posters_warn_only_on_a_trial(app, client, changes, warns) -> None:
    change_settings(app, **changes)
    client.post("/sign-in", data={"login": "admin", "password": PASSWORD, "next": ""})
    for path in ("/pass-on/week/FT-LH", "/admin/health"):
        page = client.get(path)
        assert (page.status_code, WARNING in page.text) == (200, warns)
    _typeset_poster.cache_clear()  # a running site never changes its settings
    assert (WARNING in read_pdf(client.get("/pass-on/week/FT-LH.pdf").data)) == warns
    _typeset_poster.cache_clear()


@pytest.mark.founded
def test_wrong_host_names_the_right_address_and_the_setting(client) -> None:
    page = client.get("/", base_url="http://elsewhere.example")
    assert (page.status_code, page.refusal) == (400, "bad_request")
    assert re.findall(r'<a [^>]*href="([^"]*)"', page.text) == ["http://127.0.0.1/"]
    assert "MICRO_PROJECTS_BASE_URL" in page.text
    assert "elsewhere.example" not in page.text
    problem = client.get("/api/v1/openapi.json", base_url="http://elsewhere.example")
    assert (problem.status_code, "http://127.0.0.1" in problem.json["title"]) == (400, True)
