"""Type the columns of an office's table that no record fills, and see who typed them."""

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from flask import flash, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.people import queries as people_queries
from micro_projects.kernel.refusal import Refused
from micro_projects.reports.blueprint import bp
from micro_projects.reports.office_tables.forms import build_typing_form, name_typed_field
from micro_projects.reports.office_tables.meanings import TYPED
from micro_projects.reports.office_tables.views import (
    TABLES,
    describe_month,
    load_filing,
    load_permitted_scope,
)
from micro_projects.web import paging
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import guard_edit, record_values
lazy from micro_projects.reports.office_tables import actions, queries, texts
lazy from micro_projects.reports.office_tables.queries import Filing

_FIELDS_ON_PAGE = 120


@bp.get(f"{TABLES}/<int:table_id>")
@allow("reports.download_table")
def show_typed(place: str, year: int, table_id: int) -> ResponseReturnValue:
    return _Page(load_filing(load_permitted_scope(place, year, "reports.download_table"), table_id)).render(
        None
    )


@bp.post(f"{TABLES}/<int:table_id>")
@allow("reports.type_in_table")
def type_in_table(place: str, year: int, table_id: int) -> ResponseReturnValue:
    filing = load_filing(load_permitted_scope(place, year, "reports.type_in_table"), table_id)
    page = _Page(filing)

    @guard_edit(page.form, page.read_held)
    def save(now: datetime) -> None:
        typed = {cell: page.form[name_typed_field(cell)].data or "" for cell in page.cells}
        actions.save_typed(get_actor(), filing.scope, table_id, filing.period.first_day, typed, now)

    def go_on(_saved: None) -> str:
        flash(_("已保存，下载的表格将带上这些内容。"), "tables")
        return page.next_url or url_for(
            "reports.list_tables", place=place, year=year, month=filing.period.month
        )

    return handle_form(page.form, save, page.render, go_on)


class _Page:
    """The request's page of a table's rows, after the one that stands for all of them."""

    def __init__(self, filing: Filing) -> None:
        self._filing, columns = filing, filing.setup.typed_columns
        records = {(row.place_id, row.key): row for row in filing.load_records() if row.day >= filing.since}
        gaps = {
            key: cells
            for key, row in records.items()
            if (
                cells := {
                    (*key, column.heading): column for column in columns if not row.values.get(column.meaning)
                }
            )
        }
        start, size = paging.after_id(), max(_FIELDS_ON_PAGE // max(len(columns), 1), 1)
        is_posted = request.method == "POST"
        shown = list(gaps) if is_posted else list(gaps)[start : start + size]
        everyone = (filing.scope.place.id, "")
        self.cells = {(*everyone, column.heading): column for column in columns if column.meaning in TYPED}
        self.cells |= {cell: column for key in shown for cell, column in gaps[key].items()}
        if is_posted:  # rows and gaps may have come since the page was opened
            self.cells = {
                cell: column for cell, column in self.cells.items() if name_typed_field(cell) in request.form
            }
        self._rows = {
            cell[:2]: records[cell[:2]].label if cell[1] else _("各行相同的内容") for cell in self.cells
        }
        self.form = build_typing_form(self._rows, self.cells, record_values(self.read_held()))
        self.next_url = self._link(start + size) if start + size < len(gaps) else ""
        self._previous_url = self._link(max(start - size, 0)) if start else ""

    def read_held(self) -> Mapping[str, str]:
        held = self._load()
        return {name_typed_field(cell): held[cell].text if cell in held else "" for cell in self.cells}

    def render(self, refused: Refused | None) -> str:
        filing, held = self._filing, self._load()
        values, place = filing.describe(filing.period.last_day), filing.scope.place
        return render_template(
            "reports/office_tables/typing.html",
            **describe_month(filing.scope, filing.period),
            table=filing.table,
            form=self.form,
            extra=format_refusal_lines(refused),
            rows=self._rows,
            headings={
                column.heading: texts.fill(column.heading, values) for column in filing.setup.typed_columns
            },
            held=held,
            typists=people_queries.names([entry.by_id for entry in held.values()]),
            may_type=may(get_actor(), "reports.type_in_table", place.id, place.path),
            name_typed_field=name_typed_field,
            next_url=self.next_url,
            previous_url=self._previous_url,
        )

    def _load(self) -> dict[queries.CellKey, queries.Typed]:
        return queries.load_typed(self._filing.table.id, self._filing.scope, self._filing.period.first_day)

    def _link(self, offset: int) -> str:
        args: dict[str, Any] = {**(request.view_args or {}), "month": self._filing.period.month}
        return url_for("reports.show_typed", after=offset or None, **args)
