"""Counter views: one search field, then the actions available for the resident found."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import current_app, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from werkzeug.exceptions import HTTPException

from micro_projects.assisted_service.blueprint import bp
from micro_projects.community.people.roll import households, search
from micro_projects.community.people.roll.views import get_managed_community
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.rules import OPEN_TO_SUPPORT
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.voting.codes.views import to_ballot
from micro_projects.web.access import NOT_ALLOWED, allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import require_unchanged
from micro_projects.web.security import same_site
lazy from micro_projects.assisted_service import queries, rules, service_options
lazy from micro_projects.voting.codes import validation as code_validation

_COUNTER_ROLES = frozenset({"worker", "admin"})


@bp.get("/counter")
@allow("counter.serve")
def start() -> ResponseReturnValue:
    served = communities(get_actor())
    if len(served) == 1:
        return redirect(url_for("counter.counter", place=served[0].code), 303)
    return render_template("assisted_service/start.html", places=require_found(served, NOT_ALLOWED))


def communities(who: Actor) -> list[Any]:
    paths = [holding.path for holding in who.holdings if holding.role in _COUNTER_ROLES]
    return [
        place for place in place_queries.communities() if any(place.path.startswith(path) for path in paths)
    ]


@bp.get("/c/<place>/counter")
@allow("counter.serve")
def counter(place: str) -> ResponseReturnValue:
    return _render_search_page(place)


def _render_search_page(place: str, search_text: str = "", **context: Any) -> str:
    community = get_managed_community(place)
    as_worker = is_worker(get_actor(), community.path)
    return render_template(
        "assisted_service/counter.html", place=community, query=search_text, is_worker=as_worker, **context
    )


@bp.post("/c/<place>/counter")
@allow("counter.serve")
def brought(place: str) -> ResponseReturnValue:
    """Route typed or scanned input. It is a POST, so that the input stays out of URLs and logs."""
    community = get_managed_community(place)
    scanned = rules.classify_input(request.form.get("q", "")[:400])
    if scanned.kind == "letter":
        return _open_ballot_by_code(place, scanned.value)
    if scanned.kind == "path":
        return redirect(_resolve_scanned_path(scanned.value, community), 303)
    if scanned.kind == "slip" and (code := queries.entry_of_slip(scanned.value, community.id)):
        return _redirect_to_resident(place, code)
    if scanned.kind == "subject" and (subject := queries.find_subject_by_code(scanned.value)):
        return redirect(_resolve_scanned_path(subject.url, community), 303)
    result = search.search(community.id, scanned.value)
    if result.only:
        return _redirect_to_resident(place, result.only.entry.code)
    return _render_search_page(place, scanned.value, found=result)


def _redirect_to_resident(place: str, code: str) -> ResponseReturnValue:
    return redirect(url_for("counter.person", place=place, code=code), 303)


def _open_ballot_by_code(place: str, voting_code: str) -> ResponseReturnValue:
    """Open the ballot for a voting letter's code, or show the counter page with the error."""
    try:
        letter = code_validation.letter(voting_code, request.remote_addr or "")
    except Refused as refused:
        return _render_search_page(place, extra=format_refusal_lines(refused)), refused.refusal.status
    return to_ballot(letter)


def _resolve_scanned_path(path: str, community: Place) -> str:
    """Map a path scanned at the service counter to a safe local URL.

    A notice's QR code leads to the notice, a proposal seeking seconds to its signature sheet, and an unknown path
    back to the counter. Other paths are unchanged.
    """
    place = community.code
    path = same_site(path, url_for("counter.counter", place=place))
    try:
        endpoint, args = current_app.url_map.bind("").match(path.partition("?")[0])
    except HTTPException:
        return url_for("counter.counter", place=place)
    if endpoint == "proposals.proposal" and is_worker(get_actor(), community.path):
        proposal = proposal_queries.by_code(args["code"])
        if proposal.state in OPEN_TO_SUPPORT and proposal.place_id == community.id:
            return url_for("counter.sheet", place=place, code=proposal.code)
    if endpoint == "notices.check":
        code = queries.notice_at(args["log"], args["index"])
        return url_for("notices.notice", code=code) if code else url_for("notices.disclosure", **args)
    return path


@bp.get("/c/<place>/counter/<code>")
@allow("counter.serve")
def person(place: str, code: str) -> ResponseReturnValue:
    return _render_resident_page(place, code)


def _render_resident_page(place: str, code: str, refused: Refused | None = None) -> ResponseReturnValue:
    """Render a resident's counter page; return it with its HTTP status."""
    community = get_managed_community(place)
    resident = search.get_by_code(community.id, code)
    page = render_template(
        "assisted_service/person.html",
        place=community,
        resident=resident,
        other_grids=households.other_grids(resident.entry) if "done" in request.args else [],
        groups=service_options.list_option_groups(community, resident, now(), more="more" in request.args),
        max_options=queries.MOST,
        extra=format_refusal_lines(refused),
        seconded=request.args.get("seconded", ""),
    )
    return page, refused.refusal.status if refused else 200


@bp.post("/c/<place>/counter/<code>/second")
@allow("proposal.second")
def second(place: str, code: str) -> ResponseReturnValue:
    community = get_managed_community(place)
    resident = search.get_by_code(community.id, code)
    proposal = proposal_queries.by_code(request.form.get("proposal", ""))

    def record_second(at: datetime) -> None:
        """Record the second unless the proposal's text changed since the page was loaded."""
        require_unchanged(proposal.version)
        proposal_actions.second(get_actor(), proposal, at, entry=resident.entry)

    return handle_form(
        None,
        record_second,
        lambda refused: _render_resident_page(place, code, refused),
        url_for("counter.person", place=place, code=code, seconded=proposal.code),
    )
