"""Results of checks that take seconds in a large district, kept for all workers in each host's data directory.

Backups leave them out. A file's name begins with a stamp read from the database, so one change outdates every host's.
"""

from __future__ import annotations

import pickle  # nosec B403 - only signed files are loaded
import secrets
from collections.abc import Callable
from contextlib import suppress
from datetime import datetime, timedelta
from functools import lru_cache
from hashlib import sha256
from pathlib import Path
from typing import Any

from flask import current_app
from itsdangerous import BadSignature, Signer
from sqlalchemy import func, select

from micro_projects import __version__
from micro_projects.community.audit_trail.models import DueWork, SubjectRow
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.masks.queries import select_cache_stamp
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.extensions import db
from micro_projects.kernel.garbage_collection import pause_collection

FROM_PROJECTS = 200
LIFETIME = timedelta(days=1)
"""It matters only while the scheduler is stopped, since each of its searches outdates the results."""
SEARCHED = "audit.search_leads"
"""The `due_work` job of the scheduler's searches."""
OUTDATED = "audit.outdate_results"


def is_district_large() -> bool:
    """Return whether searching for leads would hold up a page."""
    count = select(func.count()).select_from(SubjectRow).filter_by(kind="project")
    return (db.session.scalar(count) or 0) >= FROM_PROJECTS


@pause_collection()
def load_or_compute[Value](
    key: tuple[object, ...],
    compute: Callable[[], Value],
    now: datetime,
    lifetime: timedelta = LIFETIME,
    is_worth_storing: Callable[[Value], bool] = lambda _value: True,
) -> tuple[Value, datetime]:
    """Return a result and when it was computed. Threads share it, so do not change it."""
    stamp = read_stamp()  # first, so that text hidden meanwhile outdates the new file
    path = _get_directory() / f"{stamp}.{_hash(*key)}"
    # A damaged file, or one written by other code of the same version, is computed again.
    with suppress(OSError, BadSignature, AttributeError, ImportError, TypeError):
        value, at = _read_file(path, path.stat().st_mtime_ns)
        if at <= now < at + lifetime:
            return value, at
    value = compute()
    if is_worth_storing(value):
        remove_outdated(read_stamp())
        with suppress(OSError):  # a full disk costs only the next reader's wait
            path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            part = path.with_name(f"{path.name}.{secrets.token_hex(8)}")
            part.write_bytes(_build_signer(path).sign(pickle.dumps((value, now))))
            part.replace(path)
    return value, now


def outdate_results(now: datetime) -> None:
    """Make every host compute its results again. Call it in a write transaction."""
    key = f"{now.isoformat()} {secrets.token_hex(4)}"
    db.session.add(DueWork(job=OUTDATED, key=key, due_at=now, done_at=now))


def read_stamp() -> str:
    """Return a value that changes with each search, upgrade, hiding, redaction and correction."""
    is_search = DueWork.job.in_((SEARCHED, OUTDATED))
    queries = (
        select(func.count()).where(is_search),
        select(func.max(DueWork.key)).where(is_search),  # a restore can repeat a count
        select(func.count()).where(Correction.accepted.is_(True)),
        select(func.count()).where(LogEntry.supersedes.is_not(None)),
        select(func.count(ImportedProject.withdrawn_at)),
    )
    values = select(*(query.scalar_subquery() for query in queries), *select_cache_stamp())
    return _hash(__version__, *db.session.execute(values).one())


def remove_outdated(stamp: str) -> None:
    """Delete this host's results of any other stamp, which may hold text that has since been hidden."""
    with suppress(OSError):
        for path in _get_directory().iterdir():
            if not path.name.startswith(stamp):
                path.unlink(missing_ok=True)


@lru_cache(maxsize=6)
def _read_file(path: Path, _modified_at: int) -> Any:
    return pickle.loads(_build_signer(path).unsign(path.read_bytes()))  # noqa: S301  # nosec B301


def _build_signer(path: Path) -> Signer:
    return Signer(current_app.config["SECRET_KEY"], salt=f"stored result {path.name}", digest_method=sha256)


def _get_directory() -> Path:
    return Path(current_app.extensions["settings"].home, "cache", "checks")


def _hash(*values: object) -> str:
    return sha256(repr(values).encode()).hexdigest()[:32]
