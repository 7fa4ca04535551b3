"""Preview before publishing: users confirm exactly what an action will add to the public log.

Such views use ``with publish() as now:`` instead of `begin_write`. The first submission runs the action, rolls it
back and shows the disclosures. The confirmation carries their digest and commits only if it still matches;
otherwise the preview is shown again.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import replace
from datetime import datetime
from functools import wraps
from typing import Any, cast

from flask import Flask, current_app, g, redirect, request
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from itsdangerous import BadSignature, URLSafeTimedSerializer

from micro_projects.kernel import canonical, pii, text
from micro_projects.kernel.refusal import N_, Refusal, Refused
from micro_projects.web import hookspecs
from micro_projects.web.context import get_actor_or_none, now
from micro_projects.web.idempotency import FIRST, ONCE, PAGE, reject_duplicate
from micro_projects.web.pending_disclosure import PublicPage, WouldPublish
from micro_projects.web.security import FORM_PAGE_FIELD, referring_path, same_site
from micro_projects.web.transactions import begin_write

# Field names on the preview page: the digest, the back button and the originating URL.
SEEN = "preview-seen"
BACK = "preview-back"
FROM = FORM_PAGE_FIELD
WANTED = "preview-wanted"
"""Name of the button that asks for a preview where it is optional."""
ASK = "ask-first"
"""Name of the field by which the site's own forms ask to see warnings first. A program's post, without it, acts."""
KEPT = "-kept"
"""Suffix of the field that refers to a file uploaded before the preview."""
KEPT_SECONDS = 6 * 3600
_INTERNAL_FIELDS = frozenset({SEEN, BACK, FROM, ASK, ONCE, FIRST, "csrf_token"})

NOT_YET = Refusal(
    "not_published_yet",
    N_("内容尚未公开，未作任何更改。"),
    N_("请修改后重新提交，公开前可再次预览。"),
    200,
)
DECLINE_IS_FINAL = N_("退回后无法恢复。如仍需办理，须重新提出。")
REMOVAL_IS_FINAL = N_("照片或文件删除后无法恢复。如仍需使用，请重新上传。")


class PreviewRequired(Exception):  # noqa: N818 - an answer, not an error
    """The action was rolled back because the user has not yet confirmed its disclosures; shows the preview page."""

    def __init__(self, would: tuple[WouldPublish, ...], digest: str, changed: bool) -> None:
        """`digest` hashes what it `would` publish; `changed` means a confirmed preview no longer matches."""
        super().__init__(digest)
        self.would = would
        self.digest = digest
        self.changed = changed


class GoBack(Refused):
    """The user left the preview to edit the form."""


_collected: ContextVar[list[WouldPublish] | None] = ContextVar("would_publish", default=None)


def collect_disclosure(one: WouldPublish) -> None:
    """Collect an entry that the action would publish; do nothing unless a preview is being collected."""
    collected = _collected.get()
    if collected is not None:
        collected.append(one)


def show_page(kind: str, build: Callable[[], PublicPage]) -> None:
    """Preview this kind as its own page shows it; `build` runs only if shown, before the rollback."""
    if is_collecting():
        g.setdefault("preview_pages", {})[kind] = build


def show_latest_as(build: Callable[[], PublicPage]) -> None:
    """Like `show_page`, for only the disclosure just made, where an action makes several of its kind."""
    if collected := _collected.get():
        collected[-1] = replace(collected[-1], page=build())


def _add_pages(disclosures: Sequence[WouldPublish]) -> tuple[WouldPublish, ...]:
    builders = g.pop("preview_pages", {})
    return tuple(
        replace(entry, page=builders[entry.kind]()) if entry.kind in builders else entry
        for entry in disclosures
    )


def show_text(words: str) -> None:
    """Add to the preview a text that becomes public on its own page, outside the log."""
    g.preview_text = words


def add_warning(warning: str) -> None:
    """Head the preview with a likely slip or a consequence. Even an action that discloses nothing then asks first."""
    if warning not in g.setdefault("preview_warnings", []):
        g.preview_warnings.append(warning)


def label_preview(action: str) -> str:
    """Label a button that always leads to the preview. Templates use the filter ``previewed``."""
    return str(_("%(action)s（先预览）", action=action))


def is_collecting() -> bool:
    """Return whether the current action's disclosures and warnings are collected for a preview."""
    return _collected.get() is not None


def digest_of(would: tuple[WouldPublish, ...]) -> str:
    """Return the SHA-256 hex digest of the disclosures, which the confirmation must submit."""
    return hashlib.sha256(canonical.dump([disclosure.told() for disclosure in would])).hexdigest()


@contextmanager
def publish(
    read: Sequence[str] | None = None, *, always: bool = False, optional: bool = False
) -> Iterator[datetime]:
    """Open a write transaction that commits only if the user has previewed its disclosures, or it has none.

    Otherwise it rolls back and raises `PreviewRequired`. Raises `GoBack` if the user clicked Back on the preview.
    For forms filled in offline, `read` holds the summaries that the phone displayed, which are compared instead of
    the digest. `always` asks for confirmation even if nothing is disclosed. An `optional` preview is shown only
    if the user asks for it.
    """
    if BACK in request.form:
        raise GoBack(NOT_YET)
    for leftover in ("preview_warnings", "preview_pages", "preview_photos"):
        g.pop(leftover, None)
    with begin_write(once=PAGE) as at:
        with guard_disclosures() as disclosures:
            yield at
        is_warned = ASK in request.form and bool(g.get("preview_warnings"))
        if optional and WANTED not in request.form and not is_warned:
            return
        digest = digest_of(tuple(disclosures))
        if (disclosures or always or is_warned) and not (
            request.form.get(SEEN) == digest if read is None else _matches_texts_read(disclosures, read)
        ):
            raise PreviewRequired(_add_pages(disclosures), digest, SEEN in request.form)


