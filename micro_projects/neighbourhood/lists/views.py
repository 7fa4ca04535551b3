"""Views for reading, exporting and importing lists and for rating services."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from flask import Response, redirect, render_template, request, url_for
from flask_babel import gettext as _

from micro_projects import tables
from micro_projects.community.people import pending_files
from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.disclosure.notices import previewing
from micro_projects.kernel.refusal import Refused, require
from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.lists import actions, queries, rules, table
from micro_projects.neighbourhood.lists.forms import ListFile, Rating
from micro_projects.neighbourhood.lists.table import TABLES, Entry
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.import_feedback import (
    ColumnQuestions,
    ImportPreview,
    build_column_questions,
    build_preview,
    format_faults,
    read_column_choices,
)
from micro_projects.web.import_memory import remember_choices
from micro_projects.web.preview import SEEN, Unseen, publish

MOST_FAULTS = 100
KIND = "<any(duties, services):kind>"


@bp.get(f"/c/<place>/{KIND}")
@allow("list.read")
def list_page(place: str, kind: str) -> Any:
    """Show the duty or service list in force in an area."""
    here = places.place(place)
    standing = queries.in_force(here.path, kind)
    rows = queries.lines(standing.edition.id) if standing else []
    return render_template(
        "neighbourhood/lists/list.html",
        place=here,
        kind=kind,
        standing=standing,
        lines=rows,
        ratings=queries.ratings([row.code for row in rows]) if kind == "services" else {},
        rules=rules,
        may_bring=may(get_actor_or_none(), actions.ACTS[kind], here.id, here.path),
    )


@bp.get(f"/c/<place>/{KIND}.csv")
@allow("list.read")
def list_file(place: str, kind: str) -> Response:
    """Download the list in force as CSV; with no list, only the headings, as a template."""
    standing = queries.in_force(places.place(place).path, kind)
    rows = queries.lines(standing.edition.id) if standing else []
    answer = Response("\ufeff" + table.written(kind, rows), mimetype="text/csv")
    save_as(answer, f"{kind}.csv")
    return answer


@bp.get("/lists/<code>")
@allow("list.read")
def line_page(code: str) -> Any:
    """Show one duty or service from a list."""
    return _line_page(code, Rating(formdata=None))


@bp.post("/lists/<code>/rate")
@allow("list.rate")
def rate(code: str) -> Any:
    """Save the current user's rating of a service."""
    form = Rating()
    return handle_form(
        form,
        lambda at: actions.rate(get_actor(), code, form.word.data, at),
        lambda refused: _line_page(code, form, refused),
        url_for("neighbourhood.line_page", code=code),
    )


def _line_page(code: str, form: Rating, refused: Refused | None = None) -> str:
    """Render a list line with its ratings and, for a local resident, the rating form."""
    line, edition, place, gone = queries.by_code(code)
    who = get_actor_or_none()
    home = next((r for r in who.rolls if r.path.startswith(place.path)), None) if who else None
    if home and who and not form.is_submitted():
        form.word.data = queries.own_word(code, who.id) or None
    return render_template(
        "neighbourhood/lists/line.html",
        line=line,
        edition=edition,
        place=place,
        rules=rules,
        rated=queries.ratings([code]).get(code, {}),
        gone=gone,
        form=form if home and edition.kind == "services" and not gone else None,
        extra=format_refusal_lines(refused),
    )


# Importing a new edition


@bp.get(f"/c/<place>/{KIND}/bring")
@allow("list.bring")
def bring(place: str, kind: str) -> Any:
    """Show the upload form for a new list edition."""
    return _choosing(_mine(place, kind), kind)


@bp.post(f"/c/<place>/{KIND}/bring")
@allow("list.bring")
def bring_post(place: str, kind: str) -> Any:
    """Parse an uploaded list and show a preview or its errors; publish it once confirmed."""
    here, form, said, sheet = _mine(place, kind), ListFile(), read_column_choices(TABLES[kind]), TABLES[kind]
    if "token" not in request.form and not form.validate():
        return _choosing(here, kind, form), 422
    try:
        data, token = pending_files.read_upload(form.file, f"{kind}-{here.id}")
    except Refused as refused:  # the pending upload has expired
        form.file.errors = format_refusal_lines(refused)
        return _choosing(here, kind, form), refused.refusal.status
    try:
        read = tables.read(tables.read_workbook(data), sheet, said)
    except Refused as refused:
        form.file.errors = format_refusal_lines(refused)
        left = build_column_questions(sheet, refused, said)
        return _choosing(here, kind, form, asked=left, token=token), refused.refusal.status
    understood = build_preview(read, sheet, said)
    if read.faults:
        faults = format_faults(read.faults, read.sheet)
        return _choosing(here, kind, faults=faults, asked=understood.asked, token=token), 422
    return _taken_over(here, kind, [Entry(**row.cells) for row in read.rows], form, understood, token)


def _taken_over(
    here: Place, kind: str, entries: Sequence[Entry], form: ListFile, understood: ImportPreview, token: str
) -> Any:
    """Publish an imported duty or service list and redirect to it if the user confirmed its preview.

    Otherwise render the preview, or the upload form with the error.
    """
    try:
        with publish() as at:
            actions.publish(get_actor(), here, kind, entries, at)
    except Unseen as unseen:
        return render_template(
            "neighbourhood/lists/check.html",
            place=here,
            kind=kind,
            rules=rules,
            brought=understood,
            would=previewing.shown(unseen.would),
            changed=unseen.changed,
            fields=[("token", token), (SEEN, unseen.digest)],
            token=token,
            here=request.path,
        )
    except Refused as refused:
        form.file.errors = format_refusal_lines(refused)
        return _choosing(here, kind, form), refused.refusal.status
    pending_files.drop(token)
    remember_choices(TABLES[kind], read_column_choices(TABLES[kind]))
    return redirect(url_for("neighbourhood.list_page", place=here.code, kind=kind), 303)


def _mine(code: str, kind: str) -> Place:
    """Return the area with this code. Raises `Refused` unless the user may publish its list of `kind`."""
    here = places.place(code)
    require(may(get_actor(), actions.ACTS[kind], here.id, here.path), NOT_ALLOWED)
    return here


def _choosing(
    place: Place,
    kind: str,
    form: ListFile | None = None,
    faults: Sequence[str] = (),
    asked: ColumnQuestions | None = None,
    token: str = "",
) -> str:
    """Render the list upload form with any row errors and column questions."""
    return render_template(
        "neighbourhood/lists/bring.html",
        place=place,
        kind=kind,
        rules=rules,
        form=form or ListFile(None),
        faults=faults[:MOST_FAULTS],
        count=len(faults),
        asked=asked,
        token=token,
        title=_("换成新的一版：%(list)s", list=_(rules.KINDS[kind])),
        here=url_for("neighbourhood.bring", place=place.code, kind=kind),
    )
