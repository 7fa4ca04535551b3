"""Sign in with a six-digit SMS code."""

from __future__ import annotations

from flask import redirect, render_template, request, session, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.activation.password_page import NEXT
from micro_projects.community.people.activation.queries import open_channels
from micro_projects.community.people.activation.views import TICKET
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.models import Account
from micro_projects.community.people.sign_in import sessions, sms_actions, sms_rules, two_step_views
from micro_projects.community.people.sign_in.phone_queries import list_people_by_phone
from micro_projects.community.people.sign_in.sms_forms import EnterCodeForm, RequestCodeForm
from micro_projects.kernel.refusal import Refusal, Refused, require
from micro_projects.web.access import allow
from micro_projects.web.context import now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.secret_flash import read_secret, store_secret
from micro_projects.web.security_notes import get_security_notes
from micro_projects.web.transactions import begin_attempt
lazy from micro_projects.community.people.requests.actions import VISITOR

_PENDING = "sms-sign-in"


@bp.route("/sign-in/sms", methods=["GET", "POST"])
@allow("people.sign_in")
def request_sms_code() -> ResponseReturnValue:
    require("sms" in open_channels(), sms_rules.NOT_OFFERED)
    form = RequestCodeForm()
    return handle_form(
        form,
        lambda at: sms_actions.send_code(VISITOR, form.phone.data, request.remote_addr or "", at),
        lambda refused: render_template(
            "community/people/sms_phone.html", form=form, extra=format_refusal_lines(refused)
        ),
        lambda _sent: redirect_to_code(form.phone.data),
        within=begin_attempt,
    )


def redirect_to_code(phone: str, person_id: int | None = None) -> ResponseReturnValue:
    """Remember the number, encrypted in the session, and go to the page that asks for its code."""
    store_secret(_PENDING, [phone, person_id], now())
    return redirect(url_for("people.enter_sms_code", next=request.args.get("next")), 303)


@bp.route("/sign-in/sms/code", methods=["GET", "POST"])
@allow("people.sign_in")
def enter_sms_code() -> ResponseReturnValue:
    require("sms" in open_channels(), sms_rules.NOT_OFFERED)
    pending = read_secret(_PENDING, now())
    if pending is None:
        return redirect(url_for("people.request_sms_code", next=request.args.get("next")), 303)
    (phone, person_id) = pending
    form = EnterCodeForm()
    shared = "identity" in request.form
    if form.validate_on_submit():
        get_security_notes().tried_accounts = list(list_people_by_phone(phone, person_id))
        code = "".join(filter(str.isdecimal, form.code.data))
        with begin_attempt() as at:
            result = sms_actions.redeem_code(VISITOR, phone, code, form.identity.data or "", at, person_id)
        if not isinstance(result, Refusal):
            return _grant_access(result, request.args.get("next", ""))
        shared = shared or result is sms_rules.SHARED
        field = (
            form.identity if shared and result in (sms_rules.SHARED, sms_rules.NOT_ELIGIBLE) else form.code
        )
        field.errors = format_refusal_lines(Refused(result))
    page = render_template(
        "community/people/sms_code.html", form=form, phone=phone, shared=shared, registering=bool(person_id)
    )
    return page, 422 if form.errors else 200, {"Cache-Control": "no-store"}


def _grant_access(access: Account | Activation, next_page: str) -> ResponseReturnValue:
    """Sign in, or continue to the password page of an activation."""
    if isinstance(access, Account):
        return two_step_views.continue_sign_in(access, next_page)
    sessions.clear_session()
    session[TICKET] = [access.id, max(now(), access.issued_at).isoformat()]
    session[NEXT] = next_page
    return redirect(url_for("people.choose_password"), 303)
