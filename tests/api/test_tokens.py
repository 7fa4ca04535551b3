"""Consent, scopes, and everything that ends a token."""

from dataclasses import replace
from datetime import timedelta
from urllib.parse import parse_qs, urlsplit

import pytest

from config import WrongSetting, from_environment
from micro_projects.web.context import get_actor
from support.api import APP, CALLBACK, IDEA, build_consent_url, exchange_code, give_consent
from support.founded import PASSWORD
from support.people import People

pytestmark = pytest.mark.founded


def test_signing_in_leads_to_consent_which_can_be_denied(client):
    (back,) = parse_qs(urlsplit(client.get(build_consent_url(scope="vote")).location).query)["next"]
    url = client.post("/sign-in", data={"login": "resident01", "password": PASSWORD, "next": back}).location
    page = client.get(url)
    assert "以您的名义投票" in page.text
    assert "以您的名义附议" not in page.text
    assert "form-action 'self' https://app.example;" in page.headers["Content-Security-Policy"]
    denied = client.post(url, data={"decision": "deny", "scope": "vote"})
    assert denied.location == f"{CALLBACK}?state=a+b&error=access_denied"


def test_other_authorization_errors_go_back_to_the_app(client):
    People(client).as_("resident01")
    for name, value, error in (
        ("scope", "vote x", "invalid_scope"),
        ("scope", "", "invalid_scope"),
        ("response_type", "token", "unsupported_response_type"),
        ("response_type", "", "invalid_request"),
        ("code_challenge", "x", "invalid_request"),
        ("code_challenge_method", "plain", "invalid_request"),
    ):
        url = build_consent_url(**{name: value})
        for response in (client.get(url), client.post(url, data={"decision": "allow", "scope": "vote"})):
            assert response.location.startswith(f"{CALLBACK}?state=a+b&error={error}&")
            assert "code=" not in response.location


def test_token_errors_follow_rfc_6749(client, connect):
    for changes, error in (
        ({"grant_type": "refresh_token", "code_verifier": ""}, "unsupported_grant_type"),
        ({"grant_type": ""}, "invalid_request"),
        ({"client_id": [APP, APP]}, "invalid_request"),
        ({"client_id": "unknown"}, "invalid_client"),
        ({}, "invalid_grant"),
    ):
        response = exchange_code(client, "x", **changes)
        assert (response.status_code, response.json["error"]) == (400, error)
        assert (response.mimetype, response.headers["Cache-Control"]) == ("application/json", "no-store")
    assert "urlencoded" in connect().send("POST", "/token", json={"code": "x"}).json["error_description"]


def test_a_malformed_token_request_still_names_its_fields(connect):
    for options in ({"json": {"code": "x"}}, {"data": {"grant_type": "password"}}, {"data": {}}):
        body = connect().send("POST", "/token", **options).json
        assert body.keys() >= {"title", "detail", "request_id", "error"}
        assert (body["status"], body["type"]) == (400, "urn:micro-projects:refusal:invalid_fields")
        assert body["errors"].keys() == {"grant_type", "client_id", "code", "code_verifier"}


def test_revocation_follows_rfc_7009(connect):
    phone, tablet, visitor = connect("resident01"), connect("resident01"), connect()
    for form, error in (
        ({"client_id": APP}, "invalid_request"),
        ({"token": phone.token, "client_id": "Other"}, "invalid_grant"),
        ({"token": phone.token, "client_id": "unknown"}, "invalid_client"),
    ):
        assert visitor.send("POST", "/token/revoke", data=form).json["error"] == error
    phone.get("/me")
    for caller in (tablet, phone, visitor):
        caller.post("/token/revoke", status=200, data={"token": phone.token, "token_type_hint": "other"})
    phone.get("/me", 401)
    phone.post("/token/revoke", status=401)
    tablet.get("/me")
    visitor.post("/token/revoke", status=200, data={"token": tablet.token, "client_id": APP})
    tablet.get("/me", 401)


