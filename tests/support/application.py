"""One application per process, moved from one test's data folder and database to the next's.

Making an application, its rules and its templates takes as long as a short test. What a test did to the one it had
(attributes, settings, what pages keep in memory) is undone before the next test gets it.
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

_KNOWN: dict[tuple[str, ...], tuple[Flask, dict[str, Any]]] = {}


def own(settings: Settings) -> tuple[str, ...]:
    """What an application is made for, but where its data lies."""
    places = (str(settings.home), settings.database_url)
    kind = settings.database_url.split(":")[0]
    return kind, *(said for said in map(str, astuple(settings)) if not said.startswith(places))


@cache
def connect() -> None:
    """What packages ask of each other is registered for good: not only where a test has patched the register."""
    registry.connect()


def new(settings: Settings, clock: Clock) -> Flask:
    """An application of its own."""
    app = made.create_app(settings, clock)
    with app.app_context():
        engines.share_compiled(db.engine)
    return app


def moved(settings: Settings, clock: Clock) -> Flask:
    """The process's application for these settings, as if it had just been made."""
    if own(settings) not in _KNOWN:
        app = new(settings, clock)
        assert app.jinja_env  # made when first asked for; its templates are worth keeping
        before = {name: dict(held) if isinstance(held, dict) else held for name, held in vars(app).items()}
        _KNOWN[own(settings)] = app, before
        return app
    app, before = _KNOWN[own(settings)]
    _undo(app, before)
    app.config["SQLALCHEMY_DATABASE_URI"] = settings.database_url
    app.extensions.update(settings=settings, clock=clock, vault=Vault.at(settings.keys))
    engine = create_engine(settings.database_url, **made._engine_options(settings.database_url))
    engines.share_compiled(engine)
    with app.app_context():
        db.engines[None] = engine  # type: ignore[index]
    return app


def _undo(app: Flask, before: dict[str, Any]) -> None:
    for name in vars(app).keys() - before.keys():
        delattr(app, name)
    for name, held in before.items():
        if isinstance(held, dict):
            now = vars(app)[name]
            now.clear()
            now.update(held)
        else:
            setattr(app, name, held)
