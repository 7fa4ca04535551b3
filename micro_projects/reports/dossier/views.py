"""A project's dossier: its page, its PDF and its archive, and all the dossiers of a year."""

from __future__ import annotations

import hashlib
from collections.abc import Generator, Sequence
from datetime import datetime
from io import BufferedReader
from tempfile import TemporaryFile
from zipfile import ZIP_STORED

from flask import Response, copy_current_request_context, render_template, request, send_file
from flask.typing import ResponseReturnValue
from werkzeug.wsgi import wrap_file

from micro_projects.community.files.models import File
from micro_projects.community.files.rules import READERS
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.kernel import memory_budget
from micro_projects.kernel.refusal import Refused, require
from micro_projects.reports.blueprint import bp
from micro_projects.reports.compliance.queries import ComplianceRow, load_report
from micro_projects.reports.rules import NO_REPORT, group_rows
from micro_projects.reports.scope import load_scope
from micro_projects.supervision.audits.flags.unmask_actions import unmask_file
from micro_projects.supervision.audits.forms import Unmask
from micro_projects.web.access import NOT_ALLOWED, allow, may, permit
from micro_projects.web.concurrency_limit import SlotHoldingStream
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.i18n.messages import translate_message
from micro_projects.web.transactions import begin_write
from micro_projects.web.zip_stream import StreamingZip
lazy from micro_projects.reports.dossier import queries, rules
lazy from micro_projects.reports.dossier.archive import write_archive
lazy from micro_projects.reports.dossier.binding import open_pdf, require_space
lazy from micro_projects.reports.dossier.cache import make_work_directory
lazy from micro_projects.reports.dossier.contents import list_items, load_folder
lazy from micro_projects.reports.dossier.gaps import list_gaps
lazy from micro_projects.reports.dossier.records import load_records

_PRIVATE = "private, no-store"
_CHUNK_BYTES = 1024**2


@bp.get("/projects/<code>/dossier")
@allow("reports.read")
def show_dossier(code: str) -> str:
    return _render_page(project_queries.project(code))


def _render_page(project: Project, form: Unmask | None = None, refused: Refused | None = None) -> str:
    actor = get_actor_or_none()
    area = (project.place_id, project.path)
    records = load_records(project)
    sees_scans = _may_see_scans(project.path)
    return render_template(
        "reports/dossier.html",
        project=project,
        gaps=[
            (translate_message(gap.name), gap, may(actor, gap.permission, *area))
            for gap in list_gaps(records)
        ],
        items=group_rows(list_items(records, with_scans=sees_scans), lambda item: item.chapter),
        chapters=rules.CHAPTERS,
        sees_scans=sees_scans,
        may_add=may(actor, "project.enter_papers", *area),
        may_download=may(actor, "reports.download_attachments", *area),
        form=(form or Unmask()) if may(actor, "audit.unmask", *area) else None,
        extra=format_refusal_lines(refused),
    )


@bp.get("/projects/<code>/dossier.pdf")
@allow("reports.read")
def export_dossier(code: str) -> Response:
    """Send the public dossier or, with ``?scans=1``, the staff's. A forwarded plain link thus shows no scan."""
    project = project_queries.project(code)
    with_scans = bool(request.args.get("scans"))
    require(not with_scans or _may_see_scans(project.path), NOT_ALLOWED)
    pdf = _open_pdf(project, with_scans)
    response = Response(wrap_file(request.environ, pdf), mimetype="application/pdf", direct_passthrough=True)
    save_as(response, f"{code}-dossier{'-internal' if with_scans else ''}.pdf", inline=True)
    response.set_etag(hashlib.file_digest(pdf, "sha256").hexdigest())
    response.content_length = pdf.tell()
    pdf.seek(0)
    response.headers["Cache-Control"] = _PRIVATE if with_scans else "no-cache"  # it may be redacted later
    response.make_conditional(request)
    return response


