"""Sign-in helpers, and the views for two-step verification."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from urllib.parse import urlsplit

from flask import current_app, redirect, render_template, request, session, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_login import current_user

from micro_projects.community.people import actions, queries
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.forms import SetUpTwoStep, SignInCode, StopTwoStep
from micro_projects.community.people.models import Account
from micro_projects.community.people.rules import WAIT, WINDOW, WRONG_SIGN_IN, compute_wait_minutes
from micro_projects.community.people.sign_in import (
    phones,
    resident_rules,
    sessions,
    staff_limits,
    two_step_actions,
    two_step_rules,
)
from micro_projects.community.people.sign_in.sessions import BORROWED_FOR, BORROWED_UNTIL, SignedIn
from micro_projects.community.people.sign_in.sessions import POLICY_DUE as POLICY_DUE
from micro_projects.community.people.sign_in.tokens import issue_token
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.hostnames import readable
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.web import remembered_phone
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now, real_now
from micro_projects.web.errors import format_refusal_lines, translate_refusal
from micro_projects.web.pdf.render import draw_secret_qr_code
from micro_projects.web.secret_flash import read_secret, store_secret
from micro_projects.web.security import same_site
from micro_projects.web.security_notes import get_security_notes
from micro_projects.web.transactions import begin_attempt, begin_write

HALF = "half_signed_in"
POLICY = "policy"
"""Form field and session key for the version of the privacy notice and terms that a sign-in form showed."""
_REMEMBER = "remember"
"""Form field and session key for the wish to stay signed in on this phone."""
SIGNED_IN_AT = "signed_in_at"
"""Session key for the Unix time of signing in, which only linking WeChat needs."""


def check_password(login: str, account: Account | None, password: str) -> bool:
    """Return whether the password is correct, recording a failure. Raises `Refused` (429) over the rate limit."""
    return bool(match_password(login, [account] if account else [], password))


def match_password(login: str, accounts: Sequence[Account], password: str) -> list[Account]:
    """Return the accounts that have this password, recording a failure under `login` if none does."""
    get_security_notes().tried_accounts = [account.person_id for account in accounts]
    address = request.remote_addr or ""
    minutes = compute_wait_minutes(
        queries.attempts(actions.attempt_keys(login, address), now() - WINDOW), now()
    )
    require(minutes == 0, WAIT, minutes=minutes)
    if not accounts:
        actions.password_fits(None, password)  # an unknown login takes as long as a known one
    elif matching := [account for account in accounts if actions.password_fits(account, password)]:
        return matching
    with begin_attempt() as at:
        actions.note_attempt(login, address, at)
    return []


def list_password_errors(account: Account, password: str) -> list[str]:
    """Recheck a signed-in user's password and return the field errors; empty if it is correct."""
    try:
        return (
            []
            if check_password(account.login, account, password)
            else [translate_refusal(WRONG_SIGN_IN, {})[0]]
        )
    except Refused as refused:
        return format_refusal_lines(refused)


def continue_sign_in(account: Account, next_page: str) -> ResponseReturnValue:
    """After the first factor, ask for the second if the account has one, else sign in."""
    return (ask_code if queries.has_two_step(account.person_id) else complete_sign_in)(account, next_page)


def complete_sign_in(account: Account, next_page: str, two_steps: int | None = None) -> ResponseReturnValue:
    """Redirect to `next_page` or the start page, or to two-step setup if the role requires it."""
    signed_in = start_session(account, two_steps)
    if signed_in.held_back:
        return redirect(url_for("people.two_step"), 303)
    if signed_in.limit:
        return redirect(same_site(next_page, url_for("front.home")), 303)
    start_page = next(
        filter(None, people_hookspecs.suggest_start_page.emit(signed_in.actor)), url_for("front.desk")
    )
    return redirect(same_site(next_page, start_page), 303)


