"""Opening or recovering an account: by a code sent to the phone on the roll, or after staff confirm it."""

from __future__ import annotations

import json
from datetime import datetime

from flask import current_app, redirect, render_template, request, session, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.people import actions, pending_files, queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation.rules import GROUP, LENGTH
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.identity import Newcomer
from micro_projects.community.people.requests import queries as request_queries
from micro_projects.community.people.requests import rules
from micro_projects.community.people.requests.forms import AddressForm, IdentityForm
from micro_projects.community.people.rules import WINDOW, compute_wait_minutes
from micro_projects.community.people.sign_in import sessions, sms_actions, sms_views
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.web.access import allow
from micro_projects.web.context import now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import get_place_name
from micro_projects.web.idempotency import DuplicateSubmission
from micro_projects.web.secret_flash import read_secret, store_secret
from micro_projects.web.transactions import begin_attempt, begin_form_write
lazy from micro_projects.community.people.requests import actions as request_actions

SAID = "said_who"
"""Session key for the token of the submitted details, which are stored encrypted on the server."""


@bp.route("/register", methods=["GET", "POST"])
@allow("people.register")
def register() -> ResponseReturnValue:
    """Start registration or password recovery: send a code if the details match the roll, else ask for an address."""
    form = IdentityForm()
    without_id = [not community.needs_id_number for community in place_queries.communities()]
    if without_id and all(without_id) and not form.is_submitted():
        return redirect(url_for("people.join", next=request.args.get("next") or None))
    extra = []
    status = 422 if form.is_submitted() else 200
    if form.validate_on_submit():
        identity = Newcomer(form.name.data, form.national_id.data, form.phone.data)
        try:
            count_attempt(identity.national_id, request.remote_addr or "")
        except Refused as refused:
            extra = format_refusal_lines(refused)
            status = refused.refusal.status
        else:
            sessions.clear_session()
            person_id = request_queries.confirmed_by_roll(identity, now())
            if person_id is not None and activation_queries.reached_by([person_id], ["sms"]):
                return _send_code(person_id, identity)
            session[SAID] = pending_files.keep(json.dumps(identity), "register")
            return redirect(url_for("people.register_address"), 303)
    by_sms = "sms" in activation_queries.open_channels()
    page = render_template(
        "community/people/requests/register.html",
        form=form,
        extra=extra,
        by_sms=by_sms,
        may_join=any(without_id) or not by_sms,
    )
    return page, status


def _send_code(person_id: int, identity: Newcomer) -> ResponseReturnValue:
    """Send an activation code, or six digits where SMS goes by template, and redirect to where it is entered."""
    by_template = current_app.extensions["settings"].sms_provider
    with begin_form_write() as at:
        request_actions.send_code(request_actions.VISITOR, person_id, identity, at)
        if by_template:
            sms_actions.send_code(
                request_actions.VISITOR, identity.phone, request.remote_addr or "", at, person_id
            )
    if by_template:
        return sms_views.redirect_to_code(identity.phone, person_id)
    return redirect(url_for("people.activate", sent=""), 303)


def count_attempt(identity: str, address: str) -> None:
    """Record an attempt to register. Every attempt counts, right or wrong, to prevent enumeration."""
    limits = {
        f"register|{address}": rules.TRIES,
        f"register-number|{identity}": rules.PER_NUMBER,
        "register": rules.ALL_TRIES,
    }
    keys = {queries.vault().index("attempt", key): limit for key, limit in limits.items()}
    with begin_attempt() as at:
        minutes = max(
            compute_wait_minutes(queries.attempts([key], at - WINDOW), at, limit)
            for key, limit in keys.items()
        )
        require(minutes == 0, rules.TOO_MANY, minutes=minutes)
        actions.record_attempts(keys, at)


def _load_submitted_identity() -> Newcomer:
    return Newcomer(*json.loads(pending_files.load_pending_file(session.get(SAID, ""), "register")))


@bp.route("/register/address", methods=["GET", "POST"])
@allow("people.register")
def register_address() -> ResponseReturnValue:
    """Ask for the user's address, and file a request with that community's staff.

    The tracking code derives from the session's token, so a duplicate submission shows the same.
    """
    secret = queries.vault().index("request-code", session.get(SAID, ""))
    code = base32.of_secret(secret, LENGTH)
    try:
        return _handle_address_form(_load_submitted_identity(), code)
    except Refused, DuplicateSubmission:
        db.session.rollback()
        if request_queries.by_mac(activation_queries.mac(code)) is None:
            raise
        return redirect(_finish_registration_request(code), 303)


def _handle_address_form(identity: Newcomer, code: str) -> ResponseReturnValue:
    form = AddressForm()
    communities = place_queries.communities()
    form.place.choices = [
        *([SelectChoice("", _("请选择"))] if len(communities) > 1 else []),
        *(
            SelectChoice(code, name)
            for code, name in place_queries.choices(communities, get_place_name).items()
        ),
    ]

    def file_registration(at: datetime) -> str:
        community = place_queries.community(form.place.data)
        form_data = {**identity._asdict(), "household": form.household.data}
        return request_actions.file_request(
            request_actions.VISITOR, community, "register", form_data, at, code
        )

    def render_page(refused: Refused | None) -> str:
        sole_community = communities[0] if len(communities) == 1 else None
        return render_template(
            "community/people/requests/address.html",
            form=form,
            sole_community=sole_community,
            extra=format_refusal_lines(refused),
        )

    return handle_form(form, file_registration, render_page, _finish_registration_request)


def _finish_registration_request(code: str) -> str:
    """Discard the identity details, keep the tracking code for display, and return its page's URL."""
    pending_files.drop(session.pop(SAID))
    return store_tracking_code(code)


def store_tracking_code(code: str) -> str:
    person_request = require_found(request_queries.by_mac(activation_queries.mac(code)), rules.NO_REQUEST)
    place_and_code = [
        db.session.get_one(Place, person_request.place_id).name,
        base32.grouped(code, GROUP).replace("-", " "),
        person_request.check_number,
    ]
    return store_secret(url_for("people.registered"), place_and_code, person_request.asked_at)


@bp.get("/register/asked")
@allow("people.register")
def registered() -> ResponseReturnValue:
    """Show the tracking code of the request just filed; available for 15 minutes."""
    place_and_code = read_secret(url_for("people.registered"), now())
    if place_and_code is None:
        return redirect(url_for("people.register"), 303)
    page = render_template(
        "community/people/requests/asked.html",
        place=place_and_code[0],
        code=place_and_code[1],
        check_number="".join(place_and_code[2:]),
    )
    return page, {"Cache-Control": "no-store"}
