"""Account activation views: enter the code, choose a login and password, see the confirmation."""

from __future__ import annotations

from datetime import datetime

from flask import redirect, render_template, request, session, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import actions, queries, rules
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation import rules as activation_rules
from micro_projects.community.people.activation.forms import ActivationCode
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.activation.password_page import NEXT, handle_password_page
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.invitations import queries as invitation_queries
from micro_projects.community.people.models import Account
from micro_projects.community.people.requests import queries as request_queries
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.people.sign_in import sessions
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal
from micro_projects.web.secret_flash import store_secret
from micro_projects.web.transactions import begin_attempt, begin_write

INVITATION = "invitation"
"""Where an invitation code typed on the activation page waits for the joining form."""
TICKET = "activating"
"""Session key for the id of the entered activation code and the time of entry."""


@bp.route("/activate", methods=["GET", "POST"])
@allow("people.activate")
def activate() -> ResponseReturnValue:
    """Ask for a code; continue to the password page, or show the request's status if it is a tracking code."""
    form = ActivationCode()
    status = 422 if form.is_submitted() else 200
    if form.validate_on_submit():
        if invitation_queries.find_valid(form.code.data, now()):
            store_secret(INVITATION, form.code.data, now())
            return redirect(url_for("people.join", next=request.args.get("next")), 303)
        try:
            slip = _look_up_code(form.code.data)
            if isinstance(slip, PersonRequest):
                return render_template("community/people/requests/followed.html", application=slip)
        except Refused as refused:
            form.code.errors = [format_refusal(refused)]
            status = refused.refusal.status
        else:
            if is_anothers_invitation(slip):  # the joining form asks whose it is
                store_secret(INVITATION, form.code.data, now())
                return redirect(url_for("people.join", next=request.args.get("next")), 303)
            sessions.clear_session()
            session[NEXT] = request.args.get("next", "")
            # the servers' clocks may differ
            session[TICKET] = [slip.id, max(now(), slip.issued_at).isoformat()]
            return redirect(url_for("people.choose_password"), 303)
    return render_template("community/people/activation/code.html", form=form), status


def is_anothers_invitation(slip: Activation) -> bool:
    """Return whether a code is an invitation that was used in another browser."""
    slip_id, _since = session.get(TICKET) or (0, "")
    return slip_id != slip.id and invitation_queries.is_invitation(slip.mac)


def _look_up_code(raw_code: str) -> Activation | PersonRequest:
    """Return the valid activation or the tracked request. Only wrong codes are rate-limited."""
    code = activation_rules.require_typed(raw_code)
    slip = activation_queries.find_by_code(code)
    if slip is None:
        person_request = request_queries.by_mac(activation_queries.mac(code))
        if person_request is not None:
            return person_request
        raise _record_wrong_code(request.remote_addr or "")
    activation_rules.require_in_force(slip, now())
    return slip


def _record_wrong_code(address: str) -> Refused:
    limits = {f"slip|{address}": activation_rules.TRIES, "slip": activation_rules.ALL_TRIES}
    keys = {queries.vault().index("attempt", key): limit for key, limit in limits.items()}
    at = now()
    minutes = max(
        rules.compute_wait_minutes(queries.attempts([key], at - rules.WINDOW), at, limit)
        for key, limit in keys.items()
    )
    if minutes:
        return Refused(activation_rules.WAIT, minutes=minutes)
    with begin_attempt() as at:
        actions.record_attempts(keys, at)
    return Refused(activation_rules.UNKNOWN)


@bp.route("/activate/password", methods=["GET", "POST"])
@allow("people.activate")
def choose_password() -> ResponseReturnValue:
    slip = _get_session_activation()
    origin = queries.vault().index("origin", request.remote_addr or "").hex()[:16]

    def redeem_code(login: str, password_hash: str) -> Account:
        with begin_write() as at:
            return activation_actions.activate(
                activation_actions.HOLDER, slip.id, login, password_hash, at, origin=origin
            )

    return handle_password_page(slip.person_id, redeem_code)


def _get_session_activation() -> Activation:
    """Return the activation whose code this session entered, unless it timed out or is invalid."""
    slip_id, since = session.get(TICKET) or (0, "")
    slip = require_found(db.session.get(Activation, slip_id), activation_rules.TICKET_OVER)
    entered_at = datetime.fromisoformat(since)  # a restored database may reuse the id for a later code
    require(
        slip.issued_at <= entered_at and now() - entered_at <= activation_rules.TICKET_LIFE,
        activation_rules.TICKET_OVER,
    )
    activation_rules.require_in_force(slip, now())
    return slip


@bp.get("/activate/done")
@allow("people.account")
def activated() -> str:
    login = db.session.get_one(Account, get_actor().id).login
    return render_template("community/people/activation/done.html", login=login)
