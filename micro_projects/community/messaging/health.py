"""Each channel's state and last error, for the administrator's page, the task list, `doctor` and the log."""

from __future__ import annotations

import logging
from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.messaging import queries
from micro_projects.community.messaging.models import ChannelState
from micro_projects.community.messaging.transport import SendError
from micro_projects.extensions import db

MAX_REJECTIONS = 10
"""This many rejected messages in a row are no longer put down to their recipients."""
_log = logging.getLogger(__name__)


def list_states() -> dict[str, ChannelState]:
    query = select(ChannelState).where(ChannelState.channel.in_(queries.channels()))
    return {state.channel: state for state in db.session.scalars(query)} if queries.channels() else {}


def record_results(channel: str, results: Sequence[SendError | None], now: datetime) -> None:
    """Update a channel's state from one batch, in which None is a success."""
    state = _get_state(channel)
    errors = [result for result in results if result is not None]
    if len(errors) < len(results):
        state.succeeded_at = now
        state.failures = 0
    else:
        state.failures += sum(not error.personal for error in errors)
    if errors:
        worst = max(errors, key=lambda error: (error.hold, not (error.for_good or error.throttled)))
        record_error(channel, str(worst), now)
        limit = MAX_REJECTIONS if worst.for_good or worst.throttled else 1
        if worst.hold or state.failures >= limit:
            state.failing_since = state.failing_since or now
            return
    if not state.failures:
        state.failing_since = None


def record_delivery(channel: str) -> None:
    """End a run of rejections: a receipt has confirmed that messages arrive."""
    state = _get_state(channel)
    if state.failing_since is None:
        state.failures = 0


def record_error(channel: str, error: str, now: datetime) -> None:
    """Store a channel's last error and log its code. The rest is the provider's text, which may quote a message."""
    state = _get_state(channel)
    state.failed_at = now
    state.error = error
    _log.warning("channel %s failed: %s (see /delivery)", channel, state.error_code)


def _get_state(channel: str) -> ChannelState:
    state = db.session.get(ChannelState, channel)
    if state is None:
        state = ChannelState(channel=channel, error="", failures=0)
        db.session.add(state)
        db.session.flush()
    return state
