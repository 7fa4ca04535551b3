"""The current user and the current time."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

from flask import current_app
from flask_login import current_user

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import Clock, real_time

_get_current_user: Callable[[], Any] = (
    current_user._get_current_object
)  # avoids a proxy lookup on every attribute access


def now() -> datetime:
    """Return the application clock's time, for display. Writes use the time yielded by `begin_write`."""
    clock: Clock = current_app.extensions["clock"]
    return clock.now()


def real_now() -> datetime:
    """Return the real time. Ignore any demo offset, for external parties such as authenticator apps and witnesses."""
    return real_time(current_app.extensions["clock"])


def get_actor() -> Actor:
    """Return the signed-in user's `Actor`. Call only in views where `allow` requires sign-in."""
    actor: Actor = current_user.actor
    return actor


def get_actor_or_none() -> Actor | None:
    """Return the signed-in user's `Actor`, or None if anonymous, as a limited phone is on some public pages."""
    user = _get_current_user()
    return user.actor if user.is_authenticated and not (user.limit and user.limit.hides_user()) else None
