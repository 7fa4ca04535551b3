"""Malformed URLs cause no server error or external redirect: huge ids, invalid keys and foreign hosts."""

from __future__ import annotations

import re

import pytest
from flask import Flask

from support.founded import PASSWORD

pytestmark = [pytest.mark.seeded, pytest.mark.slow, pytest.mark.xdist_group("played")]


@pytest.mark.parametrize("number", ["2147483648", "9" * 40])
def test_oversized_id_in_url_returns_404(app: Flask, number: str) -> None:
    client = app.test_client()
    client.post("/sign-in", data={"login": "auditor", "password": PASSWORD, "next": ""})
    for path in (
        f"/audit/journal/{number}",
        f"/c/FT-LH/{number}",
        f"/projects/FT-LH-2026-001/payments/{number}",
    ):
        assert client.get(path).status_code == 404, path


@pytest.mark.each_database
def test_nul_and_out_of_range_url_values_cause_no_server_error(app: Flask) -> None:
    expected = {
        "/proposals/%00": 404,
        "/c/FT%00LH": 404,
        "/audit/journal?act=%00": 200,
        "/audit?place=FT-LH%00": 200,
        "/c/FT-LH/2026/money/postings?month=0001-01&project=%00": 200,
        "/log/FT-LH/checkpoint?size=2147483648": 404,
    }
    client = app.test_client()
    client.post("/sign-in", data={"login": "auditor", "password": PASSWORD, "next": ""})
    assert {path: client.get(path).status_code for path in expected} == expected


def test_invalid_upload_token_returns_409(app: Flask) -> None:
    client = app.test_client()
    client.post("/sign-in", data={"login": "admin", "password": PASSWORD, "next": ""})
    assert client.post("/people/add/confirm", data={"token": "长" * 300}).status_code == 409


def test_another_host_is_refused(app: Flask) -> None:
    answer = app.test_client().get("/", base_url="http://elsewhere.example")
    assert answer.status_code == 400


@pytest.mark.parametrize(
    "away",
    [
        "//elsewhere.example",
        "https://elsewhere.example/",
        "/\\elsewhere.example",
        "javascript:alert(1)",
        "/\t/x",
    ],
)
def test_next_parameter_cannot_redirect_off_site(app: Flask, away: str) -> None:
    client = app.test_client()
    signed = client.post("/sign-in", data={"login": "resident01", "password": PASSWORD, "next": away})
    chosen = client.post("/preferences", data={"language": "en", "next": away})
    for answer in (signed, chosen):
        target = answer.headers.get("Location", "/")
        assert re.match(r"/(?![/\\\t])|http://127\.0\.0\.1/", target), target
