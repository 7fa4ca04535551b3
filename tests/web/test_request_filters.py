"""NUL never reaches a view, and HEAD never counts as a submitted form."""

import re
from types import SimpleNamespace

import pytest
from flask import Flask, request

from micro_projects.web import request_filters
from micro_projects.web.security import find_form_page
from support.code import ROOT


@pytest.fixture
def echo():
    app = Flask("echo")
    app.config["MAX_CONTENT_LENGTH"] = 100_000
    app.extensions["settings"] = SimpleNamespace(base_url="http://localhost")
    app.register_error_handler(413, lambda error: (find_form_page(), 413))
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

    @app.post("/form/send")
    def send():
        return find_form_page()

    @app.post("/form/raw")
    @request_filters.skip_form_parsing
    def send_raw():
        return [find_form_page(), request.stream.read().decode()]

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


@pytest.mark.parametrize(
    ("carried", "length", "page"),
    [("/form", 0, "/form"), ("/form", 50_000, "/form"), ("/form", 200_000, "/"), ("//elsewhere", 0, "/")],
)
def test_form_page_is_the_one_that_an_accepted_form_carries(echo, carried, length, page):
    assert echo.post("/form/send", data={"preview-from": carried, "text": "x" * length}).text == page


def test_finding_the_form_page_leaves_a_raw_body_unread(echo):
    assert echo.post("/form/raw", data={"preview-from": "x"}).json == ["/", "preview-from=x"]


def test_no_view_treats_every_non_get_request_as_submission():
    """HEAD carries no CSRF token: compare the method with "POST"."""
    views = (ROOT / "micro_projects").rglob("*views.py")
    assert not [
        path.name for path in views if re.search(r'method [=!]= "GET"', path.read_text(encoding="utf-8"))
    ]
