"""The page on which somebody who shares a phone opens their objections. It looks the same if they have none."""

from __future__ import annotations

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people.sign_in import phone_limits, sessions
from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.forms import ReadingCodeForm
from micro_projects.disclosure.objections import reading_codes
from micro_projects.kernel.refusal import require
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.form_handling import handle_form


@bp.route("/me/objections", methods=["GET", "POST"])
@allow("objection.file")
def open_own_objections() -> ResponseReturnValue:
    form = ReadingCodeForm()
    if not form.validate_on_submit():
        return _render_page(form), 422 if form.errors else 200
    found = reading_codes.find_objections(get_actor().id, form.reading_code.data)
    phone_limits.open_objections([objection.code for objection in found])
    if not found:
        return _render_page(form, is_unknown=True), 422
    return redirect(url_for("notices.open_own_objections"), 303)


def _render_page(form: ReadingCodeForm, *, is_unknown: bool = False) -> str:
    return render_template(
        "disclosure/objections/own.html", form=form, is_unknown=is_unknown, codes=phone_limits.list_opened()
    )


@bp.post("/me/objections/close")
@allow("objection.file")
def close_own_objections() -> ResponseReturnValue:
    return sessions.put_secrets_away(url_for("front.home"))


@bp.route("/me/objections/code", methods=["GET", "POST"])
@allow("objection.file")
def set_reading_code() -> ResponseReturnValue:
    """Let somebody who is known to be the objector choose the code for their objections."""
    require(phone_limits.may_set_code(), phone_limits.CODE_NEEDS_STAFF)
    form = ReadingCodeForm()
    replace = phone_limits.may_replace_code()

    def go_on(_: None) -> str:
        phone_limits.end_setting_code()
        return url_for("notices.open_own_objections")

    return handle_form(
        form,
        lambda _at: reading_codes.set_code(get_actor().id, form.reading_code.data, replace=replace),
        lambda _refused: render_template(
            "disclosure/objections/reading_code.html", form=form, replace=replace
        ),
        go_on,
    )
