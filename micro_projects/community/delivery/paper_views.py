"""Views for community workers to print notice slips."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import UTC, datetime
from typing import Any

from flask import Response, redirect, render_template, request, url_for

from micro_projects.community.delivery import paper, paper_queries, rules, undelivered
from micro_projects.community.delivery.blueprint import bp
from micro_projects.community.delivery.models import Announcement
from micro_projects.community.places import queries as places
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
def slips(place: str) -> Any:
    """Show a community's active announcements, the slips still to print and the printed batches."""
    return _page(_mine(place))


@bp.post("/delivery/<place>")
@allow("delivery.print")
def print_slips(place: str) -> Any:
    """Return the next batch of slips as a PDF and record it as printed, or reprint an earlier batch."""
    where = _mine(place)
    try:
        about = _announcement(where)
        if typed := request.form.get("again", ""):
            told = paper_queries.printed(about, _moment(typed))
            require(told, rules.NO_SUCH_OCCASION)
            return _file(where, paper.slips(where, about, told))
        told = paper.next_doors(about)
        require(told, rules.PRINTED_ALREADY)
        made = paper.slips(where, about, told)
        with begin_write() as at:
            paper.note(get_actor(), where, about, told, at)
        return _file(where, made)
    except Refused as refused:
        return _page(where, format_refusal_lines(refused)), refused.refusal.status


@bp.get("/delivery/<place>/personal.pdf")
@allow("delivery.print")
def print_personal_slips(place: str) -> Response:
    """Return the slips for personal notifications that failed."""
    where = _mine(place)
    messages = undelivered.list_undelivered([where.path], now())
    require(messages, rules.NO_SUCH_OCCASION)
    return _file(where, undelivered.render_slips(where, messages, now()))


@bp.post("/delivery/<place>/personal")
@allow("delivery.print")
def confirm_personal_slips(place: str) -> Any:
    """Record that the slips for personal notifications were handed out."""
    where = _mine(place)
    with begin_form_write() as at:
        undelivered.record_handed_out(get_actor(), where, request.form.get("shown", "").split(), at)
    return redirect(url_for("delivery.slips", place=place), 303)


def _announcement(where: Place) -> Announcement:
    """Return the active announcement named in the form. Raises `Refused` if there is none."""
    return require_found(
        paper_queries.announcement(where.id, request.form.get("occasion", ""), now()), rules.NO_SUCH_OCCASION
    )


def _moment(typed: str) -> datetime:
    """Parse a print batch's ISO time. Raises `Refused` if it is invalid."""
    try:
        return datetime.fromisoformat(typed).astimezone(UTC)
    except (ValueError, OverflowError):
        raise Refused(rules.NO_SUCH_OCCASION) from None


def _file(where: Place, made: bytes) -> Response:
    """Return the PDF as an uncached download."""
    answer = Response(made, mimetype="application/pdf")
    save_as(answer, f"{where.code}-notices.pdf")
    answer.headers["Cache-Control"] = "no-store"
    return answer


def _page(where: Place, extra: Sequence[str] = ()) -> str:
    """Render the notice slips page with the error lines `extra`."""
    return render_template(
        "community/delivery/slips.html",
        place=where,
        open=paper_queries.open_below([where.path], now()),
        batches=paper_queries.batches(where.id, now()),
        said=lambda one: paper.said(one, language()),
        personal=undelivered.list_undelivered([where.path], now()),
        most=rules.SLIPS,
        extra=extra,
    )


def _mine(code: str) -> Place:
    """Return the area with this code. Raises `Refused` (403) unless the user may print notice slips there."""
    place = places.place(code)
    require(may(get_actor(), "delivery.print", place.id, place.path), NOT_ALLOWED)
    return place
