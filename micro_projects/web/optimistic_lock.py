"""Optimistic locking for forms, so that users sign, approve or edit the version they saw.

The view calls `record_version`, the form submits its hash, and the write calls `require_unchanged`. A form that
replaces stored values uses `record_values` and `guard_edit`, which also show the user what was saved meanwhile.
"""

from __future__ import annotations

import hashlib
import secrets
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from urllib.parse import unquote, urlsplit

from flask import Flask, g, request, session

from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.web.field_values import (
    describe_value,
    fill_field,
    flatten_values,
    iter_fields,
    spell_value,
)
from micro_projects.web.forms import Form

Values = Mapping[str, object]

SHOWN = "page-shown"
"""Name of the field holding the version hash."""
CHANGED = Refusal(
    "changed_since_shown",
    N_("您打开页面后内容已发生变化，本次操作未保存。"),
    N_("请阅读最新内容后再作决定。"),
    409,
)
_OWN_SAVES = "own_saves"
"""Session key of fingerprints, each of a page and the state in which it left its record."""
_OWN_SAVES_KEPT = 8


def record_version(what: int | str) -> None:
    """Record the version being rendered, so that the page's forms submit its hash."""
    g.shown = hash_version(what)


def is_unchanged(what: int | str) -> bool:
    """Return whether the form was rendered from version `what`; true if it carries no version hash."""
    return SHOWN not in request.form or _split_token()[0] == hash_version(what)


def require_unchanged(what: int | str) -> None:
    """Refuse a form rendered from a version other than `what`. Call this inside the write transaction."""
    unchanged = is_unchanged(what)
    if not unchanged:
        g.told_of_change = True
    require(unchanged, CHANGED)


def hash_version(what: int | str) -> str:
    """Return the short hash of a version, as submitted in the `SHOWN` field."""
    return hashlib.sha256(str(what).encode()).hexdigest()[:10]


def record_values(values: Values, action: str = "") -> Values:
    """Record and return the stored values, by field name, that the page's form posting to `action` would replace."""
    g.setdefault("shown_values", {})[_get_target(action)] = "-".join(_hash_values(values))
    return values


@contextmanager
def guard_edit(
    form: Form,
    read_values: Callable[[], Values],
    *,
    version: Callable[[], int | str] | None = None,
    labels: Mapping[str, str] | None = None,
) -> Iterator[None]:
    """Raise `Refused` (409) if the block would undo something saved since the form was rendered.

    Use inside the write transaction, or as a decorator of the function that runs there. `read_values` reads afresh
    what `record_values` was given, and `version` what `record_version` was. `labels` names values that have no field.
    """

    def fingerprint() -> str:
        hashes = _hash_values(read_values())
        return hash_version(repr((request.path, request.form[SHOWN], hashes, version and version())))

    has_values = bool(_split_token()[1])
    # A page reached with the Back button may replace what it saved itself.
    if not (has_values and fingerprint() in session.get(_OWN_SAVES, ())):
        if has_values:
            _require_same_values(form, read_values(), labels or {})
        if version:
            require_unchanged(version())
    yield
    if has_values:
        with suppress(Refused):  # the save may have put the record out of this form's reach
            session[_OWN_SAVES] = [*session.get(_OWN_SAVES, ()), fingerprint()][-_OWN_SAVES_KEPT:]


def _require_same_values(form: Form, values: Values, labels: Mapping[str, str]) -> None:
    """Refuse if a value changed to something not typed; the page then refills the untouched fields."""
    stored = flatten_values(values)
    submitted_hashes = _split_token()[1].partition(".")[2].split("-")
    shown = dict(zip(sorted(stored), submitted_hashes, strict=False))
    fields = {name: (label, field) for name, label, field in iter_fields(form)}
    typed = {name: _hash_value(field.data) for name, (_label, field) in fields.items()}
    changed = {
        name: value
        for name, value in stored.items()
        if _hash_value(value) not in (shown.get(name), typed.get(name))
    }
    if not changed and len(submitted_hashes) == max(len(stored), 1):
        return
    g.saved_meanwhile = [
        (label, spell_value(changed[name])) for name, label in labels.items() if changed.get(name)
    ]
    for name, (label, field) in fields.items():
        if name in changed:
            g.saved_meanwhile.append((label, describe_value(field, changed[name])))
            if typed[name] == shown.get(name):
                fill_field(field, changed[name])
                g.setdefault("unedited_fields", set()).add(field.name)
    g.told_of_change = True
    g.told_of_values = "-".join(_hash_values(values))
    raise Refused(CHANGED)


def _hash_value(value: object) -> str:
    return hash_version(spell_value(value))


def _hash_values(values: Values) -> list[str]:
    stored = flatten_values(values)
    return [_hash_value(stored[name]) for name in sorted(stored)]


def _split_token() -> tuple[str, str]:
    """Split the submitted ``<version hash>.<page>.<value hashes>`` at its first dot, if it has one."""
    version_hash, _dot, values_part = request.form.get(SHOWN, "").partition(".")
    return version_hash, values_part


def _get_target(action: str) -> str:
    """Return the path that a form posts to; "" if it names none."""
    return unquote(urlsplit(action).path)


def _is_submitted_form(action: str) -> bool:
    return SHOWN in request.form and _get_target(action) in ("", request.script_root + request.path)


def _find_value_hashes(action: str) -> str | None:
    """Return what `record_values` recorded for the form posting to `action`."""
    recorded: dict[str, str] = g.get("shown_values", {})
    target = _get_target(action)
    return recorded.get(target, recorded.get("") if target == request.script_root + request.path else None)


def init(app: Flask) -> None:
    app.add_template_global(record_values)

    @app.template_global("page_shown")
    def page_shown(action: str = "") -> str:
        """Return the form's lock token, if any. One redisplayed for an unrelated error keeps its token."""
        version_hash: str = g.get("shown", "")
        is_submitted = _is_submitted_form(action)
        if version_hash and is_submitted and "told_of_change" not in g:
            version_hash = _split_token()[0]
        value_hashes = _find_value_hashes(action)
        if value_hashes is None:
            return version_hash
        if is_submitted and "told_of_values" not in g and _split_token()[1]:
            return f"{version_hash}.{_split_token()[1]}"
        if is_submitted:
            value_hashes = g.get("told_of_values", value_hashes)
        return f"{version_hash}.{g.setdefault('edit_page', secrets.token_hex(4))}.{value_hashes}"

    @app.template_global("list_saved_meanwhile")
    def list_saved_meanwhile(action: str = "") -> list[tuple[str, str]]:
        """Return (label, value) for the newer values that made `guard_edit` refuse the form posting to `action`."""
        is_refused = "saved_meanwhile" in g and _is_submitted_form(action)
        return g.saved_meanwhile if is_refused and _find_value_hashes(action) is not None else []
