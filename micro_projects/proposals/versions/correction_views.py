"""Views for correcting a submitted proposal."""

from __future__ import annotations

from datetime import datetime

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.proposals.blueprint import bp
from micro_projects.proposals.proposal import hidden_text, page_queries, queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.forms import ProposalTextForm, fill_from, read_text_values
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import require_author
from micro_projects.proposals.versions import actions, rules
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import (
    Values,
    guard_edit,
    record_values,
    record_version,
)


@bp.get("/proposals/<code>/correct")
@allow("proposal.correct")
def correcting(code: str) -> ResponseReturnValue:
    details = page_queries.load_proposal_page(code)
    form = ProposalTextForm(formdata=None)
    form.leave_open(proposal_rules.list_open_fields(details.proposal))
    fill_from(form, hidden_text.read_original(require_found(details.version, proposal_rules.NO_PROPOSAL)))
    return _render_correction_page(form, code)


@bp.post("/proposals/<code>/correct")
@allow("proposal.correct")
def correct(code: str) -> ResponseReturnValue:
    form = ProposalTextForm()
    proposal = queries.by_code(code)
    form.leave_open(proposal_rules.list_open_fields(proposal))
    if not form.validate() or not form.complete():
        return _render_correction_page(form, code), 422

    @guard_edit(form, lambda: read_current_text(proposal), version=lambda: proposal.version)
    def save_correction(at: datetime) -> None:
        actions.correct(get_actor(), proposal, form.words(), at)

    return handle_form(
        None,
        save_correction,
        lambda refused: _render_correction_page(form, code, refused),
        url_for("proposals.proposal", code=code),
    )


def read_current_text(proposal: Proposal) -> Values:
    """Return the text that its author's correction or amendment replaces."""
    if not proposal.version:
        return {}
    return read_text_values(hidden_text.read_original(queries.version(proposal.id, proposal.version)))


def _render_correction_page(form: ProposalTextForm, code: str, refused: Refused | None = None) -> str:
    details = page_queries.load_proposal_page(code)
    require_author(get_actor(), details.proposal)
    require(details.proposal.state in rules.STATES or (refused and details.version), rules.TOO_LATE)
    record_version(details.proposal.version)
    record_values(read_current_text(details.proposal))
    return render_template(
        "proposals/correct.html",
        sheet=details,
        proposal=details.proposal,
        form=form,
        most=rules.MOST,
        extra=format_refusal_lines(refused),
    )
