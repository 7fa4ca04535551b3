"""Staff issue invitation codes; residents join with one or apply by the same link."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from flask import current_app, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from markupsafe import Markup
from wtforms.fields import SelectChoice

from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people.activation.rules import GROUP, LIFE
from micro_projects.community.people.activation.views import INVITATION, is_anothers_invitation
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.invitations import queries, rules
from micro_projects.community.people.invitations.forms import InviteForm, JoinForm
from micro_projects.community.people.requests import applicant_phone, join_actions, join_rules
from micro_projects.community.people.requests.applicant_views import find_open_activation, start_activation
from micro_projects.community.people.requests.join_queries import (
    find_by_code,
    joins_by_link,
    list_last_actions,
)
from micro_projects.community.people.requests.register_views import count_attempt
from micro_projects.community.people.sign_in import phones
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import get_place_name
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import ask_first
from micro_projects.web.secret_flash import clear_secret, read_secret, store_secret
from micro_projects.web.security import same_site
from micro_projects.web.transactions import begin_write
lazy from micro_projects.community.people.invitations import actions
lazy from micro_projects.community.people.invitations.buildings import list_offered_buildings
lazy from micro_projects.community.people.requests import actions as request_actions
lazy from micro_projects.community.people.roll.resident_actions import Details


@bp.route("/c/<place>/invitations", methods=["GET", "POST"])
@allow("people.invite")
def show_invitations(place: str) -> ResponseReturnValue:
    """Issue invitation codes and show them for printing."""
    community = place_queries.community(place)
    form = InviteForm()
    return handle_form(
        form,
        lambda at: actions.issue_invitations(get_actor(), community, form.count.data, at),
        lambda refused: _render_invitations(community, form, refused),
        lambda issued: store_secret(request.path, issued, now()),
    )


@bp.post("/c/<place>/invitations/revoke")
@allow("people.invite")
@ask_first(N_("已发放但尚未使用的邀请码将全部作废，无法恢复。"))
def revoke_invitations(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    return_url = url_for("people.show_invitations", place=place)
    clear_secret(return_url, now())
    return handle_form(
        None,
        lambda at: actions.revoke_invitations(get_actor(), community, at),
        lambda refused: _render_invitations(community, InviteForm(None), refused),
        return_url,
    )


def _render_invitations(place: Place, form: InviteForm, refused: Refused | None) -> ResponseReturnValue:
    from micro_projects.web.pdf.render import draw_secret_qr_code

    permit(get_actor(), "people.invite", place.id, place.path)
    url = current_app.extensions["settings"].base_url + url_for("people.join")
    issued = [base32.grouped(code, GROUP) for code in read_secret(request.path, now()) or ()]
    page = render_template(
        "community/people/invitations/issue.html",
        place=place,
        form=form,
        url=url,
        issued={code: Markup(draw_secret_qr_code(f"{url}#{code}")) for code in issued},  # nosec B704 - generated SVG
        days=LIFE.days,
        unused=len(queries.list_valid(place.id, now())),
        used=queries.count_used(place.id),
        has_imported_list=queries.has_imported_list(place.id),
        extra=format_refusal_lines(refused),
    )
    return page, {"Cache-Control": "no-store"}


@bp.route("/join", methods=["GET", "POST"])
@allow("people.register")
def join() -> ResponseReturnValue:
    """The one link for joining and recovery. `do` and `about` name what the visitor came to do."""
    intent = people_hookspecs.describe_intent(
        request.values.get("do", ""), request.values.get("about", ""), now()
    )
    communities = [community for community in place_queries.communities() if joins_by_link(community)]
    if intent is not None:
        communities = [community for community in communities if community.id == intent.place_id]
    next_page = same_site(request.values.get("next"), intent.url if intent else "")
    if not communities:
        return redirect(url_for("people.register", next=next_page or None), 303)
    actor = get_actor_or_none()
    if actor and actor.rolls and request.method != "POST":
        if next_page and "confirmed" not in request.args:
            return redirect(next_page, 303)
        return _render_joined_page(actor, next_page)
    held = None if actor else _find_waiting_application(communities)
    if held and intent is None and not read_secret(INVITATION, now()) and not request.form.get("code"):
        return redirect(url_for("people.show_application"), 303)
    form = _build_join_form(communities)
    visit = _Visit(form, intent, next_page, held if intent else None)
    if request.method == "POST" and not visit.validate():
        return _render_join_page(visit, None), 422
    return handle_form(
        None,
        lambda at, _counted: _redeem_invitation(visit, at) if form.code.data else _apply(visit, at),
        lambda refused: _render_join_page(visit, refused),
        str,
        ahead=lambda: _limit_rate(form),
        within=begin_write,
    )


def _render_joined_page(actor: Actor, next_page: str) -> str:
    """Show what is open and, for those of this phone whom the argument `confirmed` names, what was done for them."""
    names = {actor.id: actor.name} | {person.person_id: person.name for person in phones.list_people()}
    confirmed = request.args.getlist("confirmed")
    return render_template(
        "community/people/invitations/joined.html",
        place=db.session.get_one(Place, actor.rolls[0].place_id),
        next_page=next_page,
        admitted=[
            (
                name,
                [(people_hookspecs.name_pending_action(row), row.done_at) for row in list_last_actions(key)],
            )
            for key, name in names.items()
            if str(key) in confirmed
        ],
    )


def _build_join_form(communities: Sequence[Place]) -> JoinForm:
    """Return the form, with the community's buildings if the link or the site leaves only one community."""
    form = JoinForm(code=read_secret(INVITATION, now()))
    linked = [community for community in communities if community.code == request.values.get("place")]
    if linked and (request.method != "POST" or "building" in request.form):
        communities = linked
    form.place.choices = [
        SelectChoice(*choice) for choice in place_queries.choices(communities, get_place_name).items()
    ]
    if len(communities) == 1:
        form.place.data = communities[0].code
        form.offer_buildings(list_offered_buildings(communities[0].id))
    else:
        form.place.choices.insert(0, SelectChoice("", _("请选择")))
    return form


