"""Views for reading, exporting and importing lists and for rating services."""

from __future__ import annotations

from collections.abc import Sequence

from flask import Response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects import tables
from micro_projects.community.people import pending_files
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.disclosure.notices import preview_page
from micro_projects.kernel.refusal import Refused, require
from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.duty_lists import queries, rules
from micro_projects.neighbourhood.duty_lists.forms import ListFile, Rating
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.import_choices import read_column_choices
from micro_projects.web.import_feedback import ImportPreview, build_preview, format_faults
from micro_projects.web.import_memory import remember_choices
from micro_projects.web.import_questions import ColumnQuestions, build_column_questions
from micro_projects.web.preview import SEEN, PreviewRequired, publish
lazy from micro_projects.neighbourhood.duty_lists import actions, table
lazy from micro_projects.neighbourhood.duty_lists.table import TABLES, Entry

MOST_FAULTS = 100
KIND = "<any(duties, services):kind>"


@bp.get(f"/c/<place>/{KIND}")
@allow("list.read")
def list_page(place: str, kind: str) -> str:
    area = place_queries.place(place)
    current = queries.in_force(area.path, kind)
    rows = queries.lines(current.edition.id) if current else []
    return render_template(
        "neighbourhood/duty_lists/list.html",
        place=area,
        kind=kind,
        current=current,
        lines=rows,
        ratings=queries.ratings([row.code for row in rows]) if kind == "services" else {},
        rules=rules,
        may_import=may(get_actor_or_none(), actions.ACTS[kind], area.id, area.path),
    )


@bp.get(f"/c/<place>/{KIND}.csv")
@allow("list.read")
def list_file(place: str, kind: str) -> Response:
    """Download the list in force as CSV; with no list, only the headings, as a template."""
    current = queries.in_force(place_queries.place(place).path, kind)
    rows = queries.lines(current.edition.id) if current else []
    response = Response("\ufeff" + table.to_csv(kind, rows), mimetype="text/csv")
    save_as(response, f"{kind}.csv")
    return response


@bp.get("/lists/<code>")
@allow("list.read")
def line_page(code: str) -> ResponseReturnValue:
    return _render_line_page(code, Rating(formdata=None))


@bp.post("/lists/<code>/rate")
@allow("list.rate")
def rate(code: str) -> ResponseReturnValue:
    form = Rating()
    return handle_form(
        form,
        lambda at: actions.rate(get_actor(), code, form.word.data, at),
        lambda refused: _render_line_page(code, form, refused),
        url_for("neighbourhood.line_page", code=code),
    )


def _render_line_page(code: str, form: Rating, refused: Refused | None = None) -> str:
    line, edition, place, is_removed = queries.by_code(code)
    actor = get_actor_or_none()
    home = next((roll for roll in actor.rolls if roll.path.startswith(place.path)), None) if actor else None
    if home and actor and not form.is_submitted():
        form.word.data = queries.get_own_rating(code, actor.id) or None
    return render_template(
        "neighbourhood/duty_lists/line.html",
        line=line,
        edition=edition,
        place=place,
        rules=rules,
        ratings=queries.ratings([code]).get(code, {}),
        is_removed=is_removed,
        form=form if home and edition.kind == "services" and not is_removed else None,
        extra=format_refusal_lines(refused),
    )


# Importing a new edition


@bp.get(f"/c/<place>/{KIND}/bring")
@allow("list.bring")
def bring(place: str, kind: str) -> ResponseReturnValue:
    return _render_upload_page(_require_editable_area(place, kind), kind)


@bp.post(f"/c/<place>/{KIND}/bring")
@allow("list.bring")
def bring_post(place: str, kind: str) -> ResponseReturnValue:
    area = _require_editable_area(place, kind)
    form = ListFile()
    choices = read_column_choices(TABLES[kind])
    sheet = TABLES[kind]
    if "token" not in request.form and not form.validate():
        return _render_upload_page(area, kind, form), 422
    try:
        data, token = pending_files.read_upload(form.file, f"{kind}-{area.id}")
    except Refused as refused:  # the pending upload has expired
        form.file.errors = format_refusal_lines(refused)
        return _render_upload_page(area, kind, form), refused.refusal.status
    try:
        parsed = tables.read(tables.read_workbook(data), sheet, choices)
    except Refused as refused:
        form.file.errors = format_refusal_lines(refused)
        questions = build_column_questions(sheet, refused, choices)
        return _render_upload_page(area, kind, form, questions=questions, token=token), refused.refusal.status
    preview = build_preview(parsed, sheet, choices)
    if parsed.faults:
        faults = format_faults(parsed.faults, parsed.sheet)
        return _render_upload_page(area, kind, faults=faults, questions=preview.asked, token=token), 422
    return _preview_or_publish(area, kind, [Entry(**row.cells) for row in parsed.rows], form, preview, token)


def _preview_or_publish(
    area: Place, kind: str, entries: Sequence[Entry], form: ListFile, preview: ImportPreview, token: str
) -> ResponseReturnValue:
    """Publish the list only once the user has confirmed its preview."""
    try:
        with publish() as at:
            actions.publish(get_actor(), area, kind, entries, at)
    except PreviewRequired as unconfirmed:
        return render_template(
            "neighbourhood/duty_lists/check.html",
            place=area,
            kind=kind,
            rules=rules,
            file_preview=preview,
            log_entries=preview_page.build_previews(unconfirmed.would),
            changed=unconfirmed.changed,
            fields=[("token", token), (SEEN, unconfirmed.digest)],
            token=token,
            action_url=request.path,
        )
    except Refused as refused:
        form.file.errors = format_refusal_lines(refused)
        return _render_upload_page(area, kind, form), refused.refusal.status
    pending_files.drop(token)
    remember_choices(TABLES[kind], read_column_choices(TABLES[kind]))
    return redirect(url_for("neighbourhood.list_page", place=area.code, kind=kind), 303)


def _require_editable_area(code: str, kind: str) -> Place:
    area = place_queries.place(code)
    require(may(get_actor(), actions.ACTS[kind], area.id, area.path), NOT_ALLOWED)
    return area


def _render_upload_page(
    place: Place,
    kind: str,
    form: ListFile | None = None,
    faults: Sequence[str] = (),
    questions: ColumnQuestions | None = None,
    token: str = "",
) -> str:
    return render_template(
        "neighbourhood/duty_lists/upload.html",
        place=place,
        kind=kind,
        rules=rules,
        form=form or ListFile(None),
        faults=faults[:MOST_FAULTS],
        count=len(faults),
        column_questions=questions,
        token=token,
        title=_("发布新版：%(list)s", list=_(rules.KINDS[kind])),
        action_url=url_for("neighbourhood.bring", place=place.code, kind=kind),
    )
