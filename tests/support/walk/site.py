"""A walk happens on a copy of an installation, so that its people may do anything, and the original goes on."""

from __future__ import annotations

import shutil
import sqlite3
import tempfile
from collections import defaultdict
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path

from flask import Flask
from sqlalchemy import ScalarSelect, SQLColumnExpression, func, select

from builders.phones import admit_phone, read_cookie
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.actions import hash_password
from micro_projects.community.people.activation.queries import ties
from micro_projects.community.people.models import Account, Person, RollEntry
from micro_projects.demo.snapshot import PASSWORD
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import ManualClock
from micro_projects.web.transactions import begin_write
from support import application

PEOPLE_PER_ROLE = 2


@dataclass(frozen=True, slots=True)
class Member:
    """Somebody who has an account."""

    login: str
    name: str
    role: str
    """All their roles."""
    actor: Actor | None


@contextmanager
def copy_site(app: Flask) -> Iterator[Flask]:
    """Yield an application with its own clock and a copy of the SQLite database and data folder."""
    settings = app.extensions["settings"]
    with tempfile.TemporaryDirectory(prefix="micro-projects-walk-") as folder:
        home, database = Path(folder, "home"), Path(folder, "database.sqlite3")
        shutil.copytree(settings.home, home)
        with (
            closing(sqlite3.connect(settings.database_url.removeprefix("sqlite:///"))) as original,
            closing(sqlite3.connect(database)) as copy,
        ):
            original.backup(copy)
        moved = replace(
            settings,
            home=home,
            database_url=f"sqlite:///{database}",
            storage_url=settings.storage_url.replace(str(settings.home), str(home)),
        )
        site = application.reuse_app(moved, ManualClock(app.extensions["clock"].now()), purpose="walk")
        try:
            yield site
        finally:
            with site.app_context():
                db.engine.dispose()


def share_phone(site: Flask) -> str:
    """Move two active residents into one flat, and return the cookie of the phone that they then share."""
    query = select(RollEntry).where(RollEntry.removed_at.is_(None))
    query = query.order_by(_count_letters(RollEntry.person_id).desc(), RollEntry.id)
    with site.app_context(), begin_write() as now:
        entries = db.session.scalars(query).all()
        links = ties([entry.person_id for entry in entries], now)
        _busiest, user, *others = (entry for entry in entries if not links[entry.person_id].roles)
        flatmate = next(entry for entry in reversed(others) if entry.place_id == user.place_id)
        flatmate.household = user.household
        person_ids = flatmate.person_id, user.person_id
    return read_cookie(admit_phone(site, *person_ids))


def choose_members(site: Flask) -> list[Member]:
    """Return, for each combination of roles, those who have had most messages, and give them the walk's password."""
    letters = _count_letters(Account.person_id)
    query = select(Account, Person.public_name).join(Person, Person.id == Account.person_id)
    query = query.where(Account.closed_at.is_(None), Account.password_hash != "")
    by_role: dict[str, list[Member]] = defaultdict(list)
    password_hash = hash_password(PASSWORD)
    with site.app_context(), begin_write() as now:
        for account, name in db.session.execute(query.order_by(letters.desc(), Account.person_id)).all():
            actor = people_queries.actor(account.person_id, now)
            role = "+".join(sorted(actor.roles if actor else ())) or "no role"
            if len(by_role[role]) < PEOPLE_PER_ROLE:
                account.password_hash = password_hash
                by_role[role].append(Member(account.login, name, role, actor))
    return [member for members in by_role.values() for member in members]


def _count_letters(person_id: SQLColumnExpression[int]) -> ScalarSelect[int]:
    return select(func.count()).where(Notification.person_id == person_id).scalar_subquery()