@bp.get("/projects/<code>/dossier.zip")
@allow("reports.download_attachments")
def export_archive(code: str) -> Response:
    """Send the dossier with the attachments that the user may open without giving a reason."""
    project = project_queries.project(code)
    actor = get_actor()
    permit(actor, "reports.download_attachments", project.place_id, project.path)
    files = [file for file in queries.list_attachments(project) if file.public or _may_see_scans(file.path)]
    return _send_archive(project, files, _may_see_scans(project.path))


@bp.post("/projects/<code>/dossier")
@allow("audit.unmask")
def export_protected_archive(code: str) -> ResponseReturnValue:
    """Send an auditor the dossier with its protected attachments, recording the access to each."""
    project = project_queries.project(code)
    form = Unmask()
    permit(get_actor(), "audit.unmask", project.place_id, project.path)

    def unmask_attachments(at: datetime) -> list[File]:
        return [
            file if file.public else unmask_file(get_actor(), file.token, form.reason.data, at)
            for file in queries.list_attachments(project)
        ]

    memory_budget.admit(is_slow=True)  # first, so that a busy or full server records no access
    require_space()
    return handle_form(
        form,
        unmask_attachments,
        lambda refused: _render_page(project, form, refused),
        # Without a protected file, nothing has checked that an audit is open.
        lambda files: _send_archive(project, files, not all(file.public for file in files)),
        within=begin_write,
    )


@bp.get("/reports/<place>/<int:year>/dossiers.zip")
@allow("reports.download_attachments")
def export_dossiers(place: str, year: int) -> Response:
    """Stream a community's dossiers of one year, each as soon as it is built. Auditors get the public versions."""
    scope = load_scope(place, year)
    require(scope.place.level == "community", NO_REPORT)
    permit(get_actor(), "reports.download_attachments", scope.place.id, scope.place.path)
    with_scans = _may_see_scans(scope.place.path)
    require_space()  # once the download has begun, it can only break off
    rows = sorted(
        (row for row in load_report(scope, now()).rows if row.has_dossier), key=lambda row: row.code
    )

    @copy_current_request_context  # once for each, so that a slow download holds no transaction open
    def build(row: ComplianceRow) -> BufferedReader:
        project = project_queries.project(row.code)
        folder = load_folder(project, load_scope(place, year), row, now(), with_scans=with_scans)
        return open_pdf(folder, now())

    def stream() -> Generator[bytes]:
        archive = StreamingZip()
        for row in rows:
            with build(row) as pdf, archive.begin(f"{row.code}.pdf", ZIP_STORED) as member:
                while chunk := pdf.read(_CHUNK_BYTES):
                    member.write(chunk)
                    yield archive.emptied()
        yield archive.ended()

    body = SlotHoldingStream(stream())
    response = Response(body, mimetype="application/zip", headers={"Cache-Control": _PRIVATE})
    response.implicit_sequence_conversion = False
    save_as(response, f"{place}-{year}-dossiers.zip")
    body.sit_for(response)
    return response


def _may_see_scans(path: str) -> bool:
    actor = get_actor_or_none()
    return actor is not None and actor.holds(READERS, path)


def _open_pdf(project: Project, with_scans: bool) -> BufferedReader:
    memory_budget.admit()
    assert project.cycle_id is not None
    scope = load_scope(place_queries.by_id(project.place_id).code, cycle_queries.by_id(project.cycle_id).year)
    at = now()
    row = next(row for row in load_report(scope, at).rows if row.code == project.code)
    return open_pdf(load_folder(project, scope, row, at, with_scans=with_scans), at)


def _send_archive(project: Project, attachments: Sequence[File], with_scans: bool) -> Response:
    """Build the archive on disk, since attachments can be large, and send it."""
    with _open_pdf(project, with_scans) as pdf:
        output = TemporaryFile(dir=make_work_directory())  # noqa: SIM115 - the response closes it
        write_archive(output, project, attachments, pdf)
    output.seek(0)
    response = send_file(output, as_attachment=True, download_name=f"{project.code}-dossier.zip")
    response.headers["Cache-Control"] = _PRIVATE
    return response
