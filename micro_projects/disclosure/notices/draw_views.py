"""The page of a public random draw: entrants, number source, result and how to reproduce it."""

from __future__ import annotations

from collections.abc import Sequence
from unicodedata import normalize

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.disclosure import task_queries
from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.forms import EnterNumber
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.notices import page_queries
from micro_projects.kernel.random_draw import Draw, redraw
from micro_projects.kernel.refusal import Refused
from micro_projects.web import paging
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form

PURPOSES = random_draws.PURPOSES
SHOWN = 100
"""Codes per page. A draw may cover the entire roll."""


@bp.get("/lots/<code>")
@allow("lot.read")
def lot(code: str) -> ResponseReturnValue:
    return _render_draw_page(code, EnterNumber())


@bp.post("/lots/<code>/number")
@allow("lot.enter_number")
def enter_number(code: str) -> ResponseReturnValue:
    """Handle one of the two independent entries of a draw's public number."""
    form = EnterNumber()
    draw = page_queries.load_draw_page(code).lot
    return handle_form(
        form,
        lambda at: random_draws.enter_number(get_actor(), draw, form.number.data, at),
        lambda refused: _render_draw_page(code, form, refused),
        url_for("notices.lot", code=code),
    )


def _get_search_prefix() -> str:
    """Return the `q` search parameter, a draw code prefix, normalised to lower case without spaces."""
    return "".join(normalize("NFKC", paging.after("q")).lower().split())


def _paginate_entrants(
    codes: Sequence[tuple[str, int | None]], prefix: str
) -> paging.Page[tuple[str, int | None]]:
    """Page the (code, rank) pairs by `prefix`; offsets are stable because the entrants are fixed."""
    offset = paging.after_id()
    matching = [entrant for entrant in codes if entrant[0].lower().startswith(prefix)]
    return paging.page(matching[offset : offset + SHOWN + 1], lambda _: offset + SHOWN, SHOWN)


def _render_draw_page(code: str, form: EnterNumber, refused: Refused | None = None) -> str:
    page = page_queries.load_draw_page(code)
    at = now()
    draw_row = page.lot
    codes = page_queries.draw_codes(page.lot.id)
    by = get_actor_or_none()
    drawn_codes = [entrant_code for entrant_code, rank in codes if rank is not None]
    log_entries = page_queries.draw_log_entries(draw_row)
    prefix = _get_search_prefix()
    reproduced = None
    is_pending = draw_row.second_entered_by is None
    needless = is_pending and not task_queries.is_wanted(draw_row)
    if draw_row.number is not None and draw_row.seed is not None:
        draw = Draw(
            draw_row.population_hash, draw_row.log_root, draw_row.number, draw_row.seed, tuple(drawn_codes)
        )
        reproduced = redraw(draw, [entrant_code for entrant_code, _ in codes])
    return render_template(
        "disclosure/lot.html",
        **page._asdict(),
        purpose=PURPOSES.get(draw_row.purpose, draw_row.purpose),
        code_count=len(codes),
        codes=_paginate_entrants(codes, prefix),
        query=prefix,
        after=paging.after_id(),
        many=len(codes) > SHOWN,
        recomputation_matches=reproduced,
        disclosed=log_entries,
        log=page_queries.log_of(draw_row),
        needless=needless,
        enters=is_pending and not needless and may(by, "lot.enter_number", draw_row.place_id, draw_row.path),
        entered=by is not None and draw_row.first_entered_by == by.person_id,
        early=at < draw_row.number_due_at,
        form=form,
        extra=format_refusal_lines(refused),
    )
