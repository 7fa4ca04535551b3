"""Phones that remember residents."""

from __future__ import annotations

from urllib.parse import urlsplit

from flask import Flask
from flask.testing import FlaskClient
from sqlalchemy import update

from micro_projects.community.people import queries
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.sign_in import resident_actions
from micro_projects.community.people.sign_in.resident_views import sign_in_resident
from micro_projects.extensions import db
from micro_projects.web.context import now
from micro_projects.web.transactions import begin_write


def _get_host(phone: FlaskClient) -> str:
    return str(urlsplit(phone.application.extensions["settings"].base_url).hostname)


def read_cookie(phone: FlaskClient, name: str = "remembered") -> str:
    """Return the value of one of the phone's cookies, or ""."""
    cookie = phone.get_cookie(name, _get_host(phone))
    return cookie.value if cookie else ""


def open_with_cookie(app: Flask, value: str, name: str = "remembered") -> FlaskClient:
    """Return a new browser that has only this cookie."""
    phone = app.test_client()
    phone.set_cookie(name, value, domain=_get_host(phone))
    return phone


def copy_browser(browser: FlaskClient) -> FlaskClient:
    """Return a new browser with copies of the cookies that can sign somebody in."""
    copy = browser.application.test_client()
    for name in ("login", "remembered"):
        if value := read_cookie(browser, name):
            copy.set_cookie(name, value, domain=_get_host(browser))
    return copy


def close_browser(phone: FlaskClient) -> None:
    """Drop the session cookie, as closing the browser does."""
    phone.delete_cookie("login", domain=_get_host(phone))


def move_in_together(*logins: str) -> list[int]:
    """List these residents in one flat, so that they may share a phone, and return their ids."""
    ids = [queries.account(login).person_id for login in logins]
    with begin_write():
        db.session.execute(update(RollEntry).where(RollEntry.person_id.in_(ids)).values(household="9-901"))
    return ids


def admit_phone(app: Flask, *person_ids: int, cookie: str = "") -> FlaskClient:
    """Return the phone of residents whom staff have just confirmed; the last is signed in.

    `cookie` is what the phone remembered before.
    """
    for person_id in person_ids:
        with app.app_context(), app.test_request_context(headers={"Cookie": f"remembered={cookie}"}):
            with begin_write() as at:
                account = resident_actions.open_without_password(person_id, at)
            sign_in_resident(account, now())
            response = app.process_response(app.response_class())
        [line] = [line for line in response.headers.getlist("Set-Cookie") if line.startswith("remembered=")]
        cookie = line.split(";")[0].partition("=")[2]
    return open_with_cookie(app, cookie)