class _Visit(NamedTuple):
    """The joining form, with why the visitor came."""

    form: JoinForm
    intent: people_hookspecs.Intent | None
    next_page: str
    held: applicant_phone.HeldApplication | None
    """The application that this phone has made already, to which the intent is added."""

    def validate(self) -> bool:
        """Validate both what the visitor wrote and, unless they have applied already, who they are."""
        are_words_valid = self.intent is None or self.intent.form.validate()
        return (self.held is not None or self.form.validate()) and are_words_valid


def _find_waiting_application(communities: Sequence[Place]) -> applicant_phone.HeldApplication | None:
    held = applicant_phone.find_held()
    if held is None or held.application.request.decided_at is not None:
        return None
    return held if held.application.request.place_id in {place.id for place in communities} else None


def _render_join_page(visit: _Visit, refused: Refused | None) -> str:
    if visit.intent is not None:
        record_version(visit.intent.version)
    return render_template(
        "community/people/invitations/join.html", **visit._asdict(), extra=format_refusal_lines(refused)
    )


def _limit_rate(form: JoinForm) -> None:
    """Count the attempt. A wrong invitation counts as a guess."""
    if not form.code.data:
        applicant_phone.count_application()
    elif not queries.find_valid(form.code.data, now()):
        count_attempt(f"{form.name.data}|{form.flat}", request.remote_addr or "")


def _redeem_invitation(visit: _Visit, at: datetime) -> str:
    """Redeem the form's code and return the next page's URL. Who may be on record already must apply instead."""
    form = visit.form
    by = get_actor_or_none() or request_actions.VISITOR
    details = Details(form.name.data, phone=form.phone.data or "", household=form.flat)
    invitation = queries.find_valid(form.code.data, at)
    if by.person_id is None and invitation is None:
        # its holder left at the password page
        if interrupted := find_open_activation(base32.normalize_code(form.code.data)):
            is_elsewhere = is_anothers_invitation(interrupted)
            is_named = queries.is_listed_as(interrupted.person_id, details.name, details.household)
            require(is_named or not is_elsewhere, rules.INVALID)
            clear_secret(INVITATION, at)
            if not is_elsewhere:
                return start_activation(interrupted, visit.next_page)
            # a neighbour who saw the code knows the name and flat too
            form.place.data = db.session.get_one(Place, interrupted.place_id).code
            form.recovery.data = True
            _apply(visit._replace(held=None), at)
            return url_for("people.show_application", invitation="used")
        if find_by_code(_derive_tracking_code(form)):  # the first of two clicks spent the code
            return _apply(visit, at)
    elif by.person_id is None and invitation is not None:
        place = db.session.get_one(Place, invitation.place_id)
        if visit.intent is not None:  # refused later, it would undo the spending
            require_unchanged(visit.intent.version)
        if form.recovery.data or actions.may_be_registered(by, place, details, at):
            form.place.data = place.code
            clear_secret(INVITATION, at)
            if not form.recovery.data:
                actions.spend_invitation(by, invitation, at)
            return _apply(visit._replace(held=None), at)
    activation = actions.redeem_invitation(by, form.code.data, details, at)
    clear_secret(INVITATION, at)
    return start_activation(activation, visit.next_page) if activation else url_for("people.roll_check")


def _apply(visit: _Visit, at: datetime) -> str:
    """File the application with what the visitor came to do, and return the URL of its check number."""
    form, intent, next_page, held = visit
    actor = get_actor_or_none()
    require(actor is None, join_rules.SIGNED_IN_ALREADY, name=actor.name if actor else "")
    code = held.code if held else _derive_tracking_code(form)
    application = held.application if held else None
    if application is None:
        application = join_actions.apply_to_join(
            request_actions.VISITOR,
            place_queries.community(form.place.data),
            Details(form.name.data, household=form.flat),
            code,
            at,
            recovery=form.recovery.data,
            phone_mark=applicant_phone.mark_phone(code),
        )
    if intent is not None:
        require_unchanged(intent.version)
        words = {field.name: field.data for field in intent.form if field.name != "csrf_token"}
        join_actions.keep_action(request_actions.VISITOR, application, intent, words, at)
    # a proposal is written by now, so its form is no page to return to
    return_page = intent.url if intent else next_page
    applicant_phone.hold_application(
        code, return_page, held.policy if held else request.form.get("policy", "")
    )
    return url_for("people.show_application")


def _derive_tracking_code(form: JoinForm) -> str:
    return applicant_phone.derive_tracking_code(form.place.data, form.name.data, form.flat)
