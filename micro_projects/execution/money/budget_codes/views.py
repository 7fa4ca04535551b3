"""Views in which finance staff enter budget codes."""

from __future__ import annotations

from dataclasses import asdict, fields
from datetime import datetime

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.execution.blueprint import bp
from micro_projects.execution.money.budget_codes.forms import Classify
from micro_projects.execution.money.funds.top_ups import queries as top_up_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.form_handling import handle_project_form
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import require
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import Values, guard_edit, record_values
lazy from micro_projects.execution.money.budget_codes import actions, queries
lazy from micro_projects.execution.money.budget_codes.rules import Codes


@bp.route("/c/<place>/<cycle:year>/money/codes", methods=["GET", "POST"])
@bp.route("/c/<place>/<cycle:year>/money/top-ups/<int:number>/codes", methods=["GET", "POST"])
@allow("project.classify")
def classify_grant(place: str, year: Slug, number: int | None = None) -> ResponseReturnValue:
    community = place_queries.place(place)
    cycle = cycle_queries.cycle(place, year)
    require(may(get_actor(), "project.classify", cycle.place_id, cycle.path), NOT_ALLOWED)
    top_up = top_up_queries.by_number(cycle.id, number) if number else None
    current = queries.of_grant(cycle.id, top_up.id if top_up else None)
    initial = current or queries.suggested(cycle)
    form = Classify(data=asdict(initial) if initial else {})
    record_values(_read_codes(current))
    back_url = url_for("bank.vouchers", place=place)

    @guard_edit(form, lambda: _read_codes(queries.of_grant(cycle.id, top_up.id if top_up else None)))
    def save(at: datetime) -> None:
        actions.classify_grant(get_actor(), cycle, top_up, form.codes(), at)

    return handle_form(
        form,
        save,
        lambda refused: render_template(
            "execution/budget_codes/classify_grant.html",
            place=community,
            cycle=cycle,
            top_up=top_up,
            form=form,
            is_guess=initial is not None and current is None,
            back=back_url,
            extra=format_refusal_lines(refused),
        ),
        back_url,
    )


@bp.route("/projects/<code>/payments/<int:number>/codes", methods=["GET", "POST"])
@allow("project.classify")
def classify_payment(code: str, number: int) -> ResponseReturnValue:
    project = project_queries.project(code)
    request = project_queries.payment(project.id, number)

    def read_codes() -> Values:
        current = queries.of_payment(project, request)
        return _read_codes(current.codes if current else None)

    form = Classify(data=record_values(read_codes()))

    @guard_edit(form, read_codes)
    def save(at: datetime) -> None:
        actions.classify_payment(get_actor(), project, request, form.codes(), at)

    return handle_project_form(
        project,
        "project.classify",
        form,
        save,
        title=_("第%(n)d号付款申请的预算科目", n=number),
        lede=_("本次修改仅适用于该笔付款。同年度同类项目再次付款时，将预填最近使用的科目，供您核对。"),
        label=_("保存"),
        back=url_for("projects.payment", code=code, number=number),
    )


def _read_codes(codes: Codes | None) -> Values:
    return asdict(codes) if codes else dict.fromkeys(field.name for field in fields(Codes))
