"""Shared helpers for the funds views: breadcrumbs, project titles and form handling."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.places.models import Place
from micro_projects.cycles.labels import format_cycle
from micro_projects.execution.money.funds.statement.closing_queries import project_ids
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.text import disambiguate_names
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import get_place_name
from micro_projects.web.forms import Form
from micro_projects.web.preview import publish


def build_breadcrumbs(place: Place, year: Slug) -> list[tuple[str, str]]:
    home = f"/c/{place.code}"
    money = url_for("funds.money", place=place.code, year=year)
    return [
        (get_place_name(place), home),
        (format_cycle(year), f"{home}/{year}"),
        (_("资金"), money),
    ]


def build_year_breadcrumbs(place: Place, year: int) -> list[tuple[str, str]]:
    budget = url_for("funds.year_budget", place=place.code, year=year)
    return [(get_place_name(place), f"/c/{place.code}"), (_("全年预算和批次"), budget)]


def titles(cycle_id: int) -> dict[str, str]:
    """Return distinct display titles for a cycle's projects, keyed by project code (two queries)."""
    ids = project_ids(cycle_id)
    descriptions = inbox_hookspecs.describe_subjects("project", list(ids.values())) if ids else {}
    titles_by_code = {
        code: descriptions[project_id].title for code, project_id in ids.items() if project_id in descriptions
    }
    return dict(
        zip(
            titles_by_code,
            disambiguate_names(list(titles_by_code.values()), list(titles_by_code)),
            strict=True,
        )
    )


def handle_funds_form(
    form: Form,
    do: Callable[[datetime], Any],
    back: str,
    *,
    template: str = "execution/funds/form.html",
    then: Callable[[Any], str] | None = None,
    **context: Any,
) -> ResponseReturnValue:
    """Run `do` in a write transaction; go to `then(result)` or `back`. The caller checks permissions."""
    return handle_form(
        form,
        do,
        lambda refused: render_template(
            template, form=form, back=back, extra=format_refusal_lines(refused), **context
        ),
        then or back,
        within=publish,
    )
