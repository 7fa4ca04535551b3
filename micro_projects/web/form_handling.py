"""One way to answer a form: shown again with what was typed and why not, or done and on to the next page."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager
from datetime import datetime
from functools import partial
from html import unescape
from typing import Any, TypeVar, overload

from flask import Flask, Response, g, make_response, redirect, render_template, request

from micro_projects.kernel.pii import without_identity
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.text import clean_paragraphs
from micro_projects.web.errors import PROBLEM, SIGNED_OUT, answer, format_refusal_lines, translate_refusal
from micro_projects.web.forms import Form, long_names, mistakes, said_wrong
from micro_projects.web.security import pressed_here
from micro_projects.web.transactions import ACTED, begin_form_write

T = TypeVar("T")
A = TypeVar("A")
Page = Callable[[Refused | None], Any]
Within = Callable[[], AbstractContextManager[datetime]]

_UNSAID = "<!--unsaid-->"
"""Where a frame has room for what its page leaves unsaid; of several, the last."""
_USUAL = re.compile(r"(text|reason|why|answer|explanation)(-\d+)?")
"""What longer texts are mostly called: for those read without a form."""
_CHOICE = re.compile(r"[\w.-]*", re.ASCII)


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
    within: Within = begin_form_write,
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
        return _again(partial(page, None), 422, wrong, said_wrong(form))
    try:
        found = [ahead()] if ahead else []
        with within() as now:
            done = do(now, *found)
    except Refused as refused:
        if request.accept_mimetypes.best == PROBLEM:
            raise
        why, _then = translate_refusal(refused.refusal, refused.facts)
        return _again(partial(page, refused), refused.refusal.status, [why], format_refusal_lines(refused))
    after = then if isinstance(then, str) else then(done)
    return redirect(after, 303) if isinstance(after, str) else after


def _again(page: Callable[[], Any], status: int, why: list[str], said: list[str]) -> Response:
    """A page says `why` beside its form. When somebody was quicker it has that form no more: then the frame does."""
    response = make_response(page())
    if response.status_code != 303:
        _complete(response, why, said)
    response.status_code = status
    return response


def _complete(response: Response, why: Sequence[str] = (), said: Sequence[str] = ()) -> None:
    """Put in at `_UNSAID` what the page does not show itself: why not, and what was written."""
    if response.mimetype != "text/html" or response.is_streamed:
        return
    before, place, after = response.get_data(as_text=True).rpartition(_UNSAID)
    if not place:
        return
    shown = _squeezed(unescape(before + after))
    told = () if any(_squeezed(one) in shown for one in why) else said
    written = _written() if told or ACTED not in request.environ else ()  # else it may have been saved
    lost = [(label, without_identity(typed)) for label, typed in written if _squeezed(typed) not in shown]
    unsure = "unanswered" in g
    unsaid = (
        render_template("_frame/_unsaid.html", lines=told, written=lost, unsure=unsure)
        if told or lost
        else ""
    )
    response.set_data(before + unsaid + after)


def _squeezed(text: str) -> str:
    return "".join(text.split())


def _written() -> Iterator[tuple[str, str]]:
    """The longer texts that were sent, each with its label where a form of this request knows one."""
    known = g.get("long_texts", {})
    others = set() if known else long_names()
    for name, typed in request.form.items():
        if name in known:
            yield known[name].label.text, clean_paragraphs(typed)
        elif (_USUAL.fullmatch(name) or name.rpartition("-")[2] in others) and not _CHOICE.fullmatch(typed):
            yield "", clean_paragraphs(typed)


def _would_be_lost() -> bool:
    """Whether somebody wrote a longer text on a page of ours, which leading them elsewhere would lose."""
    return pressed_here() and request.accept_mimetypes.best != PROBLEM and any(text for _, text in _written())


def init(app: Flask) -> None:
    """Whoever refuses a form of ours, and with whichever page: what was written in it comes back."""

    @app.after_request
    def give_back(response: Response) -> Response:
        if "signed_out" in g and _would_be_lost():
            response = make_response(answer(SIGNED_OUT))
        if response.status_code >= 400 and (g.get("csrf_valid") or g.get("own_expired")):
            _complete(response)
        return response
