"""The applicant's check number, and signing their phone in once staff have confirmed it."""

from __future__ import annotations

from flask import redirect, render_template, request, session, url_for
from flask.typing import ResponseReturnValue
from werkzeug.wrappers import Response

from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.activation.password_page import NEXT
from micro_projects.community.people.activation.views import TICKET
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.requests import applicant_phone, join_actions, join_queries
from micro_projects.community.people.requests.actions import VISITOR
from micro_projects.community.people.requests.join_models import JoinApplication
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.people.requests.queries import decrypt_form_data
from micro_projects.community.people.sign_in import resident_views
from micro_projects.extensions import db
from micro_projects.web import remembered_phone
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor_or_none, now
from micro_projects.web.logout_marker import sign_out_and_redirect
from micro_projects.web.security import same_site
from micro_projects.web.transactions import begin_write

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
    """Sign a confirmed applicant's phone in on whichever page it opens next."""
    if request.method not in ("GET", "HEAD") or request.blueprint is None or request.path.startswith("/api/"):
        return None
    is_status_page = request.endpoint == "people.show_application"
    held = applicant_phone.find_held() if is_status_page else _find_due_application()
    if held is None or held.application.epoch is None or get_actor_or_none():
        return None
    if remembered_phone.is_shared() and not is_status_page:  # its next user may be somebody else
        return None
    with begin_write() as at:
        account = join_actions.claim_account(VISITOR, held.application, at)
    applicant_phone.drop_application(held)
    if account is None:
        return None
    resident_views.sign_in_resident(account, at, shown_policy=held.policy)
    next_page = held.next_page if is_status_page else same_site(request.full_path.rstrip("?"), "")
    if held.application.way == "recovered":
        return redirect(url_for("counter.review_own_actions", next=next_page or None), 303)
    return redirect(next_page or url_for("front.home"), 303)


def _find_due_application() -> applicant_phone.HeldApplication | None:
    """Return this phone's earliest confirmed application. While another waits, its applicants choose who signs in."""
    on_phone = applicant_phone.list_held()
    if "applicant" in request.args or any(held.waits for held in on_phone):
        return None
    confirmed = [held for held in on_phone if held.application.epoch is not None]
    return min(confirmed, key=lambda held: held.application.id, default=None)


@bp.get("/join/status")
@allow("people.register")
def show_application() -> ResponseReturnValue:
    """Show this phone's check number and what waits for it, or why its application ended."""
    held = applicant_phone.find_held()
    if held is None:
        return redirect(url_for("front.home" if get_actor_or_none() else "people.join"), 303)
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
    """Withdraw this phone's application, so that a mistyped one can be made again."""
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
    """Sign out, so that somebody else can join, or use their confirmed application, on this phone."""
    token = request.form.get("applicant")
    next_page = url_for("people.show_application", applicant=token) if token else url_for("people.join")
    return resident_views.ask_for_password(next_page) or sign_out_and_redirect(next_page)
