"""One way to answer a form: shown again with what was typed and why not, or done and on to the next page."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager
from datetime import datetime
from functools import partial
from html import unescape
from typing import Any, NamedTuple, TypeVar, overload

from flask import Response, g, make_response, redirect, request
from wtforms import Field, TextAreaField

from micro_projects.kernel.refusal import Refused
from micro_projects.web.acting import pressed
from micro_projects.web.forms import Form, mistakes, said_wrong
from micro_projects.web.refusals import PROBLEM, lines, words

T = TypeVar("T")
A = TypeVar("A")
Page = Callable[[Refused | None], Any]
Within = Callable[[], AbstractContextManager[datetime]]


@overload
def handle_form(
    form: Form | None,
    do: Callable[[datetime], T],
    page: Page,
    then: str | Callable[[T], Any],
    *,
    within: Within = ...,
) -> Any: ...


@overload
def handle_form(
    form: Form | None,
    do: Callable[[datetime, A], T],
    page: Page,
    then: str | Callable[[T], Any],
    *,
    ahead: Callable[[], A],
    within: Within = ...,
) -> Any: ...


def handle_form(
    form: Form | None,
    do: Callable[..., T],
    page: Page,
    then: str | Callable[[T], Any],
    *,
    ahead: Callable[[], object] | None = None,
    within: Within = pressed,
) -> Any:
    """Do one act with what a form brought.

    `page` shows the form, with why it was refused; `then` is the address one goes on to (303), or asks what was done
    for it; the same form sent again leads there too. Who publishes passes ``within=publish``. A form that is only
    asked for (GET) is shown. Its files stay when it is refused: shown again it carries them, and the clock sweeps away
    those that no act kept. `ahead` is what must not happen under the lock (hashing, reading a file, counting a
    try); it may refuse, and `do` is given what it found.
    """
    if request.method in ("GET", "HEAD"):
        return page(None)
    if form is not None and not form.validate():
        wrong = [str(error) for _field, error in mistakes(form)]
        return _again(partial(page, None), 422, form, wrong, said_wrong(form))
    try:
        found = [ahead()] if ahead else []
        with within() as now:
            done = do(now, *found)
    except Refused as refused:
        if request.accept_mimetypes.best == PROBLEM:
            raise
        why, _then = words(refused.refusal, refused.facts)
        return _again(partial(page, refused), refused.refusal.status, form, [why], lines(refused))
    after = then if isinstance(then, str) else then(done)
    return redirect(after, 303) if isinstance(after, str) else after


class Unsaid(NamedTuple):
    """What the frame says above a page: why not, and the fields whose longer texts would be lost."""

    lines: list[str]
    written: list[Field]


def _again(
    page: Callable[[], Any], status: int, form: Form | None, why: list[str], said: list[str]
) -> Response:
    """A page says `why` beside its form. When somebody was quicker it has that form no more: then the frame does."""
    response = make_response(page())
    if response.mimetype == "text/html" and response.status_code != 303:
        shown = unescape(response.get_data(as_text=True))
        if why and not any(one in shown for one in why):
            texts = [one for one in form or () if _is_worth_keeping(one)]
            g.unsaid = Unsaid(said, [one for one in texts if one.data.splitlines()[0] not in shown])
            response = make_response(page())
    response.status_code = status
    return response


def _is_worth_keeping(field: Field) -> bool:
    """Not what the browser is told to forget: a share of a key."""
    secret = (field.render_kw or {}).get("autocomplete") == "off"
    return isinstance(field, TextAreaField) and bool(field.data) and not secret
