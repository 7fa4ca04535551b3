"""What a form does is done once: pressed twice, or again after "back", it leads where it led.

Each page that is drawn has a number of its own, which its forms send along: the same words from the same page are one
press (`PAGE`), whichever process it reaches. A browser that goes back may draw the page anew and fill in what was
typed; where something is added, the same words from the same browser are therefore one for some minutes (`WORDS`).
Never for a vote: it may be cast again, and nothing of it is kept.
"""

from __future__ import annotations

import hashlib
import json
import re
import secrets
from datetime import datetime, timedelta
from typing import cast

from flask import Flask, Response, g, has_request_context, request, session
from sqlalchemy import Delete, LargeBinary, Select, Table, delete, insert, select, type_coerce
from werkzeug.datastructures import FileStorage

from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.web.logout_marker import last_leaving
from micro_projects.web.models import SentForm

PAGE, WORDS = "page", "words"
ONCE = "once"
"""The field with the page's number."""
FIRST = "once-first"
"""The field in which a page that asks again says which form it completes: the two are one press."""
SAME = timedelta(minutes=10)
"""For how long the same words are the same press."""
KEPT = timedelta(days=2)
"""Longer than a form can be sent (`WTF_CSRF_TIME_LIMIT`)."""
FORGOTTEN = 200
"""So many older ones go with each form: a busy day's all at once would hold everybody up."""
DONE_BEFORE = Refusal(
    "done_before",
    N_("这份表单刚才已经收到，办好了；没有重复办理。"),
    N_("请返回上一页，刷新后就能看到。"),
    409,
)
_LED, _ANEW = "led", "anew"


class SentBefore(Exception):  # noqa: N818 - an answer, not an error
    """This very form was done already; nothing is done again."""


def require_new(what: str, now: datetime) -> None:
    """Within an act: note the form in hand, or raise `SentBefore`. Programs, which send no number, may repeat."""
    if not has_request_context() or not request.form.get(ONCE):
        return
    if _is_known(what, now):
        raise SentBefore
    digest, ask = bytes.fromhex(g.sent), db.session.connection().execute
    ask(*_forget(digest, now - KEPT))
    ask(_NOTE, {"digest": digest, "at": now})


def first_press(now: datetime) -> tuple[str, datetime | None]:
    """`require_new` for a form whose answer only the browser keeps, which a second press must therefore give again.

    A word that is the same for both presses, and when the first was, if this is the second.
    """
    try:
        require_new(PAGE, now)
    except SentBefore:
        return g.sent, db.session.scalar(*_when(bytes.fromhex(g.sent)))
    return g.get("sent") or secrets.token_hex(32), None


def was_done(now: datetime) -> bool:
    """Outside an act: whether the form in hand was done before, which may be just why its page refuses it now."""
    numbered = g.get("csrf_valid") and request.form.get(ONCE)
    return bool(numbered) and (_is_known(PAGE, now) or _is_known(WORDS, now))


def forget_submissions() -> None:
    """This browser takes away what a form added: the same words after that are meant anew."""
    session[_ANEW] = secrets.token_urlsafe(6)


def _is_known(what: str, now: datetime) -> bool:
    digest = _digest(what)
    g.sent = digest.hex()
    before = db.session.connection().execute(*_when(digest)).scalar()
    return before is not None and (what == PAGE or now - before < SAME)


_SENT = cast(Table, SentForm.__table__)
_NOTE = insert(_SENT)


@built_once
def _when(sent: bytes) -> Select[datetime]:
    return select(_SENT.c.at).where(_SENT.c.digest == sent)


@built_once
def _forget(sent: bytes, before: datetime) -> Delete:
    old = select(_SENT.c.digest).where(_SENT.c.at < before).order_by(_SENT.c.at).limit(FORGOTTEN).subquery()
    return delete(_SENT).where(
        _SENT.c.digest.in_(select(old).union_all(select(type_coerce(sent, LargeBinary))))
    )


def _digest(what: str) -> bytes:
    if what == PAGE and re.fullmatch("[0-9a-f]{64}", request.form.get(FIRST, "")):
        return bytes.fromhex(request.form[FIRST])
    ours = {"csrf_token", ONCE}
    whose = request.form[ONCE] if what == PAGE else session.get("csrf_token", "") + session.get(_ANEW, "")
    typed = [(k, v) for k, v in request.values.items(multi=True) if k not in ours]  # also ?rank=, ?resident=
    files = [(k, f.filename, _size(f)) for k, f in request.files.items(multi=True)]
    return hashlib.sha256(json.dumps([whose, request.path, typed, files]).encode()).digest()


def _size(file: FileStorage) -> int:
    size = file.stream.seek(0, 2)
    file.stream.seek(0)
    return size


def was_left() -> bool:
    """Whether somebody has left this browser since the page of the form in hand was drawn."""
    return not request.form.get(ONCE, "").startswith(last_leaving())


def where_it_led() -> str:
    """Where the first press led, as the browser was told; empty when it did not wait for that."""
    sent, where = session.get(_LED, ("", ""))
    return str(where) if sent == g.sent else ""


def init(app: Flask) -> None:
    """Number the pages; remember, in the sign-in of whoever sent the last form, where it led."""

    @app.template_global("page_number")
    def page_number() -> str:
        if "page_number" not in g:
            g.page_number = last_leaving() + secrets.token_urlsafe(9)
        return str(g.page_number)

    @app.after_request
    def led(response: Response) -> Response:
        if "sent" in g and response.status_code == 303 and session.get(_LED, ("",))[0] != g.sent:
            session[_LED] = [g.sent, response.location]
        return response
