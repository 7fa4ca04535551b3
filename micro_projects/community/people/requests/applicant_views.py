"""The applicant's check number, and signing their phone in once staff have confirmed it."""

from __future__ import annotations

from flask import current_app, redirect, render_template, request, session, url_for
from flask.typing import ResponseReturnValue
from flask_login import current_user
from werkzeug.wrappers import Response

from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.activation.password_page import NEXT
from micro_projects.community.people.activation.views import TICKET
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.queries import vault
from micro_projects.community.people.requests import applicant_phone, join_actions, join_queries
from micro_projects.community.people.requests.join_models import JoinApplication
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.people.requests.queries import decrypt_form_data
from micro_projects.community.people.sign_in import phones, resident_views, sessions
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.web import remembered_phone
from micro_projects.web.access import allow
from micro_projects.web.context import now
from micro_projects.web.security import same_site
from micro_projects.web.transactions import WRITE_FAILURES, begin_write
lazy from micro_projects.community.people.requests.actions import VISITOR

_RETURNING = ("people.show_application", "people.join", "people.register", "front.home")
"""The pages that an applicant reopens to see whether they are confirmed."""
_PAGE_WAIT_SECONDS = 3

bp.add_app_template_global(join_queries.joins_by_link)
bp.add_app_template_global(applicant_phone.list_held, "list_held_applications")


@bp.app_template_global("list_waiting_supporters")
def _list_waiting_supporters(proposal_id: int) -> list[applicant_phone.HeldApplication]:
    """Return this phone's applications with a support for the proposal that is still pending."""
    return [
        held
        for held in applicant_phone.list_held()
        if held.waits
        and any(
            (pending.kind, pending.subject_id) == ("support", proposal_id)
            for pending in join_queries.list_pending_actions(held.application.id)
        )
    ]


@bp.app_template_global("came_by_link")
def _came_by_link(person_request: PersonRequest) -> bool:
    return db.session.get(JoinApplication, person_request.id) is not None


@bp.before_app_request
def _sign_in_confirmed_applicant() -> Response | None:
    """Put a confirmed applicant on their phone, whichever page it opens next. The redirect brings the next one."""
    if request.method not in ("GET", "HEAD") or request.blueprint is None or request.path.startswith("/api/"):
        return None
    confirmed = [held for held in applicant_phone.list_held() if held.application.epoch is not None]
    if remembered_phone.is_shared() and request.endpoint != "people.show_application":
        return None  # a counter's next user may be somebody else
    wanted = request.args.get("applicant")
    confirmed.sort(key=lambda held: (held.token != wanted, held.application.id))
    held = next((held for held in confirmed if _has_room(held.application.person_id or 0)), None)
    if held is None:
        return None
    was_signed_in = current_user.is_authenticated
    token = vault().index("application-sign-in", held.code).hex()  # the same for every copy and retry
    try:
        with begin_write(seconds=_PAGE_WAIT_SECONDS) as at:
            account = join_actions.claim_account(VISITOR, held.application, token, at)
        is_in = account is not None and resident_views.remember_resident(
            account, at, shown_policy=held.policy, claimed=token
        )
    except WRITE_FAILURES as error:  # show the page, and try again on the next
        current_app.logger.warning("a confirmed applicant could not be signed in: %s", type(error).__name__)
        return None
    applicant_phone.drop_application(held)
    if account is None or not is_in:
        return None
    return redirect(_choose_first_page(held, account.person_id, is_current=not was_signed_in), 303)


def _has_room(person_id: int) -> bool:
    """Return whether a confirmed applicant can get onto this phone without displacing whoever is signed in."""
    if not current_user.is_authenticated:
        return phones.has_room_for(person_id)
    return bool(current_user.until) and phones.fits_beside(list(phones.load_phone().members), person_id)


def _choose_first_page(held: applicant_phone.HeldApplication, person_id: int, *, is_current: bool) -> str:
    """Return the page that says "confirmed" if the applicant came back to look, or else the page that they opened."""
    own_page = same_site(request.full_path.rstrip("?"), "")
    is_proposing = request.endpoint == "proposals.new" or request.args.get("do") == "propose"
    is_repeat = is_proposing and any(
        pending.kind == "propose" for pending in join_queries.list_pending_actions(held.application.id)
    )
    came_to_look = is_repeat or (request.endpoint in _RETURNING and "do" not in request.args)
    next_page = own_page
    if came_to_look:
        next_page = held.next_page if is_repeat else same_site(request.args.get("next"), held.next_page)
    if held.application.way == "recovered" and is_current:
        return url_for("counter.review_own_actions", next=next_page or None)
    if not came_to_look:
        return next_page or url_for("front.home")
    return url_for(
        "people.join", confirmed=[*request.args.getlist("confirmed"), person_id], next=next_page or None
    )


@bp.get("/join/status")
@allow("people.register")
def show_application() -> ResponseReturnValue:
    """Show this phone's check number and what waits for it, or why its application ended."""
    held = applicant_phone.find_held()
    if held is None:
        return redirect(url_for("people.join"), 303)
    if (activation := find_open_activation(held.code)) is not None:
        return redirect(start_activation(activation, held.next_page), 303)
    pending_actions = join_queries.list_pending_actions(held.application.id) if held.waits else ()
    page = render_template(
        "community/people/requests/status.html",
        held=held,
        application=held.application.request,
        details=decrypt_form_data(held.application.request),
        number=join_queries.get_check_number(held.application),
        pending=[people_hookspecs.name_pending_action(row) for row in pending_actions],
        next_page=held.next_page,
        place=db.session.get_one(Place, held.application.request.place_id),
        checked_at=now() if "checked" in request.args else None,
    )
    return page, {"Cache-Control": "no-store"}


def find_open_activation(code: str) -> Activation | None:
    """Return the activation under a normalised code, if it can still be used."""
    activation = activation_queries.find_by_code(code)
    is_open = activation and not (activation.used_at or activation.ended_at) and now() < activation.expires_at
    return activation if is_open else None


def start_activation(activation: Activation, next_page: str) -> str:
    """Let this session choose the activation's password, and return that page's URL."""
    session[TICKET] = [activation.id, max(now(), activation.issued_at).isoformat()]
    session[NEXT] = next_page
    return url_for("people.choose_password")


@bp.post("/join/withdraw")
@allow("people.register")
def withdraw_application() -> ResponseReturnValue:
    held = applicant_phone.find_held()
    if held is not None and held.waits:
        with begin_write() as at:
            join_actions.withdraw_application(VISITOR, held.application, at)
        applicant_phone.drop_application(held)
    next_page = held.next_page if held else ""
    applicant = "new" if len(applicant_phone.list_held()) > 1 else None
    return redirect(url_for("people.join", next=next_page or None, applicant=applicant), 303)


@bp.post("/join/another")
@allow("people.register")
def join_for_another() -> ResponseReturnValue:
    """Sign out, so that somebody of another flat can join, or use their confirmed application, on this phone."""
    token = request.form.get("applicant")
    next_page = url_for("people.show_application", applicant=token) if token else url_for("people.join")
    return resident_views.ask_for_password(next_page) or sessions.sign_out(next_page)
