"""NUL never reaches a view, and HEAD never counts as a submitted form."""

import re

import pytest
from flask import Flask, request

from micro_projects.web import request_filters
from support.code import ROOT


@pytest.fixture
def echo():
    app = Flask("echo")
    request_filters.init(app)

    @app.route("/<name>", methods=["GET", "POST"])
    def values(name):
        return {
            part: getattr(request, part).to_dict(flat=False) for part in ("args", "form", "values", "cookies")
        }

    @app.post("/raw")
    @request_filters.skip_form_parsing
    def raw():
        return request.stream.read()

    return app.test_client(use_cookies=False)


@pytest.mark.parametrize("kind", ["application/x-www-form-urlencoded", "multipart/form-data"])
def test_nul_is_stripped_from_query_form_and_cookies(echo, kind):
    sent = echo.post(
        "/page?q=a%00b&q=%00&k%00=1",
        data={"text": ["路\0灯", "x"]},
        content_type=kind,
        headers={"Cookie": r'lang="e\000n"'},
    )
    args, form = {"q": ["ab", ""], "k": ["1"]}, {"text": ["路灯", "x"]}
    assert sent.json == {"args": args, "form": form, "values": args | form, "cookies": {"lang": ["en"]}}


def test_a_path_with_nul_is_not_found(echo):
    assert echo.get("/a%00b").status_code == 404


def test_skip_form_parsing_leaves_form_encoded_body_unread(echo):
    assert echo.post("/raw", data=b"a=1", content_type="application/x-www-form-urlencoded").data == b"a=1"


def test_no_view_treats_every_non_get_request_as_submission():
    """HEAD carries no CSRF token: compare the method with "POST"."""
    views = (ROOT / "micro_projects").rglob("*views.py")
    assert not [
        path.name for path in views if re.search(r'method [=!]= "GET"', path.read_text(encoding="utf-8"))
    ]
