"""The page on which an officer requests the redaction of all signed copies of hidden content."""

from __future__ import annotations

from flask import flash, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.masks import signed_copies, signed_parts
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.redactions.forms import RequestRedaction
from micro_projects.disclosure.redactions.views import describe_parts
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_form_write


@bp.get("/redactions/copies/<cause>")
@allow("redaction.request")
def show_signed_copies(cause: str) -> ResponseReturnValue:
    return _render_page(cause, _build_form(cause))


@bp.post("/redactions/copies/<cause>")
@allow("redaction.request")
def redact_signed_copies(cause: str) -> ResponseReturnValue:
    """Request the redaction of them all, or decide to leave them."""
    form = _build_form(cause)
    if "leave" in request.form:
        with begin_form_write() as at:
            signed_copies.leave_in_log(get_actor(), cause, at)
        flash(_("已记录您不申请遮盖的决定。"))
        return redirect(url_for("notices.show_signed_copies", cause=cause), 303)
    return handle_form(
        form,
        lambda at: signed_copies.file_requests(get_actor(), cause, form.ground.data, form.reference.data, at),
        lambda refused: _render_page(cause, form, refused),
        lambda created: url_for("notices.redaction", code=created.code),
    )


def _build_form(cause: str) -> RequestRedaction:
    mask, place = signed_copies.load_mask(cause)
    require(may(get_actor(), "redaction.request", place.id, place.path), NOT_ALLOWED)
    ground, reference = signed_copies.LEGAL_BASES.get(mask.pending_ground or "", (None, ""))
    form = RequestRedaction(ground=ground, reference=reference)
    del form["parts"]
    return form


def _render_page(cause: str, form: RequestRedaction, refused: Refused | None = None) -> str:
    return render_template(
        "disclosure/signed_copies.html",
        mask=signed_copies.load_mask(cause)[0],
        copies=describe_parts(signed_parts.find_signed_copies(cause)),
        requested=redaction_queries.list_requested(cause),
        form=form,
        extra=format_refusal_lines(refused),
    )
