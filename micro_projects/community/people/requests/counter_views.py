"""Staff views for confirming or rejecting residents' requests."""

from __future__ import annotations

from functools import partial

from flask import current_app, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import queries
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.matching import bare
from micro_projects.community.people.requests import join_actions, join_queries, join_rules, rules
from micro_projects.community.people.requests import queries as request_queries
from micro_projects.community.people.requests.forms import ConfirmApplicant, PastedChat, RefuseRequest
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.people.roll import households
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.i18n.messages import translate_message
from micro_projects.web.preview import publish
lazy from micro_projects.community.people.requests import actions
lazy from micro_projects.community.people.requests.pasted_chat import find_chat, render_chat
lazy from micro_projects.community.people.roll.removed_queries import RemovedResident


@bp.app_template_global("describe_removal")
def _describe_removal(resident: RemovedResident) -> str:
    return translate_message(resident.describe())


@bp.get("/c/<place>/requests")
@allow("people.decide_request")
def person_requests(place: str) -> str:
    """List a community's waiting requests, oldest first, or those of the chat that staff have pasted."""
    community = place_queries.community(place)
    chat = find_chat(community)
    return render_chat(community, chat) if chat else render_waiting_page(community, PastedChat(), None)


def render_waiting_page(community: Place, form: PastedChat, refused: Refused | None) -> str:
    _get_permitted_community(community.code)
    waiting = [
        (pending, request_queries.decrypt_form_data(pending))
        for pending in request_queries.waiting(community.id)
    ]
    names = queries.names([pending.person_id for pending, _ in waiting if pending.person_id])
    return render_template(
        "community/people/requests/waiting.html",
        place=community,
        waiting=waiting,
        names=names,
        kinds=rules.KINDS,
        form=form,
        extra=format_refusal_lines(refused),
        matches={match.application.id: match for match in join_queries.match_waiting(community, now())},
        reasons=join_rules.SET_APART,
        most=rules.MOST_WAITING,
        confirmed=parse_integer(request.args.get("confirmed", "")),
        join_url=current_app.extensions["settings"].base_url + url_for("people.join", place=community.code),
    )


@bp.get("/c/<place>/requests/<token>")
@allow("people.decide_request")
def person_request(place: str, token: str) -> ResponseReturnValue:
    community = _get_permitted_community(place)
    return _render_request_page(community, request_queries.request_(token, community.id), RefuseRequest())


def _render_request_page(
    place: Place, pending_request: PersonRequest, form: RefuseRequest, extra: list[str] | None = None
) -> str:
    if match := _find_match(place, pending_request):
        return _render_applicant_page(place, match, _build_applicant_form(match), form, extra)
    form_data = request_queries.decrypt_form_data(pending_request)
    person_id = request_queries.find_requester(pending_request)
    entry = queries.entry_of(person_id) if person_id else None
    obstacles = _list_confirmation_obstacles(place, pending_request)
    local_entry = entry if entry and entry.place_id == place.id else None
    moves_in = (
        "household" in form_data
        and (pending_request.kind == "household" or local_entry is None)
        and not obstacles
    )
    home = (
        households.match_household(place.id, form_data["household"], but=local_entry.id if local_entry else 0)
        if moves_in
        else None
    )
    return render_template(
        "community/people/requests/decide.html",
        place=place,
        application=pending_request,
        submitted=form_data,
        kind_label=rules.KINDS[pending_request.kind],
        on_record=request_queries.load_requester_details(local_entry.person_id) if local_entry else None,
        phone_changed_at=request_queries.find_recent_phone_change(person_id, pending_request.asked_at)
        if person_id
        else None,
        home=home,
        other_grids=households.other_grids(local_entry, home[0]) if local_entry and home and home[1] else [],
        registered=person_id is not None,
        obstacles=obstacles,
        form=form,
        extra=[] if extra == obstacles else extra or [],
    )


def _find_match(place: Place, pending_request: PersonRequest) -> join_queries.Match | None:
    """Return the request's match if it is a waiting application from the joining link."""
    if chat := find_chat(place):  # it adds what their line says
        for _line, match in join_queries.match_chat(place, chat.lines, now()).found:
            if match.application.id == pending_request.id:
                return match
    matches = join_queries.match_waiting(place, now())
    return next((match for match in matches if match.application.id == pending_request.id), None)


