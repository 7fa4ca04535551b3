"""The current user and the current time."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

from flask import current_app
from flask_login import current_user

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import Clock, real_time

_user: Callable[[], Any] = current_user._get_current_object  # the proxy looks for them at each attribute


def now() -> datetime:
    """What time it is, for pages. An act gets its own from `act()`."""
    clock: Clock = current_app.extensions["clock"]
    return clock.now()


def real_now() -> datetime:
    """What time it is for a phone or a witness: they know nothing of a demo's days."""
    return real_time(current_app.extensions["clock"])


def get_actor() -> Actor:
    """The signed-in person. Call only behind `allow`."""
    actor: Actor = current_user.actor
    return actor


def get_actor_or_none() -> Actor | None:
    """The signed-in person, if somebody is."""
    user = _user()
    return user.actor if user.is_authenticated else None
