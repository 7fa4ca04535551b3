"""Views for reporting a neighbourhood problem and joining a neighbour's report."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import datetime
from typing import Any

from flask import Response, make_response, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people.roll.assisted_resident import require_assisted_resident
from micro_projects.community.people.roll.search import Hit
from micro_projects.community.places import map_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused
from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.duty_lists import queries as duty_list_queries
from micro_projects.neighbourhood.problem_reports import actions
from micro_projects.neighbourhood.problem_reports.forms import ProblemReportForm
from micro_projects.neighbourhood.problem_reports.rules import NO_SPOT
from micro_projects.neighbourhood.service_requests import guest_reporters, page_queries, queries
from micro_projects.neighbourhood.service_requests import rules as service_request_rules
from micro_projects.neighbourhood.service_requests.actions import VISITOR, GuestReporter
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.pages import build_request_page
from micro_projects.proposals.locations.forms import SIZES
from micro_projects.proposals.proposal.display import attempt
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_create


@bp.get("/c/<place>/matters/new")
@allow("matter.report")
def trouble(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    line = request.args.get("line", "")
    return _render_report_page(
        community,
        _build_report_form(community, formdata=None, duty=line, resident=request.args.get("resident")),
    )


@bp.post("/c/<place>/matters/new")
@allow("matter.report")
def trouble_post(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    signed_in = get_actor_or_none() is not None
    if "map" in request.args:  # a pending photo is tied to one URL
        return _render_after_map_click(community)
    form = _build_report_form(community)
    extra, status = ([], 200) if signed_in else _apply_rate_limit(guest_reporters.count_report)
    if extra:
        return _render_report_page(community, form, extra), status
    return _submit_report(community, form)


@bp.post("/c/<place>/matters/where")
@allow("matter.report")
def where(place: str) -> ResponseReturnValue:
    return _render_after_map_click(place_queries.community(place))


def _render_after_map_click(community: Place) -> ResponseReturnValue:
    form = _build_report_form(community)
    form.press(map_queries.in_force(community.id))
    is_anonymous_upload = get_actor_or_none() is None and request.files.get(form.photo.name)
    extra, status = _apply_rate_limit(guest_reporters.count_photo) if is_anonymous_upload else ([], 200)
    if extra:
        return _render_report_page(community, form, extra), status
    form.photo.validate(form)  # stores the photo so it need not be chosen again
    return _render_report_page(community, form)


def _submit_report(community: Place, form: ProblemReportForm) -> ResponseReturnValue:
    by = get_actor_or_none()
    guest = form.stranger(get_actor_or_none() is not None)
    resident_ref = form.resident.data if "resident" in form else None

    def create_request(at: datetime, known: Hit | None) -> ServiceRequest:
        return actions.report(
            by or VISITOR,
            community,
            form.text.data,
            at,
            duty=form.get_duty(),
            spot=form.spot(),
            photo=form.photo.prepared,
            stranger=None if known else guest,
            resident=known.entry if known else None,
        )

    def build_result_url(service_request: ServiceRequest) -> str:
        if guest is not None and not resident_ref:
            guest_reporters.remember_reporter(service_request.reporter_id)
        return url_for("neighbourhood.matter", code=service_request.code, sent=1)

    return handle_form(
        form,
        create_request,
        lambda refused: _render_report_page(community, form, format_refusal_lines(refused)),
        build_result_url,
        ahead=lambda: require_assisted_resident(resident_ref),
        within=begin_create,
    )


def _apply_rate_limit(limiter: Callable[[str], None]) -> tuple[Sequence[str], int]:
    """Apply the rate limiter `limiter` to the client's IP address; return error lines and an HTTP status."""
    return attempt(lambda: limiter(request.remote_addr or ""))


def _build_report_form(community: Place, **kwargs: Any) -> ProblemReportForm:
    actor = get_actor_or_none()
    worker = may(actor, "matter.help", community.id, community.path)
    return ProblemReportForm(
        signed_in=actor is not None,
        worker=worker,
        grids=place_queries.grids(community.id),
        duties=duty_list_queries.duties(community.path),
        **kwargs,
    )


def _render_report_page(community: Place, form: ProblemReportForm, extra: Any = ()) -> Response:
    map_ = map_queries.in_force(community.id)
    spot = form.spot().at
    if map_ and spot and not map_.map.extent.holds(*spot):
        form.mark(None, None)  # the user cannot clear these hidden fields
        spot = None
        extra = [*dict.fromkeys([*extra, *format_refusal_lines(Refused(NO_SPOT))])]
    response = make_response(
        render_template(
            "neighbourhood/problem_reports/report.html",
            place=community,
            form=form,
            extra=extra,
            map=map_,
            dot=map_.drawing.to.place(*spot) if map_ and spot else None,
            size=SIZES[0],
            lines=page_queries.list_open_problem_reports(community.id, 5),
            rules=service_request_rules,
        )
    )
    response.headers["Permissions-Policy"] = "camera=(), microphone=(), geolocation=(self)"
    return response


@bp.post("/matters/<code>/also")
@allow("matter.report")
def also(code: str) -> ResponseReturnValue:
    by = get_actor_or_none()

    def build_result_url(service_request: ServiceRequest) -> str:
        if by is None:
            guest_reporters.remember_reporter(service_request.reporter_id)
        target = queries.by_id(
            service_request.joined_id or service_request.id
        )  # a cluster, if this report triggered one
        return url_for("neighbourhood.matter", code=target.code, sent=1)

    return handle_form(
        None,
        lambda at, _: actions.join_in(
            by or VISITOR, queries.by_code(code), at, stranger=None if by else GuestReporter()
        ),
        lambda refused: render_template(
            "neighbourhood/service_request.html",
            **build_request_page(queries.by_code(code), now(), extra=format_refusal_lines(refused)),
        ),
        build_result_url,
        ahead=lambda: None if by else guest_reporters.count_report(request.remote_addr or ""),
        within=begin_create,
    )