def start_session(
    account: Account,
    two_steps: int | None = None,
    *,
    remember_from: datetime | None = None,
    shown_policy: str | None = None,
    claimed: str = "",
) -> SignedIn:
    """Audit the sign-in, start a fresh session and return its user.

    `two_steps` is the Unix time of code verification. `remember_from` is given for a resident whom staff confirmed;
    anybody else is remembered if their sign-in form asked for it and they hold no role. `claimed` is the token
    of their application, which is used instead of a new one.
    """
    epoch = account.epoch  # a recovery while this waits for the lock must end this sign-in too
    with begin_write() as at:
        actor = queries.actor(account.person_id, at)
        assert actor is not None
        require(account.epoch == epoch, WRONG_SIGN_IN)
        tokens, is_remembered = _settle_phone(actor, account, claimed, is_confirmed=remember_from is not None)
        sessions.end_browser_token()
        token = "" if is_remembered else claimed or issue_token(actor.id, epoch)
        has_others = bool(phones.list_staying(actor.id, by_password=True))
        actions.record_sign_in(actor, at)
        is_policy_due = people_hookspecs.settle_policy(
            actor, _get_shown_policy() if shown_policy is None else shown_policy, at
        )
    sessions.reset_session_for(actor.id)
    if is_policy_due:
        session[POLICY_DUE] = True
    remembered_phone.store_tokens(tokens, at)
    if is_remembered:
        member = phones.load_phone().current
        signed_in = require_found(sessions.enter_phone_session(member) if member else None, WRONG_SIGN_IN)
    else:
        signed_in = SignedIn(actor, epoch, two_steps, token=token)
        sessions.enter_session(signed_in)
        sessions.limit_to_working_day()
        staff_limits.note_activity(actor)
        if has_others:  # WeChat keeps a session for days, and the others pick the phone up
            session[BORROWED_UNTIL] = int((at + BORROWED_FOR).timestamp())
    notes = get_security_notes()
    notes.account = account.person_id
    notes.signed_in = True
    if current_app.extensions["settings"].wechat_app and not signed_in.limit:
        session[SIGNED_IN_AT] = int(at.timestamp())
    return signed_in


def _settle_phone(
    actor: Actor, account: Account, claimed: str, *, is_confirmed: bool
) -> tuple[list[str], bool]:
    """Decide whom this phone remembers after a sign-in; return their tokens, and whether the first is the actor's.

    Raises `Refused` if somebody whom staff confirmed does not fit, or would get a role without a password.
    """
    staying = phones.list_staying(actor.id, by_password=not is_confirmed)
    fits = phones.fits_beside(staying, actor.id)
    is_counter = remembered_phone.is_shared() and not staying
    if is_confirmed:
        require(fits, resident_rules.NO_ROOM)
        require(not is_counter or (account.password_hash and not actor.holdings), resident_rules.HOLDS_ROLE)
    elif actor.holdings:
        last = phones.load_phone().last
        phones.retire_phones(actor.id)  # the password activates the role
        if not staying and last and last.person_id == actor.id:
            return [last.token], False  # the dead token lets this phone say why it needs the password
    is_wanted = is_confirmed or (_asks_to_be_remembered() and not actor.holdings)
    if is_wanted and fits and not is_counter:
        tokens = phones.keep_only(staying, claimed)
        return [phones.add_member(actor.id, account.epoch, claimed), *tokens], True
    if staying and not actor.holdings:  # a password session does not take its user off the household's phone
        staying = list(phones.load_phone().members)
    return phones.keep_only(staying), False


def _asks_to_be_remembered() -> bool:
    """Return whether the first sign-in step said that this is the user's own phone, as using WeChat does."""
    if request.endpoint == "people.sign_in_code":
        return bool(session.get(_REMEMBER))
    return request.endpoint == "people.finish_wechat_authorisation" or bool(request.form.get(_REMEMBER))


def _get_shown_policy() -> str | None:
    """Return the policy version that the first sign-in step showed; see `hookspecs.settle_policy`."""
    if request.endpoint == "people.sign_in_code":
        return session.get(POLICY)
    return request.form.get(POLICY) if request.method == "POST" else ""


def ask_code(account: Account, next_page: str) -> ResponseReturnValue:
    """Record in the session that the first factor passed, and redirect to the code page."""
    pending = [account.person_id, account.epoch, now().isoformat()]
    shown_policy = _get_shown_policy()
    remember = _asks_to_be_remembered()
    sessions.clear_session()
    session[_REMEMBER] = remember
    session[POLICY] = shown_policy
    session[HALF] = pending
    return redirect(url_for("people.sign_in_code", next=next_page or None), 303)


