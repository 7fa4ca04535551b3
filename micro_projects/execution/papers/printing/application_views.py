"""Print a proposal's application before it is approved, since the office asks for it in order to approve."""

import json
from datetime import datetime
from typing import Any

from flask import Response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from markupsafe import Markup

from micro_projects.execution.blueprint import bp
from micro_projects.execution.papers import refusals
from micro_projects.execution.papers.printing import actions, rules
from micro_projects.execution.papers.printing.forms import ApplicationForm
from micro_projects.execution.project.hook_queries import of_proposal
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.access import allow, may, permit
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import guard_edit, record_values
lazy from micro_projects.execution.papers.printing import descriptions, queries
lazy from micro_projects.execution.papers.printing.downloads import send_form


@bp.route("/proposals/<code>/application", methods=["GET", "POST"])
@allow("project.enter_papers")
def prepare_application(code: str) -> ResponseReturnValue:
    proposal = _get_proposal(code)
    if of_proposal(proposal.id):
        return redirect(url_for("projects.prepare_form", code=code, kind="application"), 303)
    require(proposal.state in rules.APPLYING, refusals.NOT_APPLYING)
    sheet, described = queries.find_early_sheet(proposal.id), descriptions.describe_proposal(proposal)
    typed = queries.load_particulars(proposal.place_id, proposal.id)
    form = ApplicationForm(data={"breakdown": descriptions.describe_prices(proposal.id)} | typed)
    form.keep([name for name in rules.PARTICULARS["application"] if not described.get(name)])

    def read_typed() -> dict[str, Any]:
        stored = queries.find_early_sheet(proposal.id)
        return json.loads(stored.particulars) if stored else {}

    @guard_edit(form, read_typed)
    def save(now: datetime) -> None:
        actions.save_early_application(get_actor(), proposal, form.dump(), now)

    def render(refused: Refused | None) -> str:
        record_values(read_typed())
        return render_template(
            "execution/papers/printing/application.html",
            proposal=proposal,
            form=form,
            extra=format_refusal_lines(refused),
            is_ready=sheet is not None and "ready" in request.args,
        )

    return handle_form(
        form,
        save,
        render,
        url_for("projects.prepare_application", code=code, ready=1),
    )


@bp.get("/proposals/<code>/application.docx")
@allow("project.enter_papers")
def download_application(code: str) -> Response:
    proposal = _get_proposal(code)
    sheet = require_found(queries.find_early_sheet(proposal.id), refusals.NO_DRAFT)
    known = {name: value for name, value in descriptions.describe_proposal(proposal).items() if value}
    typed = queries.load_particulars(proposal.place_id, proposal.id)
    return send_form(
        proposal.path,
        "application",
        f"{code}-{rules.FORMS['application']}",
        lambda: typed | known,
        sheet.code,
    )


def _get_proposal(code: str) -> Proposal:
    proposal = proposal_queries.by_code(code)
    permit(get_actor(), "project.enter_papers", proposal.place_id, proposal.path)
    return proposal


def render_application_link(proposal: Proposal, actor: Actor | None, _now: datetime) -> str:
    if proposal.state not in rules.APPLYING or not may(
        actor, "project.enter_papers", proposal.place_id, proposal.path
    ):
        return ""
    return Markup(render_template("execution/papers/printing/_application_link.html", proposal=proposal))  # nosec B704 - a template
