"""One's own data: seen, taken along, taken away."""

from __future__ import annotations

import json
from typing import Any

from flask import Response, render_template, url_for

from micro_projects.community.people.own_data import actions
from micro_projects.front import own_data
from micro_projects.front.blueprint import bp
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import translate_refusal
from micro_projects.web.form_handling import handle_form
from micro_projects.web.logout_marker import leave_for


@bp.get("/account/data")
@allow("people.own_data")
def own_data_page() -> Any:
    """What is kept, until when, and what one can take away."""
    return _page(None)


def _page(refused: Refused | None) -> str:
    told = translate_refusal(refused.refusal, refused.facts) if refused else ()
    return render_template("front/own_data.html", **own_data.page(get_actor(), now()), refused=told)


@bp.get("/account/data.json")
@allow("people.own_data")
def own_data_file() -> Any:
    """All of it, to take along."""
    body = json.dumps(own_data.whole(get_actor(), now()), ensure_ascii=False, indent=1)
    answer = Response(body, mimetype="application/json")
    save_as(answer, "my-data.json")
    answer.headers["Cache-Control"] = "no-store"
    return answer


@bp.post("/account/data/contacts")
@allow("people.forget_contacts")
def forget_contacts() -> Any:
    """Take one's telephone, address and addresses for messages away."""
    return handle_form(
        None, lambda at: actions.forget_contacts(get_actor(), at), _page, url_for("front.own_data_page")
    )


@bp.post("/account/data/close")
@allow("people.close_account")
def close_account() -> Any:
    """Close one's account."""
    return handle_form(None, lambda at: actions.close_account(get_actor(), at), _page, lambda _done: _left())


def _left() -> Any:
    return leave_for(url_for("front.home"))
