"""A page that refuses carries the refusal's code, which outlasts any rewording."""

import pytest

pytestmark = pytest.mark.founded


def test_error_page_carries_its_code(client):
    assert client.get("/nowhere").refusal == "not_found"


def test_redisplayed_form_carries_the_code_of_its_refusal(client):
    response = client.post("/sign-in", data={"login": "moderator", "password": "not the password"})
    assert response.refusal == "wrong_sign_in"


def test_problem_document_gives_the_same_code(client):
    assert client.get("/api/v1/nowhere").refusal == "not_found"


def test_ordinary_page_carries_no_code(client):
    assert "data-refusal" not in client.get("/help").text