def ask_first[View: Callable[..., Any]](consequence: str) -> Callable[[View], View]:
    """Confirm `consequence` first. Unlike `publish`, it has no trial run, so reveals nothing sealed."""

    def decorate(view: View) -> View:
        @wraps(view)
        def confirm(*args: Any, **kwargs: Any) -> Any:
            if BACK in request.form:
                raise GoBack(NOT_YET)
            if ASK in request.form and SEEN not in request.form:
                reject_duplicate(now())
                add_warning(_(consequence))
                raise PreviewRequired((), digest_of(()), False)
            return view(*args, **kwargs)

        return cast(View, confirm)

    return decorate


@contextmanager
def guard_disclosures() -> Iterator[list[WouldPublish]]:
    """Collect the block's disclosures, and refuse any with a submitted phone or ID number. Use inside a transaction."""
    disclosures: list[WouldPublish] = []
    token = _collected.set(disclosures)
    try:
        yield disclosures
        _reject_personal_numbers(disclosures)
    finally:
        _collected.reset(token)


def _list_submitted_texts() -> Iterator[str]:
    yield from (value for name, value in request.form.items(multi=True) if name not in _INTERNAL_FIELDS)
    pending = [request.get_json(silent=True)]
    while pending:
        value = pending.pop()
        if isinstance(value, dict | list):
            pending.extend(value.values() if isinstance(value, dict) else value)
        elif value is not None:
            yield str(value)


def _reject_personal_numbers(disclosures: Sequence[WouldPublish]) -> None:
    submitted_numbers = [match for submitted in _list_submitted_texts() for match in pii.numbers(submitted)]
    if submitted_numbers:
        public_text = pii.bare(canonical.dump([disclosure.told() for disclosure in disclosures]).decode())
        pii.require_no_personal_numbers(*(number for number in submitted_numbers if number in public_text))


def _matches_texts_read(disclosures: Sequence[WouldPublish], texts_read: Sequence[str]) -> bool:
    """Return whether the disclosures' summaries equal the texts that the user saw offline."""
    return [text.clean_paragraphs(disclosure.sentence.chinese()) for disclosure in disclosures] == [
        text.clean_paragraphs(line) for line in texts_read
    ]


# Carry uploads across the preview


def keep_file(field: str, known: Mapping[str, Any]) -> None:
    """Remember a stored upload for the next page, as a token signed for this user and URL."""
    g.setdefault("preview_files", {})[field + KEPT] = _build_signer().dumps(
        [_get_person_id(), request.path, dict(known)]
    )


def get_upload_hidden_field(field: str) -> tuple[str, str] | None:
    """Return the (name, value) of the hidden field that carries the field's stored upload, or None."""
    tokens: dict[str, str] = g.get("preview_files", {})
    return (field + KEPT, tokens[field + KEPT]) if field + KEPT in tokens else None


def load_carried_upload(field: str) -> dict[str, Any] | None:
    """Return None if the token is absent, expired, or for another user or URL."""
    token = request.form.get(field + KEPT)
    if not token:
        return None
    try:
        person_id, path, details = _build_signer().loads(token, max_age=KEPT_SECONDS)
    except BadSignature, ValueError:
        return None
    return dict(details) if (person_id, path) == (_get_person_id(), request.path) else None


def _build_signer() -> URLSafeTimedSerializer:
    return URLSafeTimedSerializer(str(current_app.secret_key), salt="preview-file")


def _get_person_id() -> str | None:
    person = get_actor_or_none()
    return str(person.person_id) if person else None


# Preview page


def init(app: Flask) -> None:
    app.add_template_filter(label_preview, "previewed")

    @app.errorhandler(PreviewRequired)
    def unseen(error: PreviewRequired) -> ResponseReturnValue:
        page = hookspecs.render_disclosure_preview(error.would, error.changed, list_hidden_fields(error))
        return page, 200

    @app.errorhandler(GoBack)
    def back(error: GoBack) -> ResponseReturnValue:
        return redirect(same_site(request.form.get(FROM), "/"), 303)


def list_hidden_fields(error: PreviewRequired) -> list[tuple[str, str]]:
    """Return the preview page's hidden fields: the submitted data, upload tokens, originating URL and digest."""
    fields = [
        (name, value)
        for name, value in request.form.items(multi=True)
        if name not in _INTERNAL_FIELDS and not name.endswith(KEPT)
    ]
    origin = request.form.get(FROM) or referring_path() or request.path
    first_submission = [(FIRST, g.sent)] if "sent" in g else []
    return [
        *fields,
        *g.get("preview_files", {}).items(),
        *first_submission,
        (FROM, origin),
        (SEEN, error.digest),
    ]
