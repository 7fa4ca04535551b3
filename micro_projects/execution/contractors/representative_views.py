"""Views in which officers and finance staff change a contractor's representative."""

from __future__ import annotations

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people import second_person
from micro_projects.execution.blueprint import bp
from micro_projects.execution.contractors import conflict_queries, queries, representative_actions
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.providers.actions import require_code_issuer
from micro_projects.execution.contractors.providers.queries import find_inviting_area
from micro_projects.execution.project import award_queries, refusals
from micro_projects.execution.project.forms import RepresentativeForm
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines, translate_refusal
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import DECLINE_IS_FINAL, ask_first, publish
from micro_projects.web.secret_flash import read_secret
from micro_projects.web.transactions import begin_write


@bp.route("/contractors/<credit_code>/speaker", methods=["GET", "POST"])
@allow("project.read_speaker")
def speaker(credit_code: str) -> ResponseReturnValue:
    contractor = award_queries.contractor(credit_code)
    form = RepresentativeForm()
    by = get_actor()

    def render_page(refused: Refused | None) -> str:
        change = queries.open_change(contractor.id)
        elsewhere = "officer" in by.roles and not change and queries.office_for(by, contractor) is None
        tied = conflict_queries.is_tied(by.id, contractor.id, now())
        has_conflict = tied or (change is not None and by.id == change.new_id)
        has_no_account = find_inviting_area(contractor) is not None
        may_propose = "officer" in by.roles and not elsewhere and not has_conflict
        candidates = queries.list_free_representatives(now()) if may_propose and not change else []
        form.account.choices = [
            SelectChoice("", _("请选择")),
            *(SelectChoice(person.login, f"{person.name} · {person.login}") for person in candidates),
        ]
        return render_template(
            "execution/representative.html",
            contractor=contractor,
            form=form,
            change=change,
            names=people_queries.names(
                [contractor.person_id, *([change.new_id, change.proposed_by] if change else [])]
            ),
            may_propose=may_propose,
            recusal_notice=translate_refusal(representative_actions.NOT_APART, {}) if has_conflict else (),
            elsewhere=elsewhere,
            activation=read_secret(request.path, now()),
            has_no_account=has_no_account,
            code_obstacle=_explain_code_obstacle(contractor) if has_no_account else [],
            may_confirm=change
            and not has_conflict
            and may(by, "project.confirm_speaker", change.place_id, change.path)
            and not second_person.find_obstacle(by, [change.proposed_by], now(), refusals.OWN_WORK),
            may_decline=change
            and (not tied or by.id == change.proposed_by)
            and may(by, "project.decline_speaker", change.place_id, change.path),
            extra=format_refusal_lines(refused),
        )

    return handle_form(
        form,
        lambda at: representative_actions.propose(
            by, contractor, form.account.data or "", form.reason.data or "", at
        ),
        render_page,
        url_for("projects.speaker", credit_code=credit_code),
    )


def _explain_code_obstacle(contractor: Contractor) -> list[str]:
    """Return why the user may not issue a provider's activation code; empty if they may."""
    try:
        require_code_issuer(get_actor(), contractor, now())
    except Refused as refused:
        return format_refusal_lines(refused)
    return []


@bp.post("/contractors/<credit_code>/speaker/confirm")
@allow("project.confirm_speaker")
def confirm_speaker(credit_code: str) -> ResponseReturnValue:
    with publish() as at:
        representative_actions.confirm(
            get_actor(), award_queries.contractor(credit_code), request.form.get("change", 0, int), at
        )
    return redirect(url_for("projects.speaker", credit_code=credit_code), 303)


@bp.post("/contractors/<credit_code>/speaker/decline")
@allow("project.decline_speaker")
@ask_first(DECLINE_IS_FINAL)
def decline_speaker(credit_code: str) -> ResponseReturnValue:
    with begin_write() as at:
        representative_actions.decline(
            get_actor(), award_queries.contractor(credit_code), request.form.get("change", 0, int), at
        )
    return redirect(url_for("projects.speaker", credit_code=credit_code), 303)
