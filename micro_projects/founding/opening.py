"""The code that opens the first page: printed once by `serve`, kept as its hash beside the keys, gone once founded."""

from __future__ import annotations

import hashlib
import hmac
import os
from datetime import datetime

from flask import current_app, session
from flask_babel import gettext as _

from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people
from micro_projects.community.people.rules import WINDOW, compute_wait_minutes
from micro_projects.founding import rules
from micro_projects.kernel import base32
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.transactions import begin_attempt

_FILE = "founding_code"
_OPENED = "founding"


def new_code() -> str:
    """A fresh code, in groups for reading; an earlier one serves no more."""
    code = base32.generate_code(rules.LENGTH)
    path = current_app.extensions["settings"].common / _FILE
    descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    with os.fdopen(descriptor, "w", encoding="utf-8") as file:
        file.write(_hash(code))
    return base32.grouped(code, rules.GROUP)


def invitation(address: str) -> str:
    """What the terminal says while there is no district: where to go, with which code."""
    return str(
        _("这里还没有辖区。打开 %(url)s，输入初始化码 %(code)s", url=f"{address}/start", code=new_code())
    )


def typed(code: str, address: str) -> None:
    """Open the page for this browser; refused, and counted, when it is another code."""
    plain = base32.normalize_code(code)
    require(base32.is_valid_code(plain, rules.LENGTH), rules.MISTYPED, length=rules.LENGTH)
    if not hmac.compare_digest(_hash(plain), _kept()):
        key = people.vault().index("founding", address)
        with begin_attempt() as at:
            minutes = _wait(key, at)
            require(minutes == 0, rules.WAIT, minutes=minutes)
            people_actions.record_attempts([key], at)
        raise Refused(rules.UNKNOWN_CODE)
    session[_OPENED] = _kept()


def is_open() -> bool:
    """Whether this browser typed the code that is in force."""
    kept = _kept()
    return bool(kept) and hmac.compare_digest(str(session.get(_OPENED, "")), kept)


def close() -> None:
    """The district is founded: the page opens no more."""
    session.pop(_OPENED, None)
    (current_app.extensions["settings"].common / _FILE).unlink(missing_ok=True)


def _wait(key: bytes, at: datetime) -> int:
    return compute_wait_minutes(people.attempts([key], at - WINDOW), at)


def _hash(code: str) -> str:
    return hashlib.sha256(f"founding {code}".encode()).hexdigest()


def _kept() -> str:
    path = current_app.extensions["settings"].common / _FILE
    return str(path.read_text(encoding="utf-8")) if path.is_file() else ""
