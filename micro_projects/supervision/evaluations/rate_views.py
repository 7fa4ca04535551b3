"""Views for the public solved-rate page and its CSV export."""

from __future__ import annotations

import csv
import io
from typing import Any

from flask import Response, render_template, request
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.kernel.payee_codes import get_official_code
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.evaluations.blueprint import bp
from micro_projects.tables.rows import escape_formula
from micro_projects.web.access import allow
from micro_projects.web.downloads import save_as
from micro_projects.web.formatting import ZONE
lazy from micro_projects.supervision.evaluations import rate_queries

BY = {
    "kind": (N_("按类别"), N_("类别")),
    "place": (N_("按社区"), N_("社区")),
    "contractor": (N_("按承接单位"), N_("承接单位")),
    "year": (N_("按年份"), N_("年份")),
}
"""Grouping -> (option label, column heading)."""
COLUMNS = (
    *("project", "title", "kind", "community", "year", "contractor", "credit_code", "number", "closed_on"),
    *("asked", "answers", "said_solved", "marks", "judged_solved", "others_answers", "others_said_solved"),
)


@bp.get("/solved")
@allow("evaluation.read")
def rates() -> str:
    by = request.args.get("by", "")
    by = by if by in BY else "kind"
    rows = rate_queries.rates(by, None)
    if by == "kind":
        rows = [row._replace(name=_(KINDS[row.key])) for row in rows]
    return render_template(
        "supervision/evaluations/rates.html",
        grouping=by,
        groups=BY,
        rows=rows[: rate_queries.MOST],
        is_cut=len(rows) > rate_queries.MOST,
        asked=sum(row.asked for row in rows),
        solved=sum(row.solved for row in rows),
    )


@bp.get("/solved.csv")
@allow("evaluation.read")
def rates_file() -> ResponseReturnValue:
    output = io.StringIO(newline="")
    writer = csv.writer(output)
    writer.writerow(COLUMNS)
    for figure in rate_queries.figures():
        evaluation = figure.evaluation
        project_cells = (
            figure.project,
            figure.title,
            figure.kind,
            figure.place,
            figure.year,
            figure.contractor,
            get_official_code(figure.credit_code),
        )
        result_cells = (
            evaluation.asked,
            evaluation.answers,
            evaluation.yes,
            evaluation.satisfaction,
            evaluation.solved,
            evaluation.own_answers,
            evaluation.own_yes,
        )
        closed = evaluation.closed_at.astimezone(ZONE).date().isoformat() if evaluation.closed_at else ""
        writer.writerow(
            _format_cell(value) for value in (*project_cells, evaluation.number, closed, *result_cells)
        )
    response = Response("\ufeff" + output.getvalue(), mimetype="text/csv")
    save_as(response, "solved.csv")
    return response


def _format_cell(value: Any) -> str:
    """Format a CSV cell: lower-case booleans, empty for None, and text escaped against formula injection."""
    if isinstance(value, bool):
        return "true" if value else "false"
    return "" if value is None else escape_formula(str(value))
