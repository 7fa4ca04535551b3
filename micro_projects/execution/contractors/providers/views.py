"""Views to invite a provider and hand it its activation code."""

from __future__ import annotations

from datetime import datetime

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people.activation.rules import LIFE
from micro_projects.execution.blueprint import bp
from micro_projects.execution.contractors.providers import actions, forms, queries
from micro_projects.execution.project import award_queries
from micro_projects.kernel.base32 import grouped
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.secret_flash import store_secret
from micro_projects.web.transactions import begin_write


@bp.route("/contractors/invite", methods=["GET", "POST"])
@allow("project.invite_provider")
def invite_provider() -> ResponseReturnValue:
    form = forms.InviteProvider()
    by = get_actor()

    def register_provider(at: datetime) -> str:
        contact = form.contact.data or form.owner.data
        contractor = actions.invite_provider(
            by,
            form.said(),
            contact,
            at,
            social=form.social.data,
            individual=form.individual.data,
        )
        return url_for("projects.speaker", credit_code=contractor.credit_code)

    return handle_form(
        form,
        register_provider,
        lambda refused: render_template(
            "execution/providers/invite.html", form=form, extra=format_refusal_lines(refused)
        ),
        str,
    )


def _build_result_url(credit_code: str, activation_code: str) -> str:
    """Return the URL of the representative's page, which shows the activation code for a few minutes."""
    path = url_for("projects.speaker", credit_code=credit_code)
    secret = {"code": grouped(activation_code, 4), "days": LIFE.days}
    return store_secret(path, secret, now())


@bp.post("/contractors/<credit_code>/activation-code")
@allow("project.issue_provider_code")
def issue_activation_code(credit_code: str) -> ResponseReturnValue:
    with begin_write() as at:
        code = actions.issue_activation_code(get_actor(), award_queries.contractor(credit_code), at)
    return redirect(_build_result_url(credit_code, code), 303)


bp.add_app_template_global(queries.has_paper)
