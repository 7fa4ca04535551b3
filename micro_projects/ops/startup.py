"""Startup tasks: check the database, storage and keys, and migrate to the latest schema."""

from __future__ import annotations

import fcntl
import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import cache
from pathlib import Path

import click
from flask import Flask, Response, abort, current_app, request

from micro_projects.extensions import db
from micro_projects.ops import rehearsal, schema, upgrades
from micro_projects.settings import WrongSetting

SERVED = "district_served"
"""Marker file in HOME: real data was served from here, so the demo must not touch its keys."""
RESTORING = "restore_begun"
"""Marker file in HOME: the database may be a backup without the protections that followed it."""


def migrate() -> None:
    """Check the database and migrate it to this release, resuming an interrupted upgrade."""
    from micro_projects.community.people.integrity import own_key

    check_database()
    errors = _upgrade_with_steps()
    if not any(own_key()):  # an account that only migrates has other keys, and must seal nothing with them
        seal_with_server_keys()
    if errors:
        raise errors[0]


def migrate_to_serve() -> None:
    """Migrate before serving a real district. Raises `WrongSetting` first if the personal data key is wrong."""
    from micro_projects.community.people.integrity import require_own_key

    require_no_restore()
    check_database()  # before a row is read
    require_own_key()
    _upgrade_with_steps()  # the scheduler retries a step that fails
    seal_with_server_keys()
    note_served()


def require_no_restore() -> None:
    if (mark := current_app.extensions["settings"].home / RESTORING).exists():
        raise WrongSetting(
            "a restore is unfinished: restore again, with --replace. "
            f"If you put the former database back instead, delete {mark}"
        )


@contextmanager
def lock_home(home: Path, operation: int) -> Iterator[None]:
    """Hold a `flock` that servers share and a restore takes alone. Unlike the database's locks, it survives damage."""
    descriptor = os.open(home, os.O_RDONLY)
    try:
        fcntl.flock(descriptor, operation)
        yield
    finally:
        os.close(descriptor)


def seal_with_server_keys() -> None:
    """Seal what an upgrade left unsealed, and let residents give again the answers whose key is gone."""
    from micro_projects.community.people.sign_in import two_step_actions
    from micro_projects.deliberation.viewpoints import sealed_answers
    from micro_projects.supervision.evaluations import answer_box

    two_step_actions.seal_secrets()
    sealed_answers.seal_open_surveys()
    answer_box.seal_boxes()
    db.session.rollback()


def _upgrade_with_steps() -> list[Exception]:
    """Migrate, run the upgrade steps and return their errors."""
    upgrade()
    rehearsal.resume(current_app)
    if _is_first_start_of_release():
        upgrades.begin()
        with suppress(OSError):
            _get_release_marker().write_text(schema.newest(), encoding="utf-8")
    return upgrades.finish()


def upgrade() -> None:
    """Migrate an outdated database, which then owes the upgrade steps."""
    with suppress(OSError):  # a migration-only account may have no writable data directory
        current_app.extensions["settings"].home.mkdir(parents=True, exist_ok=True)
    if not schema.is_newest(db.engine):
        from micro_projects.ops import migrations  # Alembic is slow to import and rarely needed

        upgrades.begin()
        migrations.upgrade(db.engine)


def _is_first_start_of_release() -> bool:
    """Return whether this host of a cluster starts this release for the first time.

    This matters in a cluster, where old servers may have written since the migration.
    """
    if not current_app.extensions["settings"].shared:
        return False
    try:
        return _get_release_marker().read_text(encoding="utf-8") != schema.newest()
    except OSError:
        return True


def _get_release_marker() -> Path:
    """The file records the schema version for which this server last asked for the upgrade steps."""
    home: Path = current_app.extensions["settings"].home
    return home / "derived"


def note_served() -> None:
    """Mark the directory as having served real data, so that the demo leaves its keys alone."""
    with suppress(OSError):
        (current_app.extensions["settings"].home / SERVED).touch()


def check_database() -> None:
    for fault in schema.faults(db.engine):
        raise WrongSetting(f"MICRO_PROJECTS_DATABASE_URL: {fault}")


def check_storage(app: Flask) -> None:
    """Raise `WrongSetting` if the file storage is missing or rejects the credentials."""
    from micro_projects.community.files import storage_backends

    settings = app.extensions["settings"]
    if fault := storage_backends.open_store(settings.storage_url, settings).fault():
        raise WrongSetting(f"MICRO_PROJECTS_STORAGE_URL: {fault}")


def check_key() -> None:
    """Print a warning if the personal data key is wrong. This is not fatal, as the right one may be lost."""
    from micro_projects.community.people.integrity import own_key

    for finding in own_key():
        click.echo(finding.what, err=True)


def guard_pages(app: Flask) -> None:
    """Refuse requests until the personal data key has been verified once, and on rehearsal data in production; for
    third-party WSGI servers.

    The check is not made at import, because the database may be down and `restore` and `doctor` must run with any
    key.
    """
    from cryptography.exceptions import InvalidTag

    from micro_projects.community.people.integrity import require_own_key

    check_key_once = cache(require_own_key)
    next_check = app.extensions["unready"]

    @cache
    def resume_rehearsal() -> None:
        """Raise `WrongSetting` for rehearsal data in production; once it passes, it is not repeated."""
        rehearsal.resume(app)

    def explain_not_ready() -> str:
        """Return why the server is not ready, checking the personal data key first; "" if it is ready."""
        try:
            check_key_once()
        except WrongSetting:
            return "people-1.key cannot decrypt the personal data; see micro-projects doctor"
        try:
            resume_rehearsal()
        except WrongSetting as error:
            return str(error)
        return str(next_check())

    app.extensions["unready"] = explain_not_ready

    @app.before_request
    def under_own_key() -> None:
        """Show the wrong-key page if the data key does not fit, except for static files and health checks."""
        if request.endpoint not in ("static", "front.healthz", "front.readyz", "monitoring.show_metrics"):
            try:
                check_key_once()
            except WrongSetting as error:
                raise InvalidTag from error  # renders the wrong-key error page
            try:
                resume_rehearsal()
            except WrongSetting as error:
                abort(Response(str(error), 503, mimetype="text/plain"))


def print_setup_instructions(app: Flask) -> None:
    from micro_projects.onboarding import queries, setup_code

    if not queries.is_founded():
        with app.test_request_context():
            click.echo(setup_code.invitation(app.extensions["settings"].base_url))
