"""List an area's tables, download one for a month, and type the columns that no record fills."""

from collections.abc import Mapping
from datetime import datetime
from itertools import product
from typing import Any

from flask import Response, flash, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.refusal import Refused
from micro_projects.reports.blueprint import bp
from micro_projects.reports.export_views import send_export
from micro_projects.reports.office_tables import actions, queries, texts
from micro_projects.reports.office_tables.forms import UploadForm, build_typing_form, name_typed_field
from micro_projects.reports.office_tables.period import Period, list_months
from micro_projects.reports.office_tables.queries import Filing
from micro_projects.reports.scope import Scope, load_scope, load_years
from micro_projects.reports.views import find_own_area, redirect_to_latest
from micro_projects.web import paging
from micro_projects.web.access import allow, may, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.optimistic_lock import guard_edit, record_values

TABLES = "/reports/<place>/<int:year>/tables"
_FIELDS_ON_PAGE = 120


@bp.get("/reports/tables")
@allow("reports.download_table")
def open_tables() -> ResponseReturnValue:
    return redirect_to_latest("reports.list_tables", find_own_area(), needs_projects=True)


@bp.get("/reports/<place>/tables")
@allow("reports.download_table")
def open_area_tables(place: str) -> ResponseReturnValue:
    return redirect_to_latest("reports.list_tables", place_queries.place(place), needs_projects=True)


@bp.get(TABLES)
@allow("reports.download_table")
def list_tables(place: str, year: int) -> str:
    return render_tables(load_permitted_scope(place, year, "reports.download_table"), UploadForm())


@bp.get(f"{TABLES}/<int:table_id>.xlsx")
@allow("reports.download_table")
def download_table(place: str, year: int, table_id: int) -> Response:
    filing = _load_filing(load_permitted_scope(place, year, "reports.download_table"), table_id)
    name = f"{filing.table.name}-{filing.scope.place.name}-{filing.period.month}.xlsx"
    return send_export(name, lambda: filing.write(now().astimezone(ZONE).date()))


@bp.route(f"{TABLES}/<int:table_id>", methods=["GET", "POST"])
@allow("reports.type_in_table")
def type_in_table(place: str, year: int, table_id: int) -> ResponseReturnValue:
    filing = _load_filing(load_permitted_scope(place, year, "reports.type_in_table"), table_id)
    scope, columns, month = filing.scope, filing.setup.typed_columns, filing.period.first_day
    start, size = paging.after_id(), max(_FIELDS_ON_PAGE // max(len(columns), 1), 1)
    records = [record for record in filing.load_records(with_values=False) if record.day >= filing.since]
    labels = {(record.place_id, record.key): record.label for record in records}
    shown = list(labels)[start : start + size]
    if request.method == "POST":  # rows may have come since the page was opened
        shown = [
            row for row in labels if columns and name_typed_field((*row, columns[0].heading)) in request.form
        ]
    rows = {(scope.place.id, ""): _("各行相同的内容")} | {row: labels[row] for row in shown}
    cells = [(*row, column.heading) for row, column in product(rows, columns)]

    def read_held() -> Mapping[str, str]:
        held = queries.load_typed(table_id, scope, month)
        return {name_typed_field(cell): held.get(cell, "") for cell in cells}

    form = build_typing_form(rows, columns, record_values(read_held()))  # type: ignore[arg-type]

    def link(offset: int) -> str:
        args: dict[str, Any] = {"month": filing.period.month, "after": offset or None}
        return url_for("reports.type_in_table", place=place, year=year, table_id=table_id, **args)

    def render(refused: Refused | None) -> str:
        values = filing.describe(filing.period.last_day)
        return render_template(
            "reports/office_tables/typing.html",
            **_describe_month(scope, filing.period),
            table=filing.table,
            form=form,
            extra=format_refusal_lines(refused),
            rows=rows,
            headings={column.heading: texts.fill(column.heading, values) for column in columns},
            name_typed_field=name_typed_field,
            next_url=link(start + size) if start + size < len(labels) else "",
            previous_url=link(max(start - size, 0)) if start else "",
        )

    @guard_edit(form, read_held)
    def save(at: datetime) -> None:
        typed = {cell: form[name_typed_field(cell)].data or "" for cell in cells}
        actions.save_typed(get_actor(), scope, table_id, month, typed, at)

    def go_on(_saved: None) -> str:
        flash(_("已保存，下载的表格将带上这些内容。"), "tables")
        if start + size < len(labels):
            return link(start + size)
        return url_for("reports.list_tables", place=place, year=year, month=filing.period.month)

    return handle_form(form, save, render, go_on)


def load_permitted_scope(place: str, year: int, act: str) -> Scope:
    scope = load_scope(place, year)
    permit(get_actor(), act, scope.place.id, scope.place.path)
    return scope


def render_tables(scope: Scope, form: UploadForm, refused: Refused | None = None) -> str:
    actor, period = get_actor(), Period.parse(request.args.get("month", ""), scope.year, now())
    areas = scope.areas.values()
    return render_template(
        "reports/office_tables/list.html",
        **_describe_month(scope, period),
        years=sorted({scope.year, *load_years(scope.place)}, reverse=True),
        filings=[Filing(table, scope, period) for table in queries.list_tables(scope.place)],
        form=form,
        extra=format_refusal_lines(refused),
        managed={area.id for area in areas if may(actor, "reports.set_up_table", area.id, area.path)},
        visible=[area for area in areas if may(actor, "reports.download_table", area.id, area.path)],
    )


def _describe_month(scope: Scope, period: Period) -> dict[str, object]:
    return {
        "scope": scope,
        "period": period,
        "months": list_months(scope.year, now().astimezone(ZONE).date()),
    }


def _load_filing(scope: Scope, table_id: int) -> Filing:
    period = Period.parse(request.args.get("month", ""), scope.year, now())
    return Filing(queries.get_table(scope.place, table_id), scope, period)
