"""Per-worker cache of sessions' live state, for the polling endpoint.

A cached state is used until `get_signals` signals a change, and for at most `TRUSTED` seconds. One query then refreshes
it for all of the worker's clients.
"""

from __future__ import annotations

import hashlib
import json
import threading
import time
from collections import OrderedDict
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from flask import current_app
from markupsafe import Markup
from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.council.live.change_signal import ChangeSignals, get_signals
from micro_projects.deliberation.council.live.console import OpenItem, load_open_item
from micro_projects.deliberation.council.live.models import SessionLive
from micro_projects.deliberation.council.refusals import NO_SESSION
from micro_projects.deliberation.council.sessions import rules, stored_messages
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.web.context import now
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.locale import language

TRUSTED = 3.0
KEPT = 64
"""Maximum number of sessions that a worker caches."""
VIEWS = {
    "wall": "deliberation/council/live/_live_wall.html",
    "phone": "deliberation/council/live/_live_phone.html",
}


@dataclass
class LiveSnapshot:
    """Cached live state of one session, with its ETag and rendered HTML."""

    version: int
    text: str
    mark: bytes | None
    asked: float
    tag: str = ""
    state: dict[str, Any] = field(default_factory=dict)
    drawn: dict[tuple[str, str], str] = field(default_factory=dict)
    """Rendered HTML, cached by view and language."""

    def __post_init__(self) -> None:
        self.state = json.loads(self.text)
        # Include a hash of the state: version numbers can repeat after a backup is restored.
        self.tag = f"{self.version}-{hashlib.sha256(self.text.encode()).hexdigest()[:8]}"

    @property
    def tag_shown(self) -> str:
        """The ETag of this snapshot of a council session's live state, suffixed with the request's language."""
        return f"{self.tag}-{language()}"

    def html(self, view: str) -> Markup:
        """Render the meeting's live state.

        `view` is `wall` or `phone`. The HTML is cached per language and shared by all viewers.
        """
        key = (view, language())
        if key not in self.drawn:
            template = current_app.jinja_env.get_template(VIEWS[view])
            self.drawn[key] = template.render(
                live_state=self.state,
                open_item=self._load_open_item() if view == "wall" else None,
                format_message=stored_messages.format_stored_message,
                rules=rules,
                lang=language(),
                **INSTANTS,
            )
        return Markup(self.drawn[key])  # nosec B704 - drawn by a template of ours, escaped there

    def _load_open_item(self) -> OpenItem | None:
        """Load what only the projector shows; in the stored state, every phone would download it with each vote."""
        return load_open_item(self.state["code"]) if self.state["current"] else None


def hour(instant: str, seconds: bool = False) -> str:
    """Format an ISO 8601 timestamp as local time: ``15:42``, or ``15:42:30`` with `seconds`."""
    local = datetime.fromisoformat(instant).astimezone(ZONE)
    return f"{local:%H:%M:%S}" if seconds else f"{local:%H:%M}"


INSTANTS = {"when": datetime.fromisoformat, "hour": hour}
"""Template helpers for the timestamps in the live state."""


class LiveStateCache:
    """Thread-safe cache of the live state of recently polled sessions, one per worker."""

    def __init__(self, rung: ChangeSignals) -> None:
        self._bells = rung
        self._known: OrderedDict[str, LiveSnapshot] = OrderedDict()
        self._lock = threading.Lock()
        self._asking: dict[str, threading.Lock] = {}

    def newest(self, code: str) -> LiveSnapshot:
        """Return the cached live state, letting a single thread reload it if it is stale."""
        cached = self._fresh(code)
        if cached is not None:
            return cached
        with self._lock:
            reload_lock = self._asking.setdefault(code, threading.Lock())
        try:
            with reload_lock:
                return self._fresh(code) or self._ask(code)
        finally:
            with self._lock:
                if not reload_lock.locked():
                    self._asking.pop(code, None)

    def _fresh(self, code: str) -> LiveSnapshot | None:
        """Return a council session's cached live state, or None if it is missing, expired or signalled as changed."""
        cached = self._known.get(code)
        if cached is None or cached.mark is None or time.monotonic() - cached.asked >= TRUSTED:
            return None
        return cached if cached.mark == self._bells.mark(code) else None

    def _ask(self, code: str) -> LiveSnapshot:
        """Load and cache the live state, evicting the oldest entries."""
        # read the marker first, so that a concurrent change triggers another reload
        mark = self._bells.mark(code)
        at = time.monotonic()
        version, text = read(code)
        cached = self._known.get(code)
        if cached is None or (cached.version, cached.text) != (version, text):
            cached = LiveSnapshot(version, text, mark, at)
        cached.mark = mark
        cached.asked = at
        with self._lock:
            self._known[code] = cached
            self._known.move_to_end(code)
            while len(self._known) > KEPT:
                self._known.popitem(last=False)
        return cached


def read(code: str) -> tuple[int, str]:
    """Query a session's live state and return (version, JSON text). Raises `Refused` (404) if there is none."""
    query = (
        select(SessionLive.version, SessionLive.state)
        .join(SubjectRow, SubjectRow.id == SessionLive.session_id)
        .where(SubjectRow.kind == "session", SubjectRow.code == code)
    )
    row = require_found(db.session.execute(query).first(), NO_SESSION)
    return row[0], row[1]


def newest(code: str) -> LiveSnapshot:
    """Return a session's live state from this worker's cache.

    Call it before any other query in the request: what it loads is served to other clients, so it must not come
    from an older database snapshot.
    """
    watch = current_app.extensions.get("session_watch")
    if watch is None:
        watch = current_app.extensions.setdefault("session_watch", LiveStateCache(get_signals()))
    snapshot: LiveSnapshot = watch.newest(code)
    return snapshot


def build_template_context(code: str) -> dict[str, Any]:
    """Return the template variables for a page that polls a session: live state, server time and time helpers.

    Bypasses the cache: a page given a newer ETag than its own content would never refresh.
    """
    return {"snapshot": LiveSnapshot(*read(code), None, 0.0), "now": now(), **INSTANTS}