def test_an_unknown_app_or_redirect_uri_is_never_redirected_to(client):
    People(client).as_("resident01")
    for name in ("client_id", "redirect_uri"):
        response = client.post(build_consent_url(**{name: "x"}), data={"decision": "allow", "scope": "vote"})
        assert response.status_code == 400
        assert f"（{name}）" in response.text


@pytest.mark.each_database
def test_a_code_works_once_briefly_and_only_for_its_app(client, clock):
    People(client).as_("resident01")
    code, late = give_consent(client, scope="profile"), give_consent(client)
    assert client.get("/api/v1/me", headers={"Authorization": f"Bearer {code}"}).status_code == 401
    for wrong in ({"code_verifier": "x" * 43}, {"client_id": "Other"}, {"redirect_uri": f"{CALLBACK}2"}):
        assert exchange_code(client, code, **wrong).json["error"] == "invalid_grant"
    assert exchange_code(client, code, code_verifier="").json["error"] == "invalid_request"
    issued = exchange_code(client, code, redirect_uri=CALLBACK).json
    assert issued["scope"] == "profile"
    assert exchange_code(client, code).status_code == 400
    assert exchange_code(client, issued["access_token"]).status_code == 400
    clock.forward(timedelta(minutes=5))
    assert exchange_code(client, late).status_code == 400


def test_every_write_needs_a_token_with_its_scope_and_ignores_the_cookie(app, connect):
    api = connect("resident01", ["profile"])
    rules = [r for r in app.url_map.iter_rules() if r.endpoint.startswith("api_v1.") and "POST" in r.methods]
    paths = [rule.build(dict.fromkeys(rule.arguments, "1"))[1] for rule in rules if "/token" not in rule.rule]
    assert len(paths) >= 12
    for path in paths:
        by_cookie = api.browser.post(path, json={})
        assert (by_cookie.status_code, by_cookie.headers["WWW-Authenticate"]) == (401, "Bearer")
        assert "Set-Cookie" not in by_cookie.headers
        assert api.post(path.removeprefix("/api/v1"), {}, 403)["type"].endswith(":insufficient_scope")


def test_a_token_carries_no_role_and_opens_no_page(app, client, connect):
    api = connect("worker1")
    assert client.get("/account", headers=api.headers).location.startswith("/sign-in")
    assert api.post("/proposals", IDEA, 403)["type"].endswith(":not_on_roll")
    with app.test_request_context("/api/v1/me", headers=api.headers):
        assert not get_actor().roles
        assert get_actor().is_bound_by(frozenset({"worker"}))


@pytest.mark.parametrize("end", ["password", "resident", "app", "expiry", "operator"])
def test_token_is_rejected_after_revocation_expiry_or_password_change(app, connect, clock, settings, end):
    api, neighbour = connect("resident01"), connect("resident02")
    assert api.get("/me")["community"] == "FT-LH"
    assert "/account/apps" in api.browser.get("/account").text
    assert APP in api.browser.get("/account/apps").text
    if end == "password":
        api.browser.post("/account", data={"old": PASSWORD, "new": "a quite different passphrase"})
    elif end == "resident":
        api.browser.post("/account/apps/revoke", data={"app": APP})
    elif end == "app":
        api.post("/token/revoke", status=204)
    elif end == "expiry":
        clock.forward(timedelta(days=90))
    else:
        app.extensions["settings"] = replace(settings, api_apps=())
    api.get("/me", 401)
    api.get("/proposals", 401)
    assert "没有授权任何应用" in api.browser.get("/account/apps").text
    neighbour.get("/me", 401 if end in ("expiry", "operator") else 200)


def test_unsafe_or_ambiguous_registrations_are_refused(environment):
    for apps in (
        "A",
        "A=http://app.example/",
        "A=javascript:x",
        f"={CALLBACK}",
        f"A={CALLBACK},A={CALLBACK}",
    ):
        with pytest.raises(WrongSetting, match="API_APPS"):
            from_environment(environment | {"MICRO_PROJECTS_API_APPS": apps})
