"""A project's dossier: its checklist, its PDF and its archive."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from tempfile import TemporaryFile

from flask import Response, render_template, send_file
from flask.typing import ResponseReturnValue

from micro_projects.community.files.models import File
from micro_projects.community.files.rules import READERS
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import Refused
from micro_projects.reports.blueprint import bp
from micro_projects.reports.dossier import queries, rules
from micro_projects.reports.dossier.archive import write_archive
from micro_projects.reports.dossier.gaps import list_gaps
from micro_projects.reports.dossier.payment_queries import list_payments
from micro_projects.reports.dossier.printing import render_dossier
from micro_projects.supervision.audits.flags.unmask_actions import unmask_file
from micro_projects.supervision.audits.forms import Unmask
from micro_projects.web.access import allow, may, permit
from micro_projects.web.concurrency_limit import acquire_slot
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.pdf.documents import pdf
from micro_projects.web.transactions import begin_write


@bp.get("/projects/<code>/dossier")
@allow("reports.read")
def show_dossier(code: str) -> str:
    """Show what a project's dossier holds and lacks, with its downloads."""
    return _render_checklist(project_queries.project(code))


def _render_checklist(project: Project, form: Unmask | None = None, refused: Refused | None = None) -> str:
    actor = get_actor_or_none()
    area = (project.place_id, project.path)
    sections = queries.load_sections(project)
    return render_template(
        "reports/dossier.html",
        project=project,
        sections=sections,
        gaps=list_gaps(project, sections, list_payments(project)),
        statuses=rules.STATUSES,
        may_download=may(actor, "reports.download_attachments", *area),
        form=(form or Unmask()) if may(actor, "audit.unmask", *area) else None,
        extra=format_refusal_lines(refused),
    )


@bp.get("/projects/<code>/dossier.pdf")
@allow("reports.read")
def export_dossier(code: str) -> Response:
    """Send the public dossier."""
    project = project_queries.project(code)
    with acquire_slot():
        return pdf(render_dossier(project, now()), f"{code}-dossier")


@bp.get("/projects/<code>/dossier.zip")
@allow("reports.download_attachments")
def export_archive(code: str) -> Response:
    """Send the dossier with the attachments that the user may open without giving a reason."""
    project = project_queries.project(code)
    actor = get_actor()
    permit(actor, "reports.download_attachments", project.place_id, project.path)
    attachments = queries.list_attachments(project)
    return _send_archive(
        project, [file for file in attachments if file.public or actor.holds(READERS, file.path)]
    )


@bp.post("/projects/<code>/dossier")
@allow("audit.unmask")
def export_protected_archive(code: str) -> ResponseReturnValue:
    """Send an auditor the dossier with its protected attachments, recording the access to each."""
    project = project_queries.project(code)
    form = Unmask()
    permit(get_actor(), "audit.unmask", project.place_id, project.path)

    def unmask_attachments(at: datetime) -> list[File]:
        """Record the access and return all attachments."""
        return [
            file if file.public else unmask_file(get_actor(), file.token, form.reason.data, at)
            for file in queries.list_attachments(project)
        ]

    with acquire_slot():  # first, so that a busy server records no access
        return handle_form(
            form,
            unmask_attachments,
            lambda refused: _render_checklist(project, form, refused),
            lambda attachments: _send_archive(project, attachments),
            within=begin_write,
        )


def _send_archive(project: Project, attachments: Sequence[File]) -> Response:
    """Build the archive on disk, since attachments can be large, and send it."""
    with acquire_slot():
        output = TemporaryFile()  # noqa: SIM115 - the response closes it
        write_archive(output, project, attachments, now())
    output.seek(0)
    response = send_file(output, as_attachment=True, download_name=f"{project.code}-dossier.zip")
    response.headers["Cache-Control"] = "private, no-store"
    return response
