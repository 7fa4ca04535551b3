"""List an area's tables, and download one for a month."""

from flask import Response, render_template, request
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.refusal import Refused
from micro_projects.reports.blueprint import bp
from micro_projects.reports.export_views import send_export
from micro_projects.reports.office_tables.forms import UploadForm
from micro_projects.reports.scope import Scope, load_scope, load_years
from micro_projects.reports.views import find_own_area, redirect_to_latest
from micro_projects.web.access import allow, may, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.formatting import ZONE
lazy from micro_projects.reports.office_tables import queries
lazy from micro_projects.reports.office_tables.period import Period, list_months
lazy from micro_projects.reports.office_tables.queries import Filing

TABLES = "/reports/<place>/<int:year>/tables"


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
    filing = load_filing(load_permitted_scope(place, year, "reports.download_table"), table_id)
    month = filing.period.month
    budget_year = "" if month.startswith(str(year)) else year
    name = f"{filing.table.name}-{filing.scope.place.name}{budget_year}-{month}.xlsx"
    return send_export(name, lambda: filing.write(now().astimezone(ZONE).date()))


def load_permitted_scope(place: str, year: int, act: str) -> Scope:
    scope = load_scope(place, year)
    permit(get_actor(), act, scope.place.id, scope.place.path)
    return scope


def render_tables(scope: Scope, form: UploadForm, refused: Refused | None = None) -> str:
    actor, period = get_actor(), Period.parse(request.args.get("month", ""), scope.year, now())
    areas = scope.areas.values()
    return render_template(
        "reports/office_tables/list.html",
        **describe_month(scope, period),
        years=sorted({scope.year, *load_years(scope.place)}, reverse=True),
        filings=[Filing(table, scope, period) for table in queries.list_tables(scope.place)],
        form=form,
        extra=format_refusal_lines(refused),
        managed={area.id for area in areas if may(actor, "reports.set_up_table", area.id, area.path)},
        visible=[area for area in areas if may(actor, "reports.download_table", area.id, area.path)],
    )


def describe_month(scope: Scope, period: Period) -> dict[str, object]:
    return {
        "scope": scope,
        "period": period,
        "months": list_months(scope.year, now().astimezone(ZONE).date()),
    }


def load_filing(scope: Scope, table_id: int) -> Filing:
    period = Period.parse(request.args.get("month", ""), scope.year, now())
    return Filing(queries.get_table(scope.place, table_id), scope, period)
