"""An imported project's public page, with the forms that continue or withdraw it."""

from __future__ import annotations

from datetime import datetime

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import second_person
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.execution.blueprint import bp
from micro_projects.execution.imported import queries, review_actions, rules
from micro_projects.execution.imported.forms import OpeningForm, ReviewForm, WithdrawForm
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.imported.review_queries import load_standing
from micro_projects.execution.project import queries as project_queries
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import publish
lazy from micro_projects.execution.imported import actions, opening_actions

bp.add_app_template_test(rules.is_imported_code, "imported_code")


@bp.get("/imported-projects/<code>")
@allow("project.read")
def show_imported(code: str) -> str:
    return _render_page(queries.get_by_code(code))


@bp.post("/imported-projects/<code>/vouch")
@allow("project.import")
def vouch_for_balances(code: str) -> ResponseReturnValue:
    """Record the first check of balances that were imported on the command line or by an administrator."""
    row = queries.get_by_code(code)
    return handle_form(
        None,
        lambda at: opening_actions.vouch_for_balances(get_actor(), row, at),
        lambda refused: _render_page(row, refused),
        url_for("projects.show_imported", code=code),
    )


@bp.post("/imported-projects/<code>/confirm")
@allow("project.confirm_opening")
def confirm_opening(code: str) -> ResponseReturnValue:
    row = queries.get_by_code(code)
    form = OpeningForm(source=_get_source(row))

    def continue_project(at: datetime) -> str:
        if row.spent:
            opening_actions.confirm_source(get_actor(), row, at, from_budget=form.source.data == "budget")
            return url_for("projects.show_imported", code=code)
        project = opening_actions.confirm_balances(
            get_actor(), row, at, from_budget=form.source.data == "budget"
        )
        return url_for("projects.project", code=project.code)

    return handle_form(
        form, continue_project, lambda refused: _render_page(row, refused, opening=form), str, within=publish
    )


@bp.post("/imported-projects/<code>/withdraw")
@allow("project.import")
def withdraw_import(code: str) -> ResponseReturnValue:
    row = queries.get_by_code(code)
    form = WithdrawForm()
    return handle_form(
        form,
        lambda at: actions.withdraw_import(get_actor(), row, form.reason.data, at),
        lambda refused: _render_page(row, refused, withdrawal=form),
        url_for("projects.show_imported", code=code),
        within=publish,
    )


@bp.post("/imported-projects/<code>/refer")
@allow("project.confirm_opening")
def request_import_review(code: str) -> ResponseReturnValue:
    """Put a line that brings its own money to the reviewer."""
    row = queries.get_by_code(code)
    return handle_form(
        None,
        lambda at: review_actions.request_review(get_actor(), row, at),
        lambda refused: _render_page(row, refused),
        url_for("projects.show_imported", code=code),
    )


@bp.post("/imported-projects/<code>/review")
@allow("project.review_import")
def review_import(code: str) -> ResponseReturnValue:
    """Approve a line as the reviewer, which posts its notice."""
    row = queries.get_by_code(code)
    form = ReviewForm()
    return handle_form(
        form,
        lambda at: review_actions.approve_import(
            get_actor(), row, form.reason.data, at, from_budget=form.source.data == "budget"
        ),
        lambda refused: _render_page(row, refused, review=form),
        url_for("projects.show_imported", code=code),
        within=publish,
    )


def _get_source(row: ImportedProject) -> str | None:
    """Return the source of money that was put to the reviewer or published, if any."""
    return "own" if row.brings_money else "budget" if row.subject_id else None


def _render_page(
    row: ImportedProject,
    refused: Refused | None = None,
    *,
    opening: OpeningForm | None = None,
    withdrawal: WithdrawForm | None = None,
    review: ReviewForm | None = None,
) -> str:
    by = get_actor_or_none()
    edits = not (row.project_id or row.withdrawn_at) and may(by, "project.import", row.place_id, row.path)
    standing = load_standing(row)
    is_independent = by and not second_person.find_obstacle(
        by, standing.involved_ids, now(), rules.SAME_PERSON
    )
    turn = standing.awaits if is_independent else ""
    confirms = turn == "confirmation" and may(by, "project.confirm_opening", row.place_id, row.path)
    reviews = turn == "review" and may(by, "project.review_import", row.place_id, row.path)
    return render_template(
        "execution/imported/project.html",
        row=row,
        place=place_queries.by_id(row.place_id),
        continued=project_queries.by_id(row.project_id) if row.project_id else None,
        standing=standing,
        open_cycle=standing.open_cycle,
        vouches=edits and turn == "vouching",
        review_form=(review or ReviewForm(None, source=_get_source(row))) if reviews else None,
        opening_form=(opening or OpeningForm(None, source=_get_source(row))) if confirms else None,
        withdrawal_form=(withdrawal or WithdrawForm(None)) if edits else None,
        kinds=KINDS,
        rules=rules,
        extra=format_refusal_lines(refused),
    )
