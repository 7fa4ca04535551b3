"""Indicator pages and CSV exports, for one community or all."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from flask import Response, render_template
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.people.roll.rules import AGE_BANDS
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import N_, require_found
from micro_projects.neighbourhood.blueprint import bp
from micro_projects.tables.writing import Cell, as_csv
from micro_projects.web.access import allow
from micro_projects.web.downloads import save_as
from micro_projects.web.i18n.locale import translate_for_export
lazy from micro_projects.neighbourhood.indicators import queries
lazy from micro_projects.neighbourhood.indicators.queries import TurnoutRow, YearFigures
lazy from micro_projects.neighbourhood.indicators.rules import INDICATORS, NO_YEAR, combine_figures

COMPARED = (
    "turnout",
    "approved",
    "days_to_use",
    "notices_in_time",
    "milestones_in_time",
    "matters_solved",
    "solved",
)
"""Indicators used to compare communities; none depends on community size."""
HEADINGS = ("place", "place_name", "year", "indicator", "indicator_name", "value", "of")
PARTS = {"grid": N_("按网格"), "age": N_("按年龄段（以列入名册时为准）")}


@bp.get("/c/<place>/<int:year>/indicators")
@allow("indicators.read")
def indicators(place: str, year: int) -> str:
    community = place_queries.community(place)
    year_rows = queries.of_year(year, place)
    figures_by_year = {row.year: row.figures for row in year_rows if row.code == place}
    require_found(figures_by_year.get(year), NO_YEAR)
    columns = [(str(year), figures_by_year[year])]
    if year - 1 in figures_by_year:
        columns.append((str(year - 1), figures_by_year[year - 1]))
    district = [row.figures for row in year_rows if row.year == year]
    if len(district) > 1:
        columns.append((_("全区%(year)d年", year=year), combine_figures(district)))
    rows = [
        (indicator, [(head, figures.value(indicator)) for head, figures in columns])
        for indicator in INDICATORS
    ]
    rows = [(indicator, values) for indicator, values in rows if any(value for _head, value in values)]
    return render_template(
        "neighbourhood/indicators/place.html",
        place=community,
        year=year,
        headings=[head for head, _figures in columns],
        rows=rows,
        turnout_groups=_group_turnout_cells(queries.cells(place, year)),
    )


@bp.get("/indicators/<int:year>")
@allow("indicators.read")
def compared(year: int) -> str:
    rows = require_found(queries.of_year(year) or None, NO_YEAR)
    columns = [indicator for indicator in INDICATORS if indicator.code in COMPARED]
    return render_template(
        "neighbourhood/indicators/compared.html",
        year=year,
        years=queries.years(),
        indicators=columns,
        rows=[(row, [row.figures.value(indicator) for indicator in columns]) for row in rows],
        district_totals=[
            combine_figures(row.figures for row in rows).value(indicator) for indicator in columns
        ],
    )


@bp.get("/c/<place>/indicators.csv")
@allow("indicators.read")
def indicators_file(place: str) -> ResponseReturnValue:
    community: Place = place_queries.community(place)
    return _build_csv_response(queries.of_years(queries.of_place(community.id)), f"{place}-indicators.csv")


@bp.get("/indicators.csv")
@allow("indicators.read")
def compared_file() -> ResponseReturnValue:
    return _build_csv_response(queries.of_years(), "indicators.csv")


def _build_csv_response(rows: Iterable[YearFigures], name: str) -> Response:
    response = Response(as_csv(HEADINGS, _iter_csv_rows(rows), "utf-8-sig"), mimetype="text/csv")
    save_as(response, name)
    return response


def _iter_csv_rows(rows: Iterable[YearFigures]) -> Iterator[tuple[Cell, ...]]:
    for row in rows:
        for indicator in INDICATORS:
            value = row.figures.value(indicator)
            if value is not None:
                number = value.money if indicator.kind == "money" else str(value.number)
                denominator = "" if value.of is None else str(value.of)
                yield (
                    row.code,
                    row.name,
                    str(row.year),
                    indicator.code,
                    translate_for_export(indicator.name),
                    number,
                    denominator,
                )


def _group_turnout_cells(cells: Sequence[TurnoutRow]) -> list[tuple[str, list[tuple[str, TurnoutRow]]]]:
    return [
        (_(name), [(_get_cell_label(cell), cell) for cell in cells if cell.part == part])
        for part, name in PARTS.items()
        if any(cell.part == part for cell in cells)
    ]


def _get_cell_label(cell: TurnoutRow) -> str:
    if not cell.key:
        return str(_("未登记"))
    if cell.part == "grid":
        return cell.grid or cell.key
    least, most = AGE_BANDS[cell.key]
    return str(
        _("%(least)d岁以上", least=least)
        if most >= 200
        else _("%(least)d–%(most)d岁", least=least, most=most)
    )
