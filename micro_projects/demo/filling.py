"""The demo community: last year's closed cycle and this year's in its proposing window, played by visitors."""

from __future__ import annotations

from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path
from typing import TYPE_CHECKING

from flask import Flask
from sqlalchemy import Engine, inspect, select, update

from micro_projects.app import TICK_MARK
from micro_projects.community.people.actions import hash_password
from micro_projects.community.people.models import Account
from micro_projects.community.people.vault import Vault
from micro_projects.community.places.models import Place
from micro_projects.demo import moving, positions, snapshot
from micro_projects.disclosure.signing import keys as log_keys
from micro_projects.extensions import db
from micro_projects.kernel.clock import Clock, KeptClock, ManualClock
from micro_projects.ops.startup import SERVED
from micro_projects.settings import Settings, WrongSetting
from micro_projects.web.transactions import begin_write

if TYPE_CHECKING:
    import httpx

BEGUN = "demo_begun"
"""A file in the home folder while the community is filled: half a community is begun anew, never served."""


def is_broken_off(home: Path) -> bool:
    """Whether a filling was stopped half-way."""
    return (home / BEGUN).exists()


def forget(engine: Engine) -> None:
    """Take everything out of a database whose filling was broken off: tables, too."""
    if engine.dialect.name == "sqlite":
        engine.dispose()
        for ending in ("", "-wal", "-shm"):
            Path(f"{engine.url.database}{ending}").unlink(missing_ok=True)
    else:
        from micro_projects.ops import migrations

        migrations.clear(engine)


def is_filled() -> bool:
    """Whether anything was founded here."""
    return db.session.scalar(select(Place.id).limit(1)) is not None


def load(app: Flask, migrate: Callable[[], None]) -> bool:
    """Take the demo as it is kept in the repository into a database without tables; False where it must be played.

    It must on PostgreSQL, with files in a bucket, for a clock that was set, and where keys are shared: the
    demo's own would take the place of those that other machines use.
    """
    settings, engine = app.extensions["settings"], db.engine
    clock: Clock = app.extensions["clock"]
    if (
        engine.dialect.name != "sqlite"
        or settings.storage_url.startswith("s3://")
        or settings.shared
        or not isinstance(clock, KeptClock)
        or inspect(engine).get_table_names()
    ):
        return False
    mark = _begin(settings)
    forget(engine)
    database, files = Path(str(engine.url.database)), Path(settings.storage_url)
    clock.set(snapshot.unpack(settings.home, {snapshot.DATABASE: database, snapshot.FILES: files}))
    app.extensions["vault"] = Vault.at(settings.keys)
    migrate()
    if settings.demo_password != snapshot.PASSWORD:
        with begin_write():
            db.session.execute(update(Account).values(password_hash=hash_password(settings.demo_password)))
    mark.unlink()
    return True


def go_on(app: Flask) -> None:
    """A demo's own time stands still while it is not served: it goes on where its clockwork ticked last."""
    home: Path = app.extensions["settings"].home
    clock, ticked = app.extensions["clock"], home / TICK_MARK
    moving.forget(home)
    if isinstance(clock, KeptClock) and clock.file.exists() and ticked.exists():
        clock.set(_ticked_at(clock, ticked))


def skip_to(app: Flask, at: datetime) -> None:
    """A demo with a time of its own goes on from `at`, served or not, unless it has been there already."""
    clock, ticked = app.extensions["clock"], app.extensions["settings"].home / TICK_MARK
    if not isinstance(clock, KeptClock):
        return
    was_served = ticked.exists()
    if at > (_ticked_at(clock, ticked) if was_served else clock.now()):
        moving.Served(clock.file, app).set(at)
        if was_served:
            ticked.touch()  # or `go_on` would take it back by as long as it was not served


def _ticked_at(clock: KeptClock, mark: Path) -> datetime:
    return datetime.fromtimestamp(mark.stat().st_mtime, UTC) + clock.offset


def play(app: Flask, say: Callable[[str], object] = lambda line: None) -> datetime:
    """Found the district and play its communities up to the present, through the pages people use; when it is left.

    A demo with a time of its own goes on from there. One whose clock was set lets the rest of the day pass.
    """
    from micro_projects.demo import district  # the whole script: it takes its time to load
    from micro_projects.demo.stage import Stage

    settings, present = app.extensions["settings"], app.extensions["clock"]
    now = present.now()
    mark = _begin(settings)
    clock = ManualClock(district.morning(now - district.BEFORE))
    app.extensions["clock"] = clock
    stage = Stage(app, clock, lambda: browser(app), settings.demo_password, say)
    try:
        district.play(stage, now)
        if isinstance(present, KeptClock):
            present.set(clock.at)
        else:
            stage.go(now)
    finally:
        stage.close()
        app.extensions["clock"] = present
    moving.write_stands(app)
    mark.unlink()
    return clock.at


def _begin(settings: Settings) -> Path:
    """Mark the filling as begun, and put aside what signed the log of a demo that was founded before."""
    mark: Path = settings.home / BEGUN
    in_use = settings.shared or (settings.home / SERVED).exists()
    is_demos = mark.exists() or (settings.home / positions.STANDS).exists()
    if in_use and not is_demos and log_keys.files(settings.keys):
        raise WrongSetting(
            f"{settings.keys} holds a district's keys, which the demo would replace; "
            "give it a MICRO_PROJECTS_HOME of its own, and no MICRO_PROJECTS_SHARED. "
            "If they are only an earlier demo's, move that folder away"
        )
    mark.touch()
    log_keys.set_aside(settings.keys)
    return mark


def browser(app: Flask) -> httpx.Client:
    """A fresh browser before the application, without a socket."""
    from micro_projects.demo import browsing  # its library takes longer to load than the rest of a start

    return browsing.browser(app)
