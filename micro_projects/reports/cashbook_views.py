"""A community's cash book as a spreadsheet."""

from flask import Response, request
from flask_babel import gettext as _

from micro_projects.reports.blueprint import bp
from micro_projects.reports.export_views import send_export
from micro_projects.web.access import allow
from micro_projects.web.context import now
from micro_projects.web.formatting import day, get_place_name
lazy from micro_projects.execution.money.funds.cashbook.display import CashbookSheet
lazy from micro_projects.reports.spreadsheet import Row, Sheet, write_workbook

_WIDTHS = (12, 20, 28, 28, 15, 15, 15, 12)


@bp.get("/reports/<place>/<int:year>/cashbook.xlsx")
@allow("reports.read")
def export_cashbook(place: str, year: int) -> Response:
    sheet = CashbookSheet.load(place, year, request.args.get("month", ""), now())
    *rows, totals = sheet.list_rows()
    worksheet = Sheet(
        _("资金收支明细"),
        f"{get_place_name(sheet.place)} {sheet.title}",
        _("截至%(day)s。金额单位：元。%(note)s", day=day(now(), weekday=False), note=sheet.note),
        list(zip(sheet.headings, _WIDTHS, strict=True)),
        [*map(Row, rows), Row(totals, highlighted=True)],
    )
    return send_export(f"{sheet.file_name}.xlsx", lambda: write_workbook([worksheet]))
