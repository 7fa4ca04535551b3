"""The cookie by which an applicant's phone keeps its applications, so that the applicant keeps no code."""

from __future__ import annotations

import json
import secrets
from collections.abc import Sequence
from typing import NamedTuple
from urllib.parse import parse_qs, urlencode

from flask import Response, after_this_request, current_app, request, session

from micro_projects.community.people.activation.rules import LENGTH
from micro_projects.community.people.guest_limits import record_attempt
from micro_projects.community.people.queries import vault
from micro_projects.community.people.requests import join_queries, join_rules, rules
from micro_projects.community.people.requests.join_models import JoinApplication
from micro_projects.community.people.requests.queries import decrypt_form_data
from micro_projects.kernel import base32
from micro_projects.web import remembered_phone
from micro_projects.web.security import same_site

_COOKIE = "applied"
_MARK_COOKIE = "applicant_phone"
_MOST_HELD = 8
"""Applications on one phone, which a household may share."""


class HeldApplication(NamedTuple):
    """An application with what only its phone knows."""

    application: JoinApplication
    code: str
    next_page: str
    policy: str
    """The version of the privacy notice that the form showed."""

    @property
    def waits(self) -> bool:
        return self.application.request.decided_at is None

    @property
    def token(self) -> str:
        """The value of the argument `applicant` that picks it among this phone's applications."""
        return self.application.request.token

    @property
    def name(self) -> str:
        """The applicant's name as they typed it; after the decision only its masked form is left."""
        return decrypt_form_data(self.application.request).get("name") or self.application.masked_name


def hold_application(code: str, next_page: str, policy: str) -> None:
    """Add an application to the cookie. A shared browser keeps only this one, and only until it is closed."""
    earlier = [] if remembered_phone.is_shared() else list_held()
    others = [held.code for held in earlier if held.code != code and _is_of_use(held)]
    _store_codes([code, *others][:_MOST_HELD], next_page, policy)


def _is_of_use(held: HeldApplication) -> bool:
    return held.waits or held.application.request.outcome == "confirmed"


def drop_application(dropped: HeldApplication) -> None:
    others = [held.code for held in list_held() if held.code != dropped.code and _is_of_use(held)]
    _store_codes(others, dropped.next_page, dropped.policy)


def _store_codes(codes: Sequence[str], next_page: str, policy: str) -> None:
    values = {"code": codes, "next": next_page[:300], "policy": policy[:80]}
    _set_cookie(_COOKIE, urlencode(values, doseq=True) if codes else "")


def derive_tracking_code(place_code: str, name: str, flat: str) -> str:
    """Return a code that only this session can get, and that a double click does not change."""
    page_token = request.form.get("once") or secrets.token_hex()
    submission = [session["csrf_token"], page_token, place_code, name, flat]
    return base32.of_secret(vault().index("request-code", json.dumps(submission)), LENGTH)


def count_application() -> None:
    """Count an attempt to apply. A whole meeting may apply from one network."""
    limits = {f"join|{request.remote_addr or ''}": join_rules.PER_ADDRESS, "join": join_rules.IN_ALL}
    record_attempt(limits, rules.TOO_MANY)


def mark_phone(code: str) -> str:
    """Return the mark that all this browser's applications share; empty at a counter, which serves many flats.

    A new one is derived from the first application's `code`, so that a double click gives one mark.
    """
    if remembered_phone.is_shared():
        return ""
    mark = request.cookies.get(_MARK_COOKIE) or vault().index("applicant-phone", code).hex()
    _set_cookie(_MARK_COOKIE, mark)
    return mark


def _set_cookie(name: str, value: str) -> None:
    """Set a cookie with this request's response, or delete it if the value is empty."""

    @after_this_request
    def set_cookie(response: Response) -> Response:
        if not value:
            response.delete_cookie(name)
            return response
        response.set_cookie(
            name,
            value,
            max_age=None if remembered_phone.is_shared() else rules.LAPSES + join_rules.SIGN_IN_WITHIN,
            httponly=True,
            secure=bool(current_app.config["SESSION_COOKIE_SECURE"]),
            samesite="Lax",
        )
        return response


def list_held() -> list[HeldApplication]:
    """Return this phone's applications, decided or not, the last used first. Without the cookie it costs no query."""
    values = parse_qs(request.cookies.get(_COOKIE, ""))
    next_page = same_site(values.get("next", [""])[0], "")
    policy = values.get("policy", [""])[0]
    return [
        HeldApplication(application, code, next_page, policy)
        for code in values.get("code", [])[:_MOST_HELD]
        if (application := join_queries.find_by_code(code))
    ]


def find_held() -> HeldApplication | None:
    """Return the application that the argument `applicant` names, or else the last used, preferring one that waits.

    Any other value of `applicant` stands for somebody who has not applied yet.
    """
    if token := request.values.get("applicant"):
        return next((held for held in list_held() if held.token == token), None)
    return max(list_held(), key=lambda held: held.waits, default=None)
