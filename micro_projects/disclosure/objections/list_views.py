"""Pages for an area's public list of objections, handling several at once, and the objector's receipt."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager
from datetime import datetime

from flask import current_app, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.forms import DecisionForm
from micro_projects.disclosure.notices import display
from micro_projects.disclosure.objections import conflict_queries, handler_assignment, queries, rules
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.objections.views import outcomes
from micro_projects.kernel.hostnames import readable
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web import paging
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_write
lazy from micro_projects.disclosure.objections import decision_actions


@bp.get("/c/<place>/objections")
@allow("objection.read")
def objections_of_place(place: str) -> str:
    area = place_queries.place(place)
    rows = queries.listed(area.path, paging.after_id(), paging.SIZE + 1)
    return render_template(
        "disclosure/objections/objections.html",
        place=area,
        page=paging.page(rows, lambda row: row.objection.id),
        counts=queries.counts(area.path),
        first=not paging.after_id(),
        words=rules,
        showing=display,
    )


@bp.get("/objections/<code>/together")
@allow("objection.decide")
def together(code: str) -> ResponseReturnValue:
    """Show the handler's undecided objections to one notice, to be handled together or separately."""
    return _render_bulk_page(code, DecisionForm())


@bp.post("/objections/<code>/together/acknowledge")
@allow("objection.acknowledge")
def acknowledge_together(code: str) -> ResponseReturnValue:
    return _apply_to_selected(
        code,
        DecisionForm(formdata=None),
        begin_write,
        lambda chosen, at: decision_actions.acknowledge_together(get_actor(), chosen, at),
    )


@bp.post("/objections/<code>/together")
@allow("objection.decide")
def decide_together(code: str) -> ResponseReturnValue:
    """Decide the selected objections with one reply, after a preview of what will be published."""
    form = DecisionForm()
    form.outcome.choices = outcomes(queries.find(code).notice.kind)
    if not form.validate():
        return _render_bulk_page(code, form), 422
    outcome = form.outcome.data
    answer = form.answer.data
    return _apply_to_selected(
        code,
        form,
        publish,
        lambda chosen, at: decision_actions.decide_together(
            get_actor(), chosen, outcome, answer, at, given_on=form.given_on.data
        ),
    )


def _apply_to_selected(
    code: str,
    form: DecisionForm,
    within: Callable[[], AbstractContextManager[datetime]],
    action: Callable[[list[Objection], datetime], None],
) -> ResponseReturnValue:
    """Apply `action` to the ticked objections in the transaction `within`, then redirect or show the error."""
    selected_codes = set(request.form.getlist("chosen"))
    waiting = {related.objection.code for related in queries.list_related(queries.find(code).objection)}
    if selected_codes and not selected_codes & waiting:  # a double submission: all are already decided
        return redirect(url_for("notices.objection", code=code), 303)

    def apply_action(at: datetime) -> None:
        case = queries.find(code)
        action(
            [
                related.objection
                for related in queries.list_related(case.objection)
                if related.objection.code in selected_codes
            ],
            at,
        )

    return handle_form(
        None,
        apply_action,
        lambda refused: _render_bulk_page(code, form, refused),
        url_for("notices.objection", code=code),
        within=within,
    )


def _render_bulk_page(code: str, form: DecisionForm, refused: Refused | None = None) -> str:
    """Render the page for handling several objections. Raises `Refused` unless the user is their sole handler."""
    case = queries.find(code)
    require(decision_actions.is_handler(get_actor(), case.objection, case.notice), rules.NOT_HANDLER)
    require(case.objection.office != "panel", rules.PANEL_VOTES)
    form.outcome.choices = outcomes(
        case.notice.kind, overtaken=conflict_queries.is_overtaken(case.notice, now())
    )
    related_objections = queries.list_related(case.objection)
    return render_template(
        "disclosure/objections/together.html",
        **case._asdict(),
        title=display.title(case.notice),
        related_objections=related_objections,
        appeals={
            related.objection.id: queries.appeals(related.objection.id)
            for related in related_objections
            if related.objection.level
        },
        ticked=set(request.form.getlist("chosen")) or {code},
        form=form,
        extra=format_refusal_lines(refused),
        words=rules,
    )


@bp.get("/objections/<code>/slip")
@allow("objection.withdraw")
def slip(code: str) -> str:
    """Show a printable receipt for an objection to the objector, or to a worker assisting them."""
    case = queries.find(code)
    by = get_actor()
    objection = case.objection
    is_helper = objection.channel != "web" and may(
        by, "objection.enter", case.notice.place_id, case.notice.path
    )
    require(by.id == objection.person_id or is_helper, rules.NOT_OBJECTOR)
    return render_template(
        "disclosure/objections/slip.html",
        **case._asdict(),
        title=display.title(case.notice),
        words=rules,
        limits=handler_assignment.ruleset_of(case.notice),
        address=readable(
            current_app.extensions["settings"].base_url + url_for("notices.objection", code=code)
        ),
        back_url=url_for("notices.objection", code=code),
    )
