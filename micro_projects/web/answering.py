"""One way to answer a form: shown again with what was typed and why not, or done and on to the next page."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager
from datetime import datetime
from typing import Any, TypeVar, overload

from flask import Response, make_response, redirect, request

from micro_projects.kernel.refusal import Refused
from micro_projects.web.acting import pressed
from micro_projects.web.forms import Form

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
        return _again(page(None), 422)
    try:
        found = [ahead()] if ahead else []
        with within() as now:
            done = do(now, *found)
    except Refused as refused:
        return _again(page(refused), refused.refusal.status)
    after = then if isinstance(then, str) else then(done)
    return redirect(after, 303) if isinstance(after, str) else after


def _again(page: Any, status: int) -> Response:
    response = make_response(page)
    response.status_code = status
    return response
