"""What every start sees to: that database and storage can hold the district, and stand at the newest schema."""

from __future__ import annotations

import os
from contextlib import suppress
from functools import cache
from pathlib import Path

import click
from flask import Flask, current_app, request

from micro_projects.extensions import db
from micro_projects.ops import schema
from micro_projects.settings import WrongSetting

SERVED = "district_served"
"""A file in HOME: something other than the demo was served from here, so the demo leaves its keys alone."""


def migrate() -> None:
    """Bring the database up to this release, if it is not, or if that was broken off."""
    check_database()
    _bring_up()


def migrate_to_serve() -> None:
    """The same for a district that is to be served: not under another's key, by which nothing may be derived."""
    from micro_projects.community.people.checks import require_own_key

    check_database()  # before a row is read
    require_own_key()
    _bring_up()
    note_served()


def _bring_up() -> None:
    if upgrade() or _is_renewed():
        derive()


def upgrade() -> bool:
    """To the newest schema; whether `derive` is still to come."""
    mark, older = _underived(), not schema.is_newest(db.engine)
    with suppress(OSError):  # who only migrates may have no data folder to write to
        mark.parent.mkdir(parents=True, exist_ok=True)
        if older:
            mark.touch()
    if older:
        from micro_projects.ops import migrations  # Alembic takes its time to load, and is seldom needed

        migrations.upgrade(db.engine)
    return older or os.path.exists(mark)  # pathlib raises where it may not look


def _underived() -> Path:
    """A file that lies in HOME from before an upgrade until all is derived."""
    home: Path = current_app.extensions["settings"].home
    return home / "upgrade_begun"


def _is_renewed() -> bool:
    """Whether this is one of several machines, at its first start of a release: an older one wrote until it stopped."""
    if not current_app.extensions["settings"].shared:
        return False
    try:
        return _derived().read_text(encoding="utf-8") != schema.newest()
    except OSError:
        return True


def _derived() -> Path:
    """A file in HOME: the newest migration of the release that derived here last."""
    return _underived().with_name("derived")


def note_served() -> None:
    """Leave `SERVED`. Whoever may not write to HOME serves all the same."""
    with suppress(OSError):
        _underived().with_name(SERVED).touch()


def check_database() -> None:
    """Stop before anything is made in a database that cannot hold it."""
    for fault in schema.faults(db.engine):
        raise WrongSetting(f"MICRO_PROJECTS_DATABASE_URL: {fault}")


def check_storage(app: Flask) -> None:
    """Stop before anybody uploads to a bucket that is not there, or refuses the key."""
    from micro_projects.community.files import stores

    settings = app.extensions["settings"]
    if fault := stores.at(settings.storage_url, settings).fault():
        raise WrongSetting(f"MICRO_PROJECTS_STORAGE_URL: {fault}")


def check_key() -> None:
    """Say so when the key of personal data is another. It stops nothing: the right one may be lost for good."""
    from micro_projects.community.people.checks import own_key

    for finding in own_key():
        click.echo(finding.what, err=True)


def guard_pages(app: Flask) -> None:
    """For another's server: no page under a key that opens nobody. It is asked until it does, then never again.

    Not while loading: the database may be away then, and `restore` and `doctor` run under any key.
    """
    from cryptography.exceptions import InvalidTag

    from micro_projects.community.people.checks import require_own_key

    once, otherwise = cache(require_own_key), app.extensions["unready"]

    def unready() -> str:
        try:
            once()
        except WrongSetting:
            return "people-1.key does not open the personal data; see micro-projects doctor"
        return str(otherwise())

    app.extensions["unready"] = unready

    @app.before_request
    def under_own_key() -> None:
        if request.endpoint not in ("static", "front.healthz", "front.readyz"):
            try:
                once()
            except WrongSetting as wrong:
                raise InvalidTag from wrong  # the page of whatever the key does not open


def invite(app: Flask) -> None:
    """A database without a district is founded in the browser, by whoever reads this terminal."""
    from micro_projects.founding import opening, queries

    if not queries.is_founded():
        with app.test_request_context():
            click.echo(opening.invitation(app.extensions["settings"].base_url))


def derive() -> None:
    """What is only derived and a migration cannot compute."""
    from micro_projects.deliberation.council.live import now as live
    from micro_projects.execution.firms import actions as firm_actions
    from micro_projects.execution.funds.statement import closing_actions
    from micro_projects.execution.settlement import actions as settlement_actions
    from micro_projects.front import indexing
    from micro_projects.kernel.actor import CLOCK_ACTOR
    from micro_projects.proposals.similar import actions as similar_actions
    from micro_projects.supervision.library import actions as library_actions
    from micro_projects.web.transactions import begin_write

    with begin_write() as now:
        similar_actions.index_all()
        indexing.forget_withheld(now)
        live.write_missing(now)
        firm_actions.mark_missing(now)
        settlement_actions.draft_missing(now)
        library_actions.enter_missing(now)
        closing_actions.close_past_years(CLOCK_ACTOR, now)
    with suppress(OSError):
        _underived().unlink(missing_ok=True)
        if current_app.extensions["settings"].shared:
            _derived().write_text(schema.newest(), encoding="utf-8")
