"""Idempotent form submission: a repeated submission writes nothing and redirects to the same place.

Each rendered page has a random token that its forms submit. In `PAGE` mode, the same data with the same token is a
duplicate, whichever process receives it. Going back may re-render the page with a new token, so forms that create
records use `WORDS` mode: the same data from the same session within some minutes is a duplicate. Never used for
ballots, which must leave no trace.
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
from micro_projects.web.logout_marker import get_sign_out_prefix, read_turn
from micro_projects.web.models import SentForm

PAGE = "page"
WORDS = "words"
ONCE = "once"
"""Name of the field holding the page token."""
FIRST = "once-first"
"""Name of the field in which a confirmation page identifies the original submission; both count as one."""
SAME = timedelta(minutes=10)
"""How long identical data counts as a duplicate in `WORDS` mode."""
KEPT = timedelta(days=2)
"""Retention of submission digests; longer than a form stays valid (`WTF_CSRF_TIME_LIMIT`)."""
FORGOTTEN = 200
"""Maximum expired digests deleted per submission, to keep the write lock short."""
DONE_BEFORE = Refusal(
    "done_before",
    N_("该表单此前已提交成功，本次未重复办理。"),
    N_("请返回上一页，刷新后查看。"),
    409,
)
_LED = "led"
_ANEW = "anew"


class DuplicateSubmission(Exception):  # noqa: N818 - an answer, not an error
    """The form was already processed, so nothing is written again."""


def require_new(what: str, now: datetime) -> None:
    """Record the current submission, or raise `DuplicateSubmission` if it is a duplicate in mode `what` (`PAGE` or
    `WORDS`). Call inside a write transaction. Requests without a page token are not checked.
    """
    if not has_request_context() or not request.form.get(ONCE):
        return
    if _is_duplicate(what, now):
        raise DuplicateSubmission
    digest = bytes.fromhex(g.sent)
    execute = db.session.connection().execute
    execute(*_build_cleanup(digest, now - KEPT))
    execute(_INSERT_SUBMISSION, {"digest": digest, "at": now})


def reject_duplicate(now: datetime) -> None:
    """Raise `DuplicateSubmission` if this page's form was processed; else identify it for its confirmation page."""
    if request.form.get(ONCE) and _is_duplicate(PAGE, now):
        raise DuplicateSubmission


def record_submission(now: datetime) -> tuple[str, datetime | None]:
    """Record the submission; return an id shared by its duplicates, and the first one's time (None if this is the
    first).

    For forms whose result only the browser stores, so that a duplicate must reproduce it.
    """
    try:
        require_new(PAGE, now)
    except DuplicateSubmission:
        return g.sent, db.session.scalar(*_select_submitted_at(bytes.fromhex(g.sent)))
    return g.get("sent") or secrets.token_hex(32), None


def was_done(now: datetime) -> bool:
    """Return whether the current form was already processed, which may be why it is now refused. Writes nothing."""
    page_token = g.get("csrf_valid") and request.form.get(ONCE)
    return bool(page_token) and (_is_duplicate(PAGE, now) or _is_duplicate(WORDS, now))


def forget_submissions() -> None:
    """Reset this session's duplicate detection, so that a removed record can be added again."""
    session[_ANEW] = secrets.token_urlsafe(6)


def _is_duplicate(mode: str, now: datetime) -> bool:
    """Compare by rendered page (`PAGE`) or by recent data (`WORDS`), and store the digest in `g.sent`."""
    digest = _hash_submission(mode)
    g.sent = digest.hex()
    submitted_at = db.session.connection().execute(*_select_submitted_at(digest)).scalar()
    return submitted_at is not None and (mode == PAGE or now - submitted_at < SAME)


_SUBMISSIONS = cast(Table, SentForm.__table__)
_INSERT_SUBMISSION = insert(_SUBMISSIONS)


@built_once
def _select_submitted_at(sent: bytes) -> Select[datetime]:
    return select(_SUBMISSIONS.c.at).where(_SUBMISSIONS.c.digest == sent)


@built_once
def _build_cleanup(sent: bytes, before: datetime) -> Delete:
    expired = (
        select(_SUBMISSIONS.c.digest)
        .where(_SUBMISSIONS.c.at < before)
        .order_by(_SUBMISSIONS.c.at)
        .limit(FORGOTTEN)
        .subquery()
    )
    return delete(_SUBMISSIONS).where(
        _SUBMISSIONS.c.digest.in_(select(expired).union_all(select(type_coerce(sent, LargeBinary))))
    )


def _hash_submission(mode: str) -> bytes:
    """Hash the path, data and files, with the page token if `mode` is `PAGE`, else with the session."""
    if mode == PAGE and re.fullmatch("[0-9a-f]{64}", request.form.get(FIRST, "")):
        return bytes.fromhex(request.form[FIRST])
    internal_fields = {"csrf_token", ONCE}
    scope_token = (
        request.form[ONCE] if mode == PAGE else session.get("csrf_token", "") + session.get(_ANEW, "")
    )
    fields = [
        (name, value) for name, value in request.values.items(multi=True) if name not in internal_fields
    ]  # also ?rank=, ?resident=
    files = [(name, file.filename, _measure_upload(file)) for name, file in request.files.items(multi=True)]
    return hashlib.sha256(json.dumps([scope_token, request.path, fields, files]).encode()).digest()


def _measure_upload(file: FileStorage) -> int:
    size = file.stream.seek(0, 2)
    file.stream.seek(0)
    return size


def has_signed_out_since_render() -> bool:
    """Return whether a turn ended in this browser, as by signing out, after the submitted form's page was rendered."""
    return not request.form.get(ONCE, "").startswith(get_sign_out_prefix())


def get_original_redirect() -> str:
    """Return the URL that the original submission redirected to, or "" if the browser never received that response."""
    digest, url = session.get(_LED, ("", ""))
    return str(url) if digest == g.sent else ""


def init(app: Flask) -> None:
    app.add_template_global(read_turn)

    @app.template_global("page_number")
    def page_number() -> str:
        """Return the page's random token, which its forms submit so that duplicates can be detected."""
        if "page_number" not in g:
            g.page_number = get_sign_out_prefix() + secrets.token_urlsafe(9)
        return str(g.page_number)

    @app.after_request
    def led(response: Response) -> Response:
        """Remember where a form redirected, so that a duplicate submission can go there too."""
        if "sent" in g and response.status_code == 303 and session.get(_LED, ("",))[0] != g.sent:
            session[_LED] = [g.sent, response.location]
        return response
