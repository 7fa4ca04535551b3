"""The standard form flow: validate, write and redirect, or redisplay the form with its input and errors."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager
from datetime import datetime
from functools import partial
from html import unescape
from typing import overload

from flask import Flask, Response, g, make_response, redirect, render_template, request
from flask.typing import ResponseReturnValue

from micro_projects.kernel.pii import without_identity
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.text import clean_paragraphs
from micro_projects.web.errors import (
    PROBLEM,
    SIGNED_OUT,
    format_refusal_lines,
    render_refusal,
    translate_refusal,
)
from micro_projects.web.forms import Form, format_errors, iter_errors, list_long_text_names
from micro_projects.web.security import is_post_from_this_site
from micro_projects.web.transactions import ACTED, begin_form_write

Page = Callable[[Refused | None], ResponseReturnValue]
TransactionFactory = Callable[[], AbstractContextManager[datetime]]

_FEEDBACK_MARKER = "<!--unsaid-->"
"""Marker in the base template where errors and input that the page omits are inserted; the last one is used."""
_LONG_TEXT_NAME = re.compile(r"(text|reason|why|answer|explanation)(-\d+)?")
"""Common names of long text fields, for views that read them without a form class."""
_CHOICE = re.compile(r"[\w.-]*", re.ASCII)


@overload
def handle_form[T](
    form: Form | None,
    do: Callable[[datetime], T],
    page: Page,
    then: str | Callable[[T], ResponseReturnValue],
    *,
    within: TransactionFactory = ...,
) -> ResponseReturnValue: ...


@overload
def handle_form[A, T](
    form: Form | None,
    do: Callable[[datetime, A], T],
    page: Page,
    then: str | Callable[[T], ResponseReturnValue],
    *,
    ahead: Callable[[], A],
    within: TransactionFactory = ...,
) -> ResponseReturnValue: ...


def handle_form[T](
    form: Form | None,
    do: Callable[..., T],
    page: Page,
    then: str | Callable[[T], ResponseReturnValue],
    *,
    ahead: Callable[[], object] | None = None,
    within: TransactionFactory = begin_form_write,
) -> ResponseReturnValue:
    """Render a form on GET; on POST validate it, call `do(now)` in a write transaction and redirect (303).

    `page(refused)` renders the form, also after a validation error or `Refused`. `then` is the redirect URL, or a
    function of `do`'s result that returns a URL or response; a duplicate submission redirects there too. Pass
    ``within=publish`` to preview disclosures first. `ahead` runs slow work (hashing, file parsing, rate limiting)
    before the write lock is taken; it may raise `Refused`, and its result is `do`'s second argument. Uploads
    survive a redisplay; the scheduler deletes unused ones.
    """
    if request.method in ("GET", "HEAD"):
        return page(None)
    if form is not None and not form.validate():
        errors = [str(error) for _field, error in iter_errors(form)]
        return _redisplay(partial(page, None), 422, errors, format_errors(form))
    try:
        prepared = [ahead()] if ahead else []
        with within() as now:
            result = do(now, *prepared)
    except Refused as refused:
        if request.accept_mimetypes.best == PROBLEM:
            raise
        reason, _next_step = translate_refusal(refused.refusal, refused.facts)
        return _redisplay(
            partial(page, refused), refused.refusal.status, [reason], format_refusal_lines(refused)
        )
    destination = then if isinstance(then, str) else then(result)
    return redirect(destination, 303) if isinstance(destination, str) else destination


def _redisplay(
    render_page: Callable[[], ResponseReturnValue], status: int, reasons: list[str], error_lines: list[str]
) -> Response:
    """Show the page again with `status`.

    If the page no longer shows the error, because a concurrent change removed the form, insert it.
    """
    response = make_response(render_page())
    if response.status_code != 303:
        _insert_errors_and_lost_text(response, reasons, error_lines)
    response.status_code = status
    return response


def _insert_errors_and_lost_text(
    response: Response, reasons: Sequence[str] = (), error_lines: Sequence[str] = ()
) -> None:
    """Insert `error_lines` unless one of `reasons` shows, and any missing long texts, to lose nothing."""
    if response.mimetype != "text/html" or response.is_streamed:
        return
    before, marker, after = response.get_data(as_text=True).rpartition(_FEEDBACK_MARKER)
    if not marker:
        return
    page_text = _remove_whitespace(unescape(before + after))
    missing_errors = () if any(_remove_whitespace(reason) in page_text for reason in reasons) else error_lines
    # otherwise the text may have been saved
    submitted = _iter_submitted_long_texts() if missing_errors or ACTED not in request.environ else ()
    lost_texts = [
        (label, without_identity(value))
        for label, value in submitted
        if _remove_whitespace(value) not in page_text
    ]
    outcome_unknown = "unanswered" in g
    feedback = (
        render_template(
            "_frame/_unsaid.html", lines=missing_errors, written=lost_texts, unsure=outcome_unknown
        )
        if missing_errors or lost_texts
        else ""
    )
    response.set_data(before + feedback + after)


def _remove_whitespace(text: str) -> str:
    return "".join(text.split())


def _iter_submitted_long_texts() -> Iterator[tuple[str, str]]:
    """Yield (label, text); the label is empty if no form of this request defines the field."""
    long_fields = g.get("long_texts", {})
    long_field_names = set() if long_fields else list_long_text_names()
    for name, value in request.form.items():
        if name in g.get("unedited_fields", ()):  # the optimistic lock put a newer value in its place
            continue
        if name in long_fields:
            yield long_fields[name].label.text, clean_paragraphs(value)
        elif (
            _LONG_TEXT_NAME.fullmatch(name) or name.rpartition("-")[2] in long_field_names
        ) and not _CHOICE.fullmatch(value):
            yield "", clean_paragraphs(value)


def _would_lose_text() -> bool:
    """Return whether a redirect would discard long text submitted from one of this site's pages."""
    return (
        is_post_from_this_site()
        and request.accept_mimetypes.best != PROBLEM
        and any(text for _, text in _iter_submitted_long_texts())
    )


def init(app: Flask) -> None:
    @app.after_request
    def give_back(response: Response) -> Response:
        """Add submitted long texts to an error page, replacing a sign-in redirect that would lose them."""
        if "signed_out" in g and _would_lose_text():
            response = make_response(render_refusal(SIGNED_OUT))
        if response.status_code >= 400 and (g.get("csrf_valid") or g.get("own_expired")):
            _insert_errors_and_lost_text(response)
        return response
