"""The cookie by which an applicant's phone keeps its application, so that the applicant keeps no code."""

from __future__ import annotations

from typing import NamedTuple
from urllib.parse import parse_qsl, urlencode

from flask import Response, after_this_request, current_app, request

from micro_projects.community.people.requests import join_queries, join_rules, rules
from micro_projects.community.people.requests.join_models import JoinApplication
from micro_projects.web import remembered_phone
from micro_projects.web.security import same_site

_COOKIE = "applied"


class HeldApplication(NamedTuple):
    """An application with what only its phone knows."""

    application: JoinApplication
    code: str
    next_page: str
    policy: str
    """The version of the privacy notice that the form showed."""


def hold_application(code: str, next_page: str, policy: str) -> None:
    """Store the cookie with this request's response. A shared browser keeps it only until it is closed."""

    @after_this_request
    def set_cookie(response: Response) -> Response:
        response.set_cookie(
            _COOKIE,
            urlencode({"code": code, "next": next_page[:300], "policy": policy[:80]}),
            max_age=None if remembered_phone.is_shared() else rules.LAPSES + join_rules.SIGN_IN_WITHIN,
            httponly=True,
            secure=bool(current_app.config["SESSION_COOKIE_SECURE"]),
            samesite="Lax",
        )
        return response


def drop_application() -> None:
    """Delete the cookie with this request's response."""

    @after_this_request
    def delete_cookie(response: Response) -> Response:
        response.delete_cookie(_COOKIE)
        return response


def find_held() -> HeldApplication | None:
    """Return this phone's application, decided or not. Without the cookie it costs no query."""
    values = dict(parse_qsl(request.cookies.get(_COOKIE, "")))
    application = join_queries.find_by_code(values["code"]) if "code" in values else None
    if application is None:
        return None
    return HeldApplication(
        application, values["code"], same_site(values.get("next"), ""), values.get("policy", "")
    )