def _build_applicant_form(match: join_queries.Match) -> ConfirmApplicant:
    """Return the form that offers each candidate. Only an undoubted one is chosen in advance, and never in a vote."""
    is_voting = people_hookspecs.check_vote_under_way(match.application.request.place_id)
    chosen = match.listed if match.is_undoubted and not is_voting else None
    form = ConfirmApplicant(person=str(chosen.person_id) if chosen else None)
    form.person.choices = [
        SelectChoice(
            str(former.person_id),
            _("就是%(name)s（%(flat)s）：恢复到名册", name=former.name, flat=former.flat),
        )
        for former in match.removed
    ]
    form.person.choices += [
        SelectChoice(str(candidate.person_id), _describe_candidate(candidate))
        for candidate in match.candidates + match.housemates
    ]
    form.person.choices += [
        SelectChoice(
            "0" if home == match.homes[-1] else f"0:{home}",
            _("另一位居民，确知住在%(flat)s且已成年：列入名册", flat=home),
        )
        for home in match.homes
    ]
    return form


def _build_return_url(place: Place, confirmed: int | None = None) -> str:
    """Return the URL of the pasted chat that staff came from, or else of the waiting requests."""
    chat = request.values.get("chat") or None
    return url_for("people.person_requests", place=place.code, chat=chat, confirmed=confirmed)


def _describe_candidate(candidate: join_queries.Candidate) -> str:
    who = f"{candidate.name} {candidate.flat}".strip()
    if candidate.in_office:
        return str(_("%(who)s（任职人员）：由管理员确认，申请人随后设置密码、行使其职权", who=who))
    if candidate.has_account:
        return str(_("%(who)s（已有账号）：找回账号，原有登录和密码失效", who=who))
    return str(_("%(who)s：开通账号", who=who))


def _render_applicant_page(
    place: Place,
    match: join_queries.Match,
    form: ConfirmApplicant,
    refusal_form: RefuseRequest,
    extra: list[str] | None,
) -> str:
    return render_template(
        "community/people/requests/applicant.html",
        place=place,
        match=match,
        reasons=join_rules.SET_APART,
        form=form,
        refusal_form=refusal_form,
        return_url=_build_return_url(place),
        extra=extra,
    )


def _list_confirmation_obstacles(place: Place, pending_request: PersonRequest) -> list[str]:
    """Return the reason why the current user cannot confirm the request, as display lines; empty if they can."""
    try:
        actions.require_confirmable(get_actor(), place, pending_request, now())
    except Refused as refused:
        return format_refusal_lines(refused)
    return []


@bp.post("/c/<place>/requests/<token>/confirm")
@allow("people.decide_request")
def confirm_request(place: str, token: str) -> ResponseReturnValue:
    community = _get_permitted_community(place)
    if match := _find_match(community, request_queries.request_(token, community.id)):
        form = _build_applicant_form(match)
        person_id, _colon, home = (form.person.data or "").partition(":")
        return handle_form(
            form,
            lambda at: join_actions.confirm_one(
                get_actor(), community, token, bare(form.number.data), int(person_id), at, home=home
            ),
            lambda refused: _render_applicant_page(
                community, match, form, RefuseRequest(None), format_refusal_lines(refused)
            ),
            _build_return_url(community, 1),
        )
    return handle_form(
        None,
        lambda at: actions.confirm(get_actor(), community, request_queries.request_(token, community.id), at),
        lambda refused: _render_request_page(
            community,
            request_queries.request_(token, community.id),
            RefuseRequest(None),
            format_refusal_lines(refused),
        ),
        url_for("people.person_requests", place=community.code),
        within=partial(publish, optional=True),  # shows if the person was removed from the roll
    )


@bp.post("/c/<place>/requests/<token>/refuse")
@allow("people.decide_request")
def refuse_request(place: str, token: str) -> ResponseReturnValue:
    community = _get_permitted_community(place)
    form = RefuseRequest()
    return handle_form(
        form,
        lambda at: actions.refuse(
            get_actor(), community, request_queries.request_(token, community.id), form.reason.data, at
        ),
        lambda refused: _render_request_page(
            community, request_queries.request_(token, community.id), form, format_refusal_lines(refused)
        ),
        _build_return_url(community),
    )


def _get_permitted_community(code: str) -> Place:
    """Return the community with this code.

    The user must be allowed to decide its residents' account and correction requests.
    """
    community = place_queries.community(code)
    require(may(get_actor(), "people.decide_request", community.id, community.path), NOT_ALLOWED)
    return community
