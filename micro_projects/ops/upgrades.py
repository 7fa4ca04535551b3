"""Run the packages' upgrade steps after a migration, and resume them after an interruption.

Steps may append to the public log but never sign it, so an operator can still go back to the earlier release.
"""

from __future__ import annotations

import logging
import secrets
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime
from functools import partial

from sqlalchemy import insert, inspect, select

from micro_projects import registry
from micro_projects.community.audit_trail.models import DueWork
from micro_projects.community.audit_trail.upgrade_record import BEGUN, FINISHED, list_unfinished
from micro_projects.community.people.integrity import own_key
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.upgrade_steps import UpgradeStep
from micro_projects.ops import schema
from micro_projects.web import sole_community
from micro_projects.web.context import now
from micro_projects.web.transactions import begin_write

log = logging.getLogger(__name__)


def list_steps() -> list[UpgradeStep]:
    """Return the upgrade steps of all packages, lowest layer first."""
    return [step for module in registry.modules("upgrade_steps") for step in module.STEPS]


def begin() -> None:
    """Record that the steps are owed. Call it before migrating, so that no interruption can lose them."""
    if inspect(db.engine).has_table(DueWork.__tablename__):  # a new database has nothing to repair
        key, at = f"{schema.newest()}:{secrets.token_hex(4)}", now()
        with db.engine.begin() as connection:
            connection.execute(insert(DueWork).values(job=BEGUN, key=key, due_at=at, done_at=at))


def finish() -> list[Exception]:
    """Run the steps that are owed, and return their unexpected errors.

    Whatever fails or is refused is logged and stays owed, without holding up the rest. Everything stays owed for an
    account without the site's keys, which would seal and hash with its own.
    """
    failures: list[Exception] = []
    # During a rolling upgrade, only the later release knows its steps.
    unfinished = [(key, at) for key, at in list_unfinished() if key.partition(":")[0] <= schema.newest()]
    if unfinished and any(own_key()):
        log.warning("the upgrade's steps need the site's keys, and run when the server starts with them")
    elif unfinished:
        failures = _run_steps(*unfinished[-1])
        if not failures:
            for key, begun_at in unfinished:
                with _collect_failure(FINISHED, failures):
                    _run_once(FINISHED, key, begun_at, lambda _now: None)
    db.session.rollback()
    return [failure for failure in failures if not isinstance(failure, Refused)]


def _run_steps(upgrade_key: str, begun_at: datetime) -> list[Exception]:
    failures: list[Exception] = []
    sole_community.load()
    for step in list_steps():
        with _collect_failure(step.name, failures):
            done = set(db.session.scalars(select(DueWork.key).where(DueWork.job == step.name)))
            keys = list(step.list_keys()) if step.list_keys else [upgrade_key]
            for key in (key for key in keys if key not in done):
                with _collect_failure(f"{step.name} for {key}", failures):
                    _run_once(
                        step.name, key, begun_at, partial(step.run, key) if step.list_keys else step.run
                    )
    return failures


def _run_once(name: str, key: str, begun_at: datetime, run: Callable[[datetime], object]) -> None:
    """Do the work and record it in one transaction, unless another process has done it meanwhile."""
    with begin_write() as at:
        if db.session.get(DueWork, (name, key)) is None:
            db.session.add(DueWork(job=name, key=key, due_at=begun_at, done_at=at))
            run(at)


@contextmanager
def _collect_failure(what: str, failures: list[Exception]) -> Iterator[None]:
    try:
        yield
    except Refused as refused:
        log.info("upgrade step %s is postponed: %s", what, refused.refusal.code)
        failures.append(refused)
    except Exception as error:
        db.session.rollback()
        log.exception("upgrade step %s failed; it will be retried", what)
        failures.append(error)
