"""Views for changing one's own details: the phone number directly, name and household by request."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from hmac import compare_digest

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import actions, queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.models import Account
from micro_projects.community.people.requests import rules
from micro_projects.community.people.requests.forms import (
    NewHousehold,
    NewName,
    NewPhone,
    NewPhoneByPassword,
    PhoneCode,
)
from micro_projects.community.people.requests.queries import has_id_number
from micro_projects.community.people.rules import NO_ENTRY, PHONE_WAIT, WINDOW, compute_wait_minutes
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import Form
from micro_projects.web.idempotency import record_submission
from micro_projects.web.secret_flash import clear_secret, read_secret, store_secret
from micro_projects.web.transactions import begin_attempt, begin_create, begin_write
lazy from micro_projects.community.people.requests import actions as request_actions


@bp.route("/account/phone", methods=["GET", "POST"])
@allow("people.change_phone")
def change_phone() -> ResponseReturnValue:
    """Change the user's phone number after checking their ID number and, if SMS is configured, a verification code."""
    by_password = bool(get_actor().rolls) and not has_id_number(get_actor().id)
    form = NewPhoneByPassword() if by_password else NewPhone()
    by_code = "sms" in activation_queries.open_channels()

    def check_attempt() -> None:
        """Count the attempt, and check the password where it stands in for the ID number."""
        _count_attempt("phone")
        if by_password:
            account = db.session.get(Account, get_actor().id)
            require(actions.password_fits(account, form.password.data), rules.WRONG_PASSWORD)

    def start_phone_change(at: datetime, _counted: None) -> str:
        """Change the number at once or, if SMS is configured, send it a code; return the next URL."""
        number = form.data.get("national_id", "")
        phone = form.phone.data
        submission, first_sent_at = record_submission(at)
        # the client controls duplicate detection, so always check
        request_actions.require_own_number(get_actor(), number)
        if not by_code:
            if first_sent_at is None:
                request_actions.change_phone(get_actor(), number, phone, at)
            return url_for("people.account", changed="phone")
        secret = queries.vault().index(
            "phone-code", f"{get_actor().id}|{phone}|{submission}|{(first_sent_at or at).timestamp():.0f}"
        )
        code = f"{int.from_bytes(secret) % 1_000_000:06d}"
        if first_sent_at is None:
            request_actions.send_phone_code(get_actor(), number, phone, at, code)
        store_secret(url_for("people.confirm_phone"), [phone, code], first_sent_at or at)
        return url_for("people.confirm_phone")

    return handle_form(
        form,
        start_phone_change,
        partial(_render_details_form, form),
        str,
        ahead=check_attempt,
        within=begin_write,
    )


@bp.route("/account/phone/code", methods=["GET", "POST"])
@allow("people.change_phone")
def confirm_phone() -> ResponseReturnValue:
    """Check the SMS verification code and store the new phone number."""
    page_url = url_for("people.confirm_phone")
    form = PhoneCode()
    phone_and_code = read_secret(page_url, now(), rules.PHONE_CODE_LIFE)
    if phone_and_code is None:
        return redirect(url_for("people.change_phone"), 303)

    def save_phone(at: datetime, _counted: None) -> str:
        digits = "".join(char for char in form.code.data or "" if char.isdecimal())
        require(compare_digest(digits.encode(), phone_and_code[1].encode()), rules.WRONG_PHONE_CODE)
        request_actions.take_phone(get_actor(), phone_and_code[0], at)
        clear_secret(page_url, at)
        return url_for("people.account", changed="phone")

    return handle_form(
        form,
        save_phone,
        partial(_render_details_form, form),
        str,
        ahead=partial(_count_attempt, "phone-code"),
        within=begin_write,
    )


def _count_attempt(purpose: str) -> None:
    """Record the user's attempt at `purpose`, right or wrong. Raises `Refused` (429) over the rate limit."""
    key = queries.vault().index("attempt", f"{purpose}|{get_actor().id}")
    with begin_attempt() as at:
        minutes = compute_wait_minutes(queries.attempts([key], at - WINDOW), at, rules.PER_NUMBER)
        require(minutes == 0, PHONE_WAIT, minutes=minutes)
        actions.record_attempts([key], at)


@bp.route("/account/name", methods=["GET", "POST"])
@allow("people.correct_own")
def correct_name() -> ResponseReturnValue:
    return _handle_correction_request(NewName(), "name")


@bp.route("/account/household", methods=["GET", "POST"])
@allow("people.correct_own")
def correct_household() -> ResponseReturnValue:
    return _handle_correction_request(NewHousehold(), "household")


def _handle_correction_request(form: Form, kind: str) -> ResponseReturnValue:
    entry = require_found(queries.entry_of(get_actor().id), NO_ENTRY)

    def file_correction(at: datetime) -> None:
        new_value = form[kind].data
        current_value = entry.household if kind == "household" else queries.secret(get_actor().id, "name")
        require(new_value != current_value, rules.SAME_AS_BEFORE)
        request_actions.file_request(
            get_actor(), db.session.get_one(Place, entry.place_id), kind, {kind: new_value}, at
        )

    return handle_form(
        form,
        file_correction,
        partial(_render_details_form, form),
        url_for("people.account", changed="asked"),
        within=begin_create,
    )


def _render_details_form(form: Form, refused: Refused | None) -> str:
    return render_template(
        "community/people/requests/own.html", form=form, extra=format_refusal_lines(refused)
    )
