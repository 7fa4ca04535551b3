"""Shared helpers for project form views: access checks, form handling and uploads."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from functools import partial
from typing import Any

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.files import actions as file_actions
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.execution.on_screen.contracts.models import Variation
from micro_projects.execution.on_screen.payments.models import Reversal
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.project import parties
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.on_screen import require_step_exists
from micro_projects.kernel.refusal import Refused, require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.web.access import NOT_ALLOWED, may
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import Form
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import publish

_CONTRACTOR_ACTIONS = {
    "deliver",
    "request_acceptance",
    "mend_item",
    "reply_account",
    "say_its_side",
}
_SUPERVISOR_ACTIONS = {"inspect", "cosign"}
_DESPITE_LEADS = ("projects.accept",)
"""The pages that approve or pay, and so ask for a reason if they show a high lead."""


def require_project_permission(project: Project, name: str) -> None:
    """Raise `Refused` unless the user has permission `name` in this project.

    Contractor and supervisor pages also require being this project's contractor or supervisor.
    """
    require(may(get_actor(), name, project.place_id, project.path), NOT_ALLOWED)
    require_step_exists(name, project)
    act = name.removeprefix("project.")
    if act in _CONTRACTOR_ACTIONS:
        parties.require_contractor(get_actor(), project)
    elif act in _SUPERVISOR_ACTIONS:
        parties.require_supervisor(get_actor(), project)


def handle_project_form(
    project: Project,
    name: str,
    form: Form,
    do: Callable[[datetime], Any],
    *,
    title: str,
    template: str = "execution/action_form.html",
    step: str = "",
    states: tuple[str, ...] = (),
    back: str = "",
    previewed: bool = True,
    **context: Any,
) -> ResponseReturnValue:
    """Render a project form, or on a valid POST run `do` in a write transaction and redirect (303).

    `name` is the required permission. Raises `Refused` at once unless the project can take transition `step` and is
    in one of `states`, where given. The redirect goes to `back`, by default the project page.
    """
    code = project.code
    require_project_permission(project, name)
    require(not step or MACHINE.can(project.state, step), WRONG_STATE)
    require(not states or project.state in states, WRONG_STATE)
    asks_reason = request.endpoint in _DESPITE_LEADS
    save_reason = proposal_hookspecs.prepare_lead_reason([], [code] if asks_reason else [])

    def run_action(at: datetime) -> Any:
        result = do(at)
        save_reason(at)
        return result

    def render_page(refused: Refused | None) -> str:
        return render_template(
            template,
            project=project,
            form=form,
            title=title,
            code=code,
            asks_reason=asks_reason,
            extra=format_refusal_lines(refused),
            **context,
        )

    return handle_form(
        form,
        run_action,
        render_page,
        back or url_for("projects.project", code=code),
        within=partial(publish, optional=not previewed),
    )


def with_optimistic_lock(
    shown: Reversal | Termination | Variation | None,
    there: Callable[[], Reversal | Termination | Variation | None],
    do: Callable[[datetime], Any],
) -> Callable[[datetime], Any]:
    """Let `do` act only on the record `shown`; if `there` loads none, `do` reports the error itself."""
    record_version(shown.id if shown else 0)

    def run_if_unchanged(at: datetime) -> Any:
        """Run the command, unless the record it applies to was replaced after the page was loaded."""
        if current := there():
            require_unchanged(current.id)
        return do(at)

    return run_if_unchanged


def attach_project_file(
    project: Project, prepared: StoredUpload | None, alt: str, now: datetime, *, public: bool = True
) -> int | None:
    """Attach an upload to the project in the current transaction; return its file id, or None without an upload."""
    if prepared is None:
        return None
    return file_actions.attach_file(
        get_actor(), prepared, project.ref, project.place_id, project.path, alt, now, public=public
    ).id
