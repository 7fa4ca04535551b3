"""Helpers shared by the bank views."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

from flask import render_template
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import require
from micro_projects.web.access import NOT_ALLOWED, may
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import Form


def get_permitted_place(code: str, name: str) -> Place:
    place = place_queries.place(code)
    require(may(get_actor(), name, place.id, place.path), NOT_ALLOWED)
    return place


def handle_bank_form(
    template: str, form: Form, do: Callable[[datetime], Any], then: Callable[[], str], **context: Any
) -> ResponseReturnValue:
    """On a valid POST, run `do` in a write transaction and redirect to the URL that `then()` returns."""
    return handle_form(
        form,
        do,
        lambda refused: render_template(template, form=form, extra=format_refusal_lines(refused), **context),
        lambda _: then(),
    )
