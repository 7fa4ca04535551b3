"""The setup code that protects the first-run page.

`serve` prints it; only its hash is stored, until setup is done.
"""

from __future__ import annotations

import hashlib
import hmac
import os
from datetime import datetime

from flask import current_app, session
from flask_babel import gettext as _

from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.rules import WINDOW, compute_wait_minutes
from micro_projects.kernel import base32
from micro_projects.kernel.refusal import Refused, require
from micro_projects.onboarding import rules
from micro_projects.web.transactions import begin_attempt

_FILE = "founding_code"
_SESSION_KEY = "founding"


def new_code() -> str:
    """Generate a setup code, store its hash in place of any earlier one, and return it grouped for display."""
    code = base32.generate_code(rules.LENGTH)
    path = current_app.extensions["settings"].common / _FILE
    descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    with os.fdopen(descriptor, "w", encoding="utf-8") as file:
        file.write(_hash_code(code))
    return base32.grouped(code, rules.GROUP)


def invitation(address: str) -> str:
    """Generate a new setup code and return the terminal message that gives it and the setup URL."""
    return str(
        _("尚未建立辖区。请打开 %(url)s，输入初始化码 %(code)s", url=f"{address}/start", code=new_code())
    )


def verify_code(code: str, address: str) -> None:
    """Check a typed setup code.

    The right code authorises this browser session; wrong ones are rate-limited by `address`.
    """
    normalized = base32.normalize_code(code)
    require(base32.is_valid_code(normalized, rules.LENGTH), rules.MISTYPED, length=rules.LENGTH)
    if not hmac.compare_digest(_hash_code(normalized), _read_stored_hash()):
        key = people_queries.vault().index("founding", address)
        with begin_attempt() as at:
            minutes = _get_lockout_minutes(key, at)
            require(minutes == 0, rules.WAIT, minutes=minutes)
            people_actions.record_attempts([key], at)
        raise Refused(rules.UNKNOWN_CODE)
    session[_SESSION_KEY] = _read_stored_hash()


def is_open() -> bool:
    """Return whether this browser session has entered the current setup code."""
    stored_hash = _read_stored_hash()
    return bool(stored_hash) and hmac.compare_digest(str(session.get(_SESSION_KEY, "")), stored_hash)


def close() -> None:
    """Delete the setup code and this session's authorisation once setup is done."""
    session.pop(_SESSION_KEY, None)
    (current_app.extensions["settings"].common / _FILE).unlink(missing_ok=True)


def _get_lockout_minutes(key: bytes, at: datetime) -> int:
    return compute_wait_minutes(people_queries.attempts([key], at - WINDOW), at)


def _hash_code(code: str) -> str:
    return hashlib.sha256(f"founding {code}".encode()).hexdigest()


def _read_stored_hash() -> str:
    path = current_app.extensions["settings"].common / _FILE
    return str(path.read_text(encoding="utf-8")) if path.is_file() else ""
