"""Views for adding and removing proposal photos."""

from __future__ import annotations

from datetime import datetime

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.files import rules as file_rules
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.proposals.blueprint import bp
from micro_projects.proposals.photos import actions, rules
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.photos.forms import ProposalPhotoForm
from micro_projects.proposals.proposal import page_queries, queries
from micro_projects.proposals.proposal.transitions import require_author
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.idempotency import forget_submissions
from micro_projects.web.preview import REMOVAL_IS_FINAL, ask_first
from micro_projects.web.transactions import begin_create


@bp.get("/proposals/<code>/photos")
@allow("proposal.add_photo")
def photos(code: str) -> ResponseReturnValue:
    return _render_photos_page(ProposalPhotoForm(formdata=None), code)


@bp.post("/proposals/<code>/photos")
@allow("proposal.add_photo")
def add_photo(code: str) -> ResponseReturnValue:
    form = ProposalPhotoForm()

    def save_photo(at: datetime) -> None:
        proposal = queries.by_code(code)
        photo = require_found(form.photo.prepared, file_rules.EMPTY)
        actions.add_photo(get_actor(), proposal, photo, form.shows.data or proposal.title, at)

    return handle_form(
        form,
        save_photo,
        lambda refused: _render_photos_page(form, code, refused),
        url_for("proposals.photos", code=code),
        within=begin_create,
    )


@bp.post("/proposals/<code>/photos/<int:number>/remove")
@allow("proposal.remove_photo")
@ask_first(REMOVAL_IS_FINAL)
def remove_photo(code: str, number: int) -> ResponseReturnValue:
    forget_submissions()
    return handle_form(
        None,
        lambda at: actions.remove_photo(get_actor(), queries.by_code(code), number, at),
        lambda refused: _render_photos_page(ProposalPhotoForm(formdata=None), code, refused),
        url_for("proposals.photos", code=code),
    )


def _render_photos_page(form: ProposalPhotoForm, code: str, refused: Refused | None = None) -> str:
    details = page_queries.load_proposal_page(code)
    require_author(get_actor(), details.proposal)
    require(details.proposal.state in rules.STATES, rules.TOO_LATE)
    return render_template(
        "proposals/photos.html",
        form=form,
        sheet=details,
        proposal=details.proposal,
        photos=photo_queries.list_photos(details.proposal.id),
        most=rules.MOST,
        extra=format_refusal_lines(refused),
    )
