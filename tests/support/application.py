"""Reuse one Flask application per process, pointing it at each test's data folder and database.

Creating an application takes as long as a short test. A test's changes to it are undone before the next.
"""

from __future__ import annotations

from dataclasses import astuple
from functools import cache
from typing import TYPE_CHECKING, Any

from micro_projects import app as made
from micro_projects import registry
from micro_projects.community.people.vault import Vault
from micro_projects.db.engine import create_engine
from micro_projects.extensions import db
from micro_projects.settings import Settings
from support import engines

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.kernel.clock import Clock

BUILT_IN_SETTINGS = (
    "base_url",
    "demo",
    "log_format",
    "metrics_token",
    "secret_key",
    "shared",
    "trusted_proxies",
)
"""The settings that `create_app` builds into an application. The others are read when used, so they can be swapped."""
_APPS: dict[tuple[str, ...], tuple[Flask, dict[str, Any]]] = {}


def cache_key(settings: Settings) -> tuple[str, ...]:
    """Return the cache key for a database state: the settings without the data locations."""
    places = (str(settings.home), settings.database_url)
    kind = settings.database_url.split(":")[0]
    return kind, *(value for value in map(str, astuple(settings)) if not value.startswith(places))


@cache
def connect() -> None:
    """Register all packages' hooks once, before a test can patch the registry and lose them afterwards."""
    registry.connect()


def new(settings: Settings, clock: Clock) -> Flask:
    """Create a new application that shares the process's compiled SQL cache."""
    app = made.create_app(settings, clock)
    with app.app_context():
        engines.share_compiled(db.engine)
    return app


def reuse_app(settings: Settings, clock: Clock, purpose: str = "test") -> Flask:
    """Return the cached application for these settings, reset and pointed at their database and clock.

    One for another `purpose` can be used beside the test's own.
    """
    built_in = (str(getattr(settings, name)) for name in BUILT_IN_SETTINGS)
    key = purpose, settings.database_url.split(":")[0], *built_in
    if key not in _APPS:
        app = new(settings, clock)
        assert app.jinja_env  # create the lazy Jinja environment so that it is kept
        before = {name: dict(held) if isinstance(held, dict) else held for name, held in vars(app).items()}
        _APPS[key] = app, before
        return app
    app, before = _APPS[key]
    _restore_attributes(app, before)
    app.config["SQLALCHEMY_DATABASE_URI"] = settings.database_url
    app.extensions.update(settings=settings, clock=clock, vault=Vault.at(settings.keys))
    engine = create_engine(settings.database_url, **made._build_engine_options(settings.database_url))
    engines.share_compiled(engine)
    with app.app_context():
        db.engines[None] = engine  # type: ignore[index]
    return app


def _restore_attributes(app: Flask, before: dict[str, Any]) -> None:
    """Restore the application's attributes to the snapshot `before`."""
    for name in vars(app).keys() - before.keys():
        delattr(app, name)
    for name, held in before.items():
        if isinstance(held, dict):
            now = vars(app)[name]
            now.clear()
            now.update(held)
        else:
            setattr(app, name, held)
