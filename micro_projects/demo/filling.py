"""Fill a database with the demo, from the stored snapshot or by running its scripts."""

from __future__ import annotations

from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import TYPE_CHECKING

from flask import Flask
from sqlalchemy import Engine, func, inspect, select, update

from micro_projects.app import TICK_MARK
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.actions import hash_password
from micro_projects.community.people.models import Account
from micro_projects.community.people.vault import Vault
from micro_projects.community.places.models import Place
from micro_projects.demo import moving, positions, snapshot
from micro_projects.disclosure.signing import keys as signing_keys
from micro_projects.extensions import db
from micro_projects.kernel.clock import Clock, ManualClock, StoredOffsetClock
from micro_projects.ops.startup import SERVED
from micro_projects.settings import Settings, WrongSetting
from micro_projects.web.transactions import begin_write

if TYPE_CHECKING:
    import httpx

BEGUN = "demo_begun"
"""Marker file present while the demo is being filled, so an interrupted fill restarts instead of being served."""
MAX_UNREAD = 3
MAX_UNREAD_AGE = timedelta(days=7)


def is_broken_off(home: Path) -> bool:
    """Return whether filling the demo was interrupted."""
    return (home / BEGUN).exists()


def forget(engine: Engine) -> None:
    """Delete the database's contents, including its tables, so the demo can be filled again."""
    if engine.dialect.name == "sqlite":
        engine.dispose()
        for suffix in ("", "-wal", "-shm"):
            Path(f"{engine.url.database}{suffix}").unlink(missing_ok=True)
    else:
        from micro_projects.ops import migrations

        migrations.clear(engine)


def is_filled() -> bool:
    """Return whether the database contains any administrative area."""
    return db.session.scalar(select(Place.id).limit(1)) is not None


def load(app: Flask, migrate: Callable[[], None]) -> bool:
    """Load the demo snapshot into an empty database; return False if the demo must be simulated instead.

    That is the case with PostgreSQL, S3 storage, a fixed clock or shared keys, which the demo's keys would replace.
    """
    settings = app.extensions["settings"]
    engine = db.engine
    clock: Clock = app.extensions["clock"]
    if (
        engine.dialect.name != "sqlite"
        or settings.storage_url.startswith("s3://")
        or settings.shared
        or not isinstance(clock, StoredOffsetClock)
        or inspect(engine).get_table_names()
    ):
        return False
    marker = _mark_fill_started(settings)
    forget(engine)
    database = Path(str(engine.url.database))
    files = Path(settings.storage_url)
    clock.set(snapshot.unpack(settings.home, {snapshot.DATABASE: database, snapshot.FILES: files}))
    app.extensions["vault"] = Vault.at(settings.keys)
    migrate()
    if settings.demo_password != snapshot.PASSWORD:
        with begin_write():
            db.session.execute(update(Account).values(password_hash=hash_password(settings.demo_password)))
    marker.unlink()
    return True


def go_on(app: Flask) -> None:
    """Resume the demo's clock from the scheduler's last tick, so time stands still while it is not served."""
    home: Path = app.extensions["settings"].home
    clock = app.extensions["clock"]
    tick_marker = home / TICK_MARK
    moving.forget(home)
    if isinstance(clock, StoredOffsetClock) and clock.file.exists() and tick_marker.exists():
        clock.set(_read_last_tick_time(clock, tick_marker))


def skip_to(app: Flask, at: datetime) -> None:
    """Advance the demo's own clock to `at`, unless it is already past that time or is fixed."""
    clock = app.extensions["clock"]
    tick_marker = app.extensions["settings"].home / TICK_MARK
    if not isinstance(clock, StoredOffsetClock):
        return
    was_served = tick_marker.exists()
    if at > (_read_last_tick_time(clock, tick_marker) if was_served else clock.now()):
        moving.Served(clock.file, app).set(at)
        if was_served:
            tick_marker.touch()  # otherwise `go_on` would rewind it by the downtime


def _read_last_tick_time(clock: StoredOffsetClock, marker: Path) -> datetime:
    """Return the demo time of the scheduler's last tick, from the marker file's modification time."""
    return datetime.fromtimestamp(marker.stat().st_mtime, UTC) + clock.offset


def play(app: Flask, say: Callable[[str], object] = lambda line: None) -> datetime:
    """Create the demo by running its scripts up to the present; return the simulated time reached.

    The demo's own clock continues from that time; with a fixed clock, the rest of the day is simulated.
    """
    from micro_projects.demo import district, showcase  # slow to import
    from micro_projects.demo.stage import Stage

    settings = app.extensions["settings"]
    present = app.extensions["clock"]
    now = present.now()
    marker = _mark_fill_started(settings)
    clock = ManualClock(district.morning(now - district.BEFORE))
    app.extensions["clock"] = clock
    stage = Stage(app, clock, lambda: browser(app), settings.demo_password, say)
    try:
        showcase.play_district(stage, now)
        if isinstance(present, StoredOffsetClock):
            present.set(clock.at)
        else:
            stage.go(now)
    finally:
        stage.close()
        app.extensions["clock"] = present
    with app.app_context(), begin_write():
        _mark_old_notifications_read(clock.at)
    moving.write_stands(app)
    marker.unlink()
    return clock.at


def _mark_old_notifications_read(now: datetime) -> None:
    """Leave each person only their latest few notifications unread; simulated users never open their inbox."""
    position = func.row_number().over(partition_by=Notification.person_id, order_by=Notification.id.desc())
    ranked = select(Notification.id, position.label("position")).subquery()
    is_old = Notification.id.in_(select(ranked.c.id).where(ranked.c.position > MAX_UNREAD))
    unread = update(Notification).where(Notification.read_at.is_(None))
    db.session.execute(unread.where(is_old | (Notification.at < now - MAX_UNREAD_AGE)).values(read_at=now))


def _mark_fill_started(settings: Settings) -> Path:
    """Before the demo is filled, create a marker file that says so and move old log signing keys aside; return the
    marker's path. Raises `WrongSetting` if the keys may belong to a real installation.
    """
    marker: Path = settings.home / BEGUN
    in_use = settings.shared or (settings.home / SERVED).exists()
    is_demos = marker.exists() or (settings.home / positions.STANDS).exists()
    if in_use and not is_demos and signing_keys.files(settings.keys):
        raise WrongSetting(
            f"{settings.keys} holds a district's keys, which the demo would replace; use a separate "
            "MICRO_PROJECTS_HOME and unset MICRO_PROJECTS_SHARED. If the keys belong to an earlier demo, "
            "move that folder away"
        )
    marker.touch()
    signing_keys.set_aside(settings.keys)
    return marker


def browser(app: Flask) -> httpx.Client:
    """Return a new in-process HTTP client for the application."""
    from micro_projects.demo import browsing  # httpx is slow to import

    return browsing.browser(app)
