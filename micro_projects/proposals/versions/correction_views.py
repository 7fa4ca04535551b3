"""Views for correcting a submitted proposal."""

from __future__ import annotations

from datetime import datetime

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.proposals.blueprint import bp
from micro_projects.proposals.proposal import hidden_text, page_queries, queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.forms import ProposalTextForm, fill_from
from micro_projects.proposals.proposal.transitions import require_author
from micro_projects.proposals.versions import actions, rules
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import record_version, require_unchanged


@bp.get("/proposals/<code>/correct")
@allow("proposal.correct")
def correcting(code: str) -> ResponseReturnValue:
    """Show the correction form, prefilled with the current text."""
    details = page_queries.load_proposal_page(code)
    form = ProposalTextForm(formdata=None)
    form.leave_open(proposal_rules.list_open_fields(details.proposal))
    fill_from(form, hidden_text.read_original(require_found(details.version, proposal_rules.NO_PROPOSAL)))
    return _render_correction_page(form, code)


@bp.post("/proposals/<code>/correct")
@allow("proposal.correct")
def correct(code: str) -> ResponseReturnValue:
    """Save a correction to a submitted proposal."""
    form = ProposalTextForm()
    form.leave_open(proposal_rules.list_open_fields(queries.by_code(code)))
    if not form.validate() or not form.complete():
        return _render_correction_page(form, code), 422

    def save_correction(at: datetime) -> None:
        """Save the correction unless the text changed since the page was loaded."""
        proposal = queries.by_code(code)
        require_unchanged(proposal.version)
        actions.correct(get_actor(), proposal, form.words(), at)

    return handle_form(
        None,
        save_correction,
        lambda refused: _render_correction_page(form, code, refused),
        url_for("proposals.proposal", code=code),
    )


def _render_correction_page(form: ProposalTextForm, code: str, refused: Refused | None = None) -> str:
    """Render the correction form for the proposal's author."""
    details = page_queries.load_proposal_page(code)
    require_author(get_actor(), details.proposal)
    require(details.proposal.state in rules.STATES or (refused and details.version), rules.TOO_LATE)
    record_version(details.proposal.version)
    return render_template(
        "proposals/correct.html",
        sheet=details,
        proposal=details.proposal,
        form=form,
        most=rules.MOST,
        extra=format_refusal_lines(refused),
    )
