"""Large text is refused unread, except on staff's own forms; photographs are not text."""

from io import BytesIO

import pytest
from flask import request
from werkzeug.test import Client

from micro_projects.web.request_size import MAX_STAFF_TEXT, MAX_TEXT
from support.founded import PASSWORD

pytestmark = pytest.mark.founded
URL_ENCODED, MULTIPART = "application/x-www-form-urlencoded", "multipart/form-data"
STAFF_FORM = "/c/FT-LH/requests"


def sign_in(client, login):
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


@pytest.mark.parametrize("path", ["/join", STAFF_FORM, "/start/check", "/api/v1/token"])
def test_a_visitors_long_form_is_refused_unread(app, path):
    body = BytesIO(b"name=" + b"%E5%BC%A0" * 30_000)
    assert Client(app).post(path, input_stream=body, content_type=URL_ENCODED).status_code == 413
    assert body.tell() == 0


def test_a_long_form_of_unstated_length_is_refused_rather_than_cut(app):
    chunked = {"CONTENT_LENGTH": "", "wsgi.input_terminated": True}
    body = b"name=" + b"a" * MAX_TEXT
    sent = Client(app).post("/join", data=body, content_type=URL_ENCODED, environ_overrides=chunked)
    assert sent.status_code == 413


def test_a_visitors_multipart_text_is_added_up(app):
    fields = {f"field{number}": "a" * 30_000 for number in range(10)}
    assert Client(app).post("/join", data=fields, content_type=MULTIPART).status_code == 413


def test_a_visitors_photographs_are_not_counted_as_text(app):
    photos = [(BytesIO(bytes([number]) * 3_000_000), "a.jpg") for number in range(3)]
    with app.test_request_context("/join", method="POST", data={"name": "张" * 20_000, "photos": photos}):
        next(hook for hook in app.before_request_funcs[None] if hook.__name__ == "limit_size")()
        assert [len(file.read()) for file in request.files.getlist("photos")] == [3_000_000] * 3
        assert len(request.form["name"]) == 20_000


@pytest.mark.parametrize("kind", [URL_ENCODED, MULTIPART])
@pytest.mark.parametrize(
    ("login", "path", "size", "status"),
    [
        ("worker1", STAFF_FORM, 4 * MAX_TEXT, 422),
        ("worker1", STAFF_FORM, MAX_STAFF_TEXT, 413),
        ("worker1", "/join", MAX_TEXT, 413),
        ("resident01", STAFF_FORM, MAX_TEXT, 413),
    ],
)
def test_only_staff_send_long_text_and_only_to_their_forms(client, kind, login, path, size, status):
    sign_in(client, login)
    assert client.post(path, data={"lines": "a" * size}, content_type=kind).status_code == status
