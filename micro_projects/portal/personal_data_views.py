"""Views for viewing, exporting and deleting one's own personal data."""

from __future__ import annotations

import json

from flask import Response, render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people.data_retention import actions
from micro_projects.community.people.sign_in import sessions
from micro_projects.kernel.refusal import N_, Refused
from micro_projects.portal.blueprint import bp
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import translate_refusal
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import ask_first
lazy from micro_projects.portal import personal_data


@bp.get("/account/data")
@allow("people.own_data")
def own_data_page() -> ResponseReturnValue:
    return _render_page(None)


def _render_page(refused: Refused | None) -> str:
    error_lines = translate_refusal(refused.refusal, refused.facts) if refused else ()
    return render_template(
        "portal/own_data.html", **personal_data.page(get_actor(), now()), refused=error_lines
    )


@bp.get("/account/data.json")
@allow("people.own_data")
def own_data_file() -> ResponseReturnValue:
    body = json.dumps(personal_data.build_export(get_actor(), now()), ensure_ascii=False, indent=1)
    response = Response(body, mimetype="application/json")
    save_as(response, "my-data.json")
    response.headers["Cache-Control"] = "no-store"
    return response


@bp.post("/account/data/contacts")
@allow("people.forget_contacts")
@ask_first(N_("删除手机号、地址和通知接收地址后，如忘记密码，须到社区窗口重设。"))
def forget_contacts() -> ResponseReturnValue:
    return handle_form(
        None,
        lambda at: actions.forget_contacts(get_actor(), at),
        _render_page,
        url_for("front.own_data_page"),
    )


@bp.post("/account/data/close")
@allow("people.close_account")
@ask_first(N_("注销后将无法登录，联系方式同时删除。"))
def close_account() -> ResponseReturnValue:
    return handle_form(
        None, lambda at: actions.close_account(get_actor(), at), _render_page, lambda _done: _sign_out()
    )


def _sign_out() -> ResponseReturnValue:
    return sessions.sign_out(url_for("front.home"))
