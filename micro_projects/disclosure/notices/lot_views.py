"""The page of a public random draw: entrants, number source, result and how to reproduce it."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any
from unicodedata import normalize

from flask import render_template, url_for

from micro_projects.disclosure import desk_queries
from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.forms import EnterNumber
from micro_projects.disclosure.log import lots
from micro_projects.disclosure.notices import page_queries
from micro_projects.kernel.lot import Draw, redraw
from micro_projects.kernel.refusal import Refused
from micro_projects.web import paging
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form

PURPOSES = lots.PURPOSES
SHOWN = 100
"""Codes per page. A draw may cover the entire roll."""


@bp.get("/lots/<code>")
@allow("lot.read")
def lot(code: str) -> Any:
    """Show a random draw's page."""
    return _page(code, EnterNumber())


@bp.post("/lots/<code>/number")
@allow("lot.enter_number")
def enter_number(code: str) -> Any:
    """Handle one of the two independent entries of a draw's public number."""
    form = EnterNumber()
    one = page_queries.lot_page(code).lot
    return handle_form(
        form,
        lambda at: lots.enter_number(get_actor(), one, form.number.data, at),
        lambda refused: _page(code, form, refused),
        url_for("notices.lot", code=code),
    )


def _asked() -> str:
    """Return the `q` search parameter, a draw code prefix, normalised to lower case without spaces."""
    return "".join(normalize("NFKC", paging.after("q")).lower().split())


def _shown(codes: Sequence[tuple[str, int | None]], asked: str) -> paging.Page[tuple[str, int | None]]:
    """Return the requested page of a random draw's (entrant code, rank) pairs whose code starts with `asked`.

    Offsets are stable because the entrants are fixed.
    """
    begin, fitting = paging.after_id(), [one for one in codes if one[0].lower().startswith(asked)]
    return paging.page(fitting[begin : begin + SHOWN + 1], lambda _: begin + SHOWN, SHOWN)


def _page(code: str, form: EnterNumber, refused: Refused | None = None) -> str:
    """Render a random draw's page with its number form and any error."""
    page, at = page_queries.lot_page(code), now()
    one, codes, by = page.lot, page_queries.lot_codes(page.lot.id), get_actor_or_none()
    drawn = [c for c, rank in codes if rank is not None]
    disclosed = page_queries.lot_entries(one)
    asked, again = _asked(), None
    waits = one.second_entered_by is None
    needless = waits and not desk_queries.is_wanted(one)
    if one.number is not None and one.seed is not None:
        draw = Draw(one.population_hash, one.log_root, one.number, one.seed, tuple(drawn))
        again = redraw(draw, [c for c, _ in codes])
    return render_template(
        "disclosure/lot.html",
        **page._asdict(),
        purpose=PURPOSES.get(one.purpose, one.purpose),
        every=len(codes),
        codes=_shown(codes, asked),
        asked=asked,
        after=paging.after_id(),
        many=len(codes) > SHOWN,
        again=again,
        disclosed=disclosed,
        log=page_queries.log_of(one),
        needless=needless,
        enters=waits and not needless and may(by, "lot.enter_number", one.place_id, one.path),
        entered=by is not None and one.first_entered_by == by.person_id,
        early=at < one.number_due_at,
        form=form,
        extra=format_refusal_lines(refused),
    )