@bp.route("/sign-in/code", methods=["GET", "POST"])
@allow("people.sign_in")
def sign_in_code() -> ResponseReturnValue:
    account = _get_pending_account()
    if account is None:
        return redirect(url_for("people.sign_in", next=request.args.get("next")), 303)
    form = SignInCode()
    is_app_lost = two_step_actions.is_app_lost(account.person_id)
    next_page = request.args.get("next", "")
    if is_app_lost:
        next_page = url_for("people.two_step")
        form.code.label.text, form.code.render_kw = _("恢复码"), {"autocomplete": "off"}
    if form.validate_on_submit():
        try:
            at = _verify_code(account.person_id, form.code.data)
            return complete_sign_in(account, next_page, at)
        except Refused as refused:
            form.code.errors = format_refusal_lines(refused)
    page = render_template("community/people/sign_in_code.html", form=form, is_app_lost=is_app_lost)
    return page, 422 if form.errors else 200


def _get_pending_account() -> Account | None:
    """Return the account that recently passed the first sign-in step in this session, or None."""
    person_id, epoch, since = session.get(HALF) or (None, 0, "")
    account = db.session.get(Account, person_id) if person_id else None
    if account is None or account.epoch != epoch or account.closed_at is not None:
        return None
    return account if now() - datetime.fromisoformat(since) <= two_step_rules.HALF_WAY else None


def _verify_code(person_id: int, code: str) -> int:
    """Verify a two-step code. Return the Unix time. A wrong code is recorded and rate-limited."""
    get_security_notes().tried_accounts = [person_id]
    key = queries.vault().index("attempt", f"code|{person_id}")
    with begin_attempt() as at:
        minutes = compute_wait_minutes(queries.attempts([key], at - WINDOW), at, two_step_rules.TRIES)
        is_correct = not minutes and two_step_actions.consume_code(person_id, code, real_now())
        if not minutes and not is_correct:
            actions.record_attempts([key], at)
    require(not minutes, WAIT, minutes=minutes)
    require(is_correct, two_step_rules.WRONG_CODE)
    return int(at.timestamp())


@bp.route("/account/two-step", methods=["GET", "POST"])
@allow("people.two_step")
def two_step() -> ResponseReturnValue:
    """Show and process the setup of two-step verification, also for a new phone."""
    form = SetUpTwoStep()
    if not form.is_submitted() or not two_step_rules.is_secret(form.secret.data or ""):
        form.secret.data = two_step_rules.fresh_secret()
    account = db.session.get_one(Account, get_actor().id)
    if form.validate_on_submit():
        if errors := list_password_errors(account, form.password.data):
            form.password.errors = errors
        else:
            try:
                with begin_write() as at:
                    recovery_codes = two_step_actions.set_up(
                        get_actor(), form.secret.data, form.code.data, at, real_now()
                    )
            except Refused as refused:
                form.code.errors = format_refusal_lines(refused)
            else:
                sessions.renew_session(account.epoch, int(at.timestamp()))
                store_secret(url_for("people.spare_codes"), recovery_codes, at)
                return redirect(url_for("people.spare_codes"), 303)
    issuer = urlsplit(readable(current_app.extensions["settings"].base_url)).hostname or ""
    page = render_template(
        "community/people/two_step.html",
        form=form,
        qr_code=draw_secret_qr_code(two_step_rules.address(form.secret.data, account.login, issuer)),
        stop_form=StopTwoStep(formdata=None) if queries.has_two_step(get_actor().id) else None,
        has_sso=bool(current_app.extensions["settings"].oidc_issuer),
    )
    return page, 422 if form.errors else 200


@bp.get("/account/two-step/codes")
@allow("people.two_step")
def spare_codes() -> ResponseReturnValue:
    """Show the newly generated recovery codes; available for 15 minutes."""
    codes = read_secret(url_for("people.spare_codes"), now())
    if codes is None:
        return redirect(url_for("people.two_step"), 303)
    return render_template("community/people/spare_codes.html", codes=codes), {"Cache-Control": "no-store"}


@bp.post("/account/two-step/stop")
@allow("people.two_step")
def stop_two_step() -> ResponseReturnValue:
    _verify_code(get_actor().id, StopTwoStep().code.data or "")
    with begin_write() as at:
        two_step_actions.stop(get_actor(), at)
    sessions.renew_session(current_user.epoch, None)
    return redirect(url_for("people.account"), 303)
