"""The demo's printed notices lead to the server that they were downloaded from."""

from dataclasses import replace
from io import BytesIO

from flask import Flask
from pypdf import PdfReader

from micro_projects.disclosure.printouts import queries as printout_queries

NOTICE = "FT-LH-2025-D2"


def test_a_notice_is_reprinted_only_when_the_demo_is_served_on_another_port(app: Flask) -> None:
    def download(query: str = "") -> bytes:
        return app.test_client().get(f"/notices/{NOTICE}.pdf{query}", headers={"Accept-Language": "en"}).data

    with app.app_context():
        stored = printout_queries.sheet(NOTICE, "a4").pdf
    assert download() == stored

    app.extensions["settings"] = replace(app.extensions["settings"], base_url="http://127.0.0.1:8123")
    text = "".join("".join(page.extract_text().split()) for page in PdfReader(BytesIO(download())).pages)
    assert f"127.0.0.1:8123/notices/{NOTICE}" in text
    assert ":8000" not in text
    assert "提出异议" in text

    assert download("?stored") == stored
