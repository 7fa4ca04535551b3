"""Upload an office's table, confirm what was found in it, and change or delete it."""

import re
from datetime import datetime

from flask import flash, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.people import pending_files
from micro_projects.kernel import memory_budget
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.reports.blueprint import bp
from micro_projects.reports.office_tables import refusals
from micro_projects.reports.office_tables.forms import RowsForm, UploadForm, build_setup_form
from micro_projects.reports.office_tables.layout import SUMMARIES
from micro_projects.reports.office_tables.meanings import LISTINGS, VOCABULARIES
from micro_projects.reports.office_tables.models import OfficeTable
from micro_projects.reports.office_tables.views import TABLES, load_permitted_scope, render_tables
from micro_projects.reports.scope import Scope
from micro_projects.tables.choices import letter
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import ask_first
lazy from micro_projects.reports.office_tables import actions, queries, texts
lazy from micro_projects.reports.office_tables.emptying import empty
lazy from micro_projects.reports.office_tables.opening import MEMORY, MOST_BYTES, open_workbook
lazy from micro_projects.reports.office_tables.setup import Setup
lazy from micro_projects.reports.office_tables.survey import Survey, find_list


@bp.post(TABLES)
@allow("reports.set_up_table")
def add_table(place: str, year: int) -> ResponseReturnValue:
    return _set_up(load_permitted_scope(place, year, "reports.set_up_table"), None)


@bp.route(f"{TABLES}/<int:table_id>/setup", methods=["GET", "POST"])
@allow("reports.set_up_table")
def edit_table(place: str, year: int, table_id: int) -> ResponseReturnValue:
    """Change the answers about a stored table, or take a new version of its file."""
    scope = load_permitted_scope(place, year, "reports.set_up_table")
    table = queries.get_table(scope.place, table_id)
    require(table.place_id == scope.place.id, refusals.NO_TABLE)
    record_version(table.at.isoformat())
    return _set_up(scope, table)


@bp.post(f"{TABLES}/<int:table_id>/delete")
@allow("reports.set_up_table")
@ask_first(N_("这张表格将被删除，各社区为它填写的内容也一并删除。"))
def delete_table(place: str, year: int, table_id: int) -> ResponseReturnValue:
    scope = load_permitted_scope(place, year, "reports.set_up_table")
    return handle_form(
        None,
        lambda now: actions.delete_table(get_actor(), scope.place, table_id, now),
        lambda refused: render_tables(scope, UploadForm(formdata=None), refused),
        url_for("reports.list_tables", place=place, year=year),
    )


def _set_up(scope: Scope, table: OfficeTable | None) -> ResponseReturnValue:
    """Show what was found in a new file or the stored one, and save the answers that this page posts."""
    upload, token = UploadForm(), request.form.get("token", "")
    is_answered = "sheet_shown" in request.form
    is_upload = request.method == "POST" and not is_answered
    if is_upload and not upload.validate():
        return render_tables(scope, upload), 422
    purpose = f"office_table:{scope.place.code}"
    try:
        if is_upload:
            body = upload.file.data.read(MOST_BYTES + 1)
        elif token or not table:
            body = pending_files.load_pending_file(token, purpose).encode("latin-1")
        else:
            body = table.body
        survey = _survey(body, scope, table, is_stored=not (is_upload or token))
    except Refused as refused:
        return render_tables(scope, UploadForm(formdata=None), refused), refused.refusal.status
    if is_upload:
        token = pending_files.keep(body.decode("latin-1"), purpose)
    form = build_setup_form(survey, table.name if table else _propose_name(survey), request.form)

    def render(refused: Refused | None) -> str:
        return render_template(
            "reports/office_tables/setup.html",
            scope=scope,
            table=table,
            survey=survey,
            form=form,
            upload=UploadForm(formdata=None),
            token=token,
            extra=format_refusal_lines(refused),
            letter=letter,
            LISTINGS=LISTINGS,
            SUMMARIES=SUMMARIES,
            VOCABULARIES=VOCABULARIES,
            PLACEHOLDERS=texts.PLACEHOLDERS,
        )

    def save(now: datetime, emptied: tuple[bytes, Setup]) -> None:
        if table:
            require_unchanged(queries.get_table(scope.place, table.id).at.isoformat())
        actions.save_table(
            get_actor(), scope.place, table.id if table else None, form.name.data, *emptied, now
        )

    def go_on(_saved: None) -> str:
        pending_files.drop(token)
        flash(_("表格已保存，原有的内容没有保留。请下载一份核对。"), "tables")
        return url_for("reports.list_tables", place=scope.place.code, year=scope.year)

    if not is_answered or "look" in request.form:
        if is_answered:
            form.read_layout(survey.grid)
        return render(None)
    return handle_form(
        form,
        save,
        render,
        go_on,
        ahead=lambda: empty(form.surroundings, form.read_setup(), form.read_texts(), form.read_pictures()),
    )


def _survey(body: bytes, scope: Scope, table: OfficeTable | None, *, is_stored: bool) -> Survey:
    """Read the workbook with the posted sheet, rows and kind of list, as far as they fit it."""
    memory_budget.hold(MEMORY)
    opened, earlier = open_workbook(body), Setup.from_json(table.setup) if table else None
    sheet, grid, layout = find_list(opened, request.form.get("sheet", ""), earlier if is_stored else None)
    listing = ""
    if request.form.get("sheet_shown") == sheet.title:
        layout = RowsForm().read_layout(grid) or layout
        listing = request.form["listing"] if request.form.get("listing") in LISTINGS else ""
    communities = [area.name for area in scope.communities]
    return Survey(opened, sheet, grid, layout, listing, communities, earlier, is_stored)


def _propose_name(survey: Survey) -> str:
    title = texts.propose_title(
        survey.grid.texts[survey.title] if survey.title else survey.sheet.title, survey.communities
    )
    name = re.sub(
        r"[(（][^()（）]*(\{\{|第\s*期).*?[)）]|第?\{\{.*?\}\}(年度?|月份?|季度)?份?|\s", "", title
    )  # zh only
    return name[-40:]
