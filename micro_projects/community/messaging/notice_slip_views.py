"""Views for community workers to print notice slips."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import UTC, datetime

from flask import Response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.messaging import notice_slip_queries, notice_slips, rules, undelivered
from micro_projects.community.messaging.blueprint import bp
from micro_projects.community.messaging.models import Announcement
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.i18n.locale import language
from micro_projects.web.transactions import begin_form_write, begin_write


@bp.get("/delivery/<place>")
@allow("delivery.print")
def slips(place: str) -> ResponseReturnValue:
    return _render_slips_page(_get_permitted_place(place))


@bp.post("/delivery/<place>")
@allow("delivery.print")
def print_slips(place: str) -> ResponseReturnValue:
    """Return the next batch of slips as a PDF and record it as printed, or reprint an earlier batch."""
    community = _get_permitted_place(place)
    try:
        announcement = _get_requested_announcement(community)
        if reprint_time := request.form.get("again", ""):
            recipients = notice_slip_queries.printed(announcement, _parse_batch_time(reprint_time))
            require(recipients, rules.NO_SUCH_OCCASION)
            return _build_pdf_response(
                community, notice_slips.render_announcement_slips(community, announcement, recipients)
            )
        recipients = notice_slips.list_next_recipients(announcement)
        require(recipients, rules.PRINTED_ALREADY)
        pdf = notice_slips.render_announcement_slips(community, announcement, recipients)
        with begin_write() as at:
            notice_slips.record_printed(get_actor(), community, announcement, recipients, at)
        return _build_pdf_response(community, pdf)
    except Refused as refused:
        return _render_slips_page(community, format_refusal_lines(refused)), refused.refusal.status


@bp.get("/delivery/<place>/personal.pdf")
@allow("delivery.print")
def print_personal_slips(place: str) -> Response:
    community = _get_permitted_place(place)
    messages = undelivered.list_undelivered([community.path], now())
    require(messages, rules.NO_SUCH_OCCASION)
    return _build_pdf_response(community, undelivered.render_slips(community, messages, now()))


@bp.post("/delivery/<place>/personal")
@allow("delivery.print")
def confirm_personal_slips(place: str) -> ResponseReturnValue:
    community = _get_permitted_place(place)
    with begin_form_write() as at:
        undelivered.record_handed_out(get_actor(), community, request.form.get("shown", "").split(), at)
    return redirect(url_for("delivery.slips", place=place), 303)


def _get_requested_announcement(community: Place) -> Announcement:
    return require_found(
        notice_slip_queries.announcement(community.id, request.form.get("occasion", ""), now()),
        rules.NO_SUCH_OCCASION,
    )


def _parse_batch_time(text: str) -> datetime:
    try:
        return datetime.fromisoformat(text).astimezone(UTC)
    except ValueError, OverflowError:
        raise Refused(rules.NO_SUCH_OCCASION) from None


def _build_pdf_response(community: Place, pdf: bytes) -> Response:
    response = Response(pdf, mimetype="application/pdf")
    save_as(response, f"{community.code}-notices.pdf")
    response.headers["Cache-Control"] = "no-store"
    return response


def _render_slips_page(community: Place, extra: Sequence[str] = ()) -> str:
    return render_template(
        "community/messaging/slips.html",
        place=community,
        pending_slips=notice_slip_queries.list_pending_slips([community.path], now()),
        batches=notice_slip_queries.batches(community.id, now()),
        format_announcement=lambda announcement: notice_slips.format_announcement(announcement, language()),
        personal=undelivered.list_undelivered([community.path], now()),
        max_slips=rules.SLIPS,
        extra=extra,
    )


def _get_permitted_place(code: str) -> Place:
    place = place_queries.place(code)
    require(may(get_actor(), "delivery.print", place.id, place.path), NOT_ALLOWED)
    return place
