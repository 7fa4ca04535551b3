"""Views for searching the project library, writing lessons and copying a project into a proposal."""

from __future__ import annotations

from datetime import datetime
from decimal import Decimal
from typing import Any

from flask import current_app, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.deliberation.discussion.opinions.rules import quantity
from micro_projects.disclosure.masks.rules import PLACEHOLDERS
from micro_projects.execution.papers.queries import find_maintainer
from micro_projects.execution.project import page_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.description_queries import apply_description
from micro_projects.kernel.chinese import to_simplified
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.kernel.text import clean_line, clean_paragraphs
from micro_projects.proposals.proposal.redacted_text import redact_version
from micro_projects.proposals.similar.rules import MOST_TYPED, weights
from micro_projects.supervision.evaluations.display import VERDICTS
from micro_projects.supervision.library import actions, imported_queries, queries, rules
from micro_projects.supervision.library.blueprint import bp
from micro_projects.supervision.library.forms import Lesson
from micro_projects.supervision.library.models import PastProject
from micro_projects.supervision.library.price_hints import price_guidance
from micro_projects.web import paging
from micro_projects.web.access import allow, may, permit
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import get_place_name
from micro_projects.web.optimistic_lock import (
    Values,
    guard_edit,
    record_values,
)
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_create


@bp.get("/library")
@allow("library.read")
def search(words: str = "") -> str:
    words = clean_line(request.args.get("q", "")[:MOST_TYPED])
    kind = request.args.get("kind", "")
    kind = kind if kind in KINDS else ""
    communities = {community.code: community for community in place_queries.communities()}
    place = communities.get(request.args.get("place", ""))
    rows = queries.search(words, kind, place.id if place else None) if words else []
    next_url = ""
    if not words:
        page = paging.page(
            queries.newest(kind, place.id if place else None, paging.after_id(), paging.SIZE + 1),
            key=lambda row: row.past.project_id,
        )
        rows = list(page.rows)
        if page.next_key:
            code = place.code if place else None
            next_url = url_for("library.search", after=page.next_key, kind=kind or None, place=code)
    return render_template(
        "supervision/library/search.html",
        rows=[] if "imported" in request.args else rows,
        **_list_imported(words, kind, place),
        communities={community.id: community for community in communities.values()},
        query=words,
        kind=kind,
        kinds=KINDS,
        place=place,
        places=place_queries.choices(list(communities.values()), get_place_name),
        next_url=next_url,
        quantity=quantity,
        compute_unit_price=rules.compute_unit_price,
        verdicts=VERDICTS,
    )


def _list_imported(search_text: str, kind: str, place: Place | None) -> dict[str, Any]:
    """Return the matching imported projects and their next page, which ``?imported`` shows alone."""
    place_id = place.id if place else None
    next_url = ""
    if search_text:
        terms = weights(search_text, "") | weights(to_simplified(search_text), "")
        rows = imported_queries.search(terms or {search_text: 1}, kind, place_id)
    elif paging.after_id() and "imported" not in request.args:
        rows = ()
    else:
        page = paging.page(
            imported_queries.list_newest(kind, place_id, paging.after_id(), paging.SIZE + 1),
            key=lambda row: row.id,
        )
        rows = page.rows
        if page.next_key:
            next_url = url_for(
                "library.search",
                imported=1,
                after=page.next_key,
                kind=kind or None,
                place=place and place.code,
            )
    return {"imported": rows, "more_imported": next_url}


@bp.get("/library/<code>")
@allow("library.read")
def past(code: str) -> ResponseReturnValue:
    return _render_entry_page(code)


def _render_entry_page(code: str, refused: Refused | None = None) -> ResponseReturnValue:
    entry = queries.past(code)
    by = get_actor_or_none()
    wish = entry.past.wish
    if entry.past.any_withheld or wish in PLACEHOLDERS:
        source = queries.source(entry.past.project_id)
        wish = apply_description(source.project, redact_version(source.text)).wish if source.text else wish
    project_page = page_queries.load_project_page(code, with_background=True)
    is_from_screen = project_page.acceptance and not project_page.project.on_paper
    page = render_template(
        "supervision/library/past.html",
        past=entry.past,
        wish=wish,
        code=code,
        place=entry.place,
        project_page=project_page,
        # A paper's text may have been redacted since it was copied.
        maintainer=entry.past.maintainer if is_from_screen else find_maintainer(entry.past.project_id),
        kinds=KINDS,
        verdicts=VERDICTS,
        quantity=quantity(entry.past.quantity) if entry.past.quantity else "",
        unit_price=rules.compute_unit_price(entry.past.spent, entry.past.quantity),
        may_write=may(by, "library.write_lesson", entry.past.place_id, entry.past.path),
        signed_in=by is not None,
        may_copy=by is not None and bool(by.rolls),
        refused=format_refusal_lines(refused),
    )
    return page, refused.refusal.status if refused else 200


@bp.get("/library/<code>/lesson")
@allow("library.write_lesson")
def lesson(code: str) -> ResponseReturnValue:
    row = queries.past(code).past
    number = quantity(row.quantity) if row.quantity else None
    form = Lesson(formdata=None, data=_read_lesson(row))
    form.quantity.raw_data = [number] if number else None
    return _render_lesson_form(code, form)


def _render_lesson_form(code: str, form: Lesson, refused: Refused | None = None) -> str:
    entry = queries.past(code)
    permit(get_actor(), "library.write_lesson", entry.past.place_id, entry.past.path)
    record_values(_read_lesson(entry.past))
    return render_template(
        "supervision/library/lesson.html",
        past=entry.past,
        code=code,
        form=form,
        extra=format_refusal_lines(refused),
    )


def _read_lesson(row: PastProject) -> Values:
    number = Decimal(quantity(row.quantity)) if row.quantity else None
    return {"lesson": row.lesson, "what": row.what, "quantity": number, "unit": row.unit}


@bp.post("/library/<code>/lesson")
@allow("library.write_lesson")
def write_lesson(code: str) -> ResponseReturnValue:
    form = Lesson()

    @guard_edit(form, lambda: _read_lesson(queries.past(code).past))
    def save_lesson(at: datetime) -> None:
        actions.write_lesson(get_actor(), project_queries.project(code), form.lesson.data, form.measure(), at)

    return handle_form(
        form,
        save_lesson,
        lambda refused: _render_lesson_form(code, form, refused),
        url_for("library.past", code=code),
        within=publish,
    )


@bp.post("/library/<code>/copy")
@allow("library.copy")
def copy(code: str) -> ResponseReturnValue:
    row = queries.past(code).past
    by = get_actor()
    return handle_form(
        None,
        lambda at: actions.copy(
            by, row, require_found(queries.cycle_for(by.rolls[0].place_id, at), rules.NO_CYCLE), at
        ),
        lambda refused: _render_entry_page(code, refused),
        lambda proposal: url_for("proposals.edit", code=proposal.code),
        within=begin_create,
    )


@bp.get("/c/<place>/costs")
@allow("library.read")
def costs(place: str) -> ResponseReturnValue:
    """Return the price guidance HTML fragment that similar.js fetches while a proposal is typed."""
    title, wish = (request.args.get(name, "")[:MOST_TYPED] for name in ("title", "wish"))
    kind = request.args.get("kind", "")
    community = place_queries.place(place)
    html = price_guidance(
        community.path, clean_line(title), clean_paragraphs(wish), kind if kind in KINDS else ""
    )
    response = current_app.make_response(str(html) if title.strip() else "")
    response.headers["Cache-Control"] = "private, no-store"
    return response
