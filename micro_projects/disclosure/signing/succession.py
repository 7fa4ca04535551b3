"""Start a successor log after a restore, key loss or move, using the signer's saved checkpoints as the reference."""

from __future__ import annotations

from pathlib import Path
from urllib.parse import urlsplit

from micro_projects.disclosure.log.models import Log
from micro_projects.disclosure.log.rules import is_named_after
from micro_projects.disclosure.signing import actions, keys, predecessor_check, queries, refusals, signer
from micro_projects.disclosure.signing.queries import LogStatus
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.tlog.checkpoint import Checkpoint
from micro_projects.settings import Settings
from micro_projects.web.transactions import begin_write


def is_own(settings: Settings) -> bool:
    """Return whether the database's log continues what this installation's signer has signed.

    A separate signer shows this by signing without an alarm. A log signed elsewhere may be a trial copy.
    """
    head = queries.head()
    if head is None:
        return False
    if not settings.signer:
        return head.signed > 0 and head.alarm is None
    folder = settings.keys
    if predecessor_check.list_lost_successors(folder):
        return False
    if head.code not in keys.list_checkpointed_logs(folder):
        return not head.signed and not predecessor_check.find_refusal_reason(head, folder)
    last = signer.saved_checkpoint(head, folder)
    db.session.rollback()  # start a new snapshot, which includes everything signed meanwhile
    return last is not None and signer.diagnose_divergence(queries.head() or head, last) is None


def after_restore(folder: Path, base_url: str) -> Log | None:
    """Start and return a successor log if a restore lost or changed signed entries or logs; otherwise None."""
    successor = None
    while later := _start_successor_if_diverged(folder, base_url):
        successor = later  # the signer may know this log too, from an earlier restore
    return successor


def _start_successor_if_diverged(folder: Path, base_url: str) -> Log | None:
    with keys.lock_folder(folder):
        head = queries.head()
        last = signer.saved_checkpoint(head, folder) if head else None
        why = signer.diagnose_divergence(head, last) if head and last else None
        if head is None or not (why or predecessor_check.list_lost_successors(folder)):
            return None
        return _start_successor_log(head, why or "restored", last or queries.last_signed(head), base_url)


def after_loss(folder: Path, base_url: str) -> Log:
    """Start a successor to a log whose keys were created but are no longer usable."""
    with keys.lock_folder(folder):
        head = require_found(queries.head(), refusals.NO_LOG_YET)
        if signer.has_old_copy(head, folder):
            return _start_successor_log(
                head, "lost_key", queries.last_signed(head), base_url, old_copy_in=folder
            )
        require(not signer.can_sign(head, folder), refusals.KEY_IS_HERE)
        require(head.signed or head.alarm is not None, refusals.NO_KEY_YET)
        last = signer.saved_checkpoint(head, folder) or queries.last_signed(head)
        return _start_successor_log(head, "lost_key", last, base_url)


def after_move(folder: Path, base_url: str) -> Log | None:
    """Start and return a successor named after the host of `base_url`; None if no log bears another name.

    Raises `Refused` unless the old log is intact, so that a move cannot cover up a loss.
    """
    with keys.lock_folder(folder):
        head = queries.head()
        if head is None or is_named_after(head.origin, base_url):
            return None
        last = signer.saved_checkpoint(head, folder)
        require(last is not None and last == queries.last_signed(head), refusals.NOT_ONLY_MOVED)
        assert last is not None
        is_intact = signer.can_sign(head, folder) and signer.diagnose_divergence(head, last) is None
        require(is_intact, refusals.NOT_ONLY_MOVED)
        return _start_successor_log(head, "moved", last, base_url)


def _start_successor_log(
    head: LogStatus, why: str, last: Checkpoint | None, base_url: str, old_copy_in: Path | None = None
) -> Log:
    """Create and return a successor log in a write transaction, discarding the stale checkpoint in `old_copy_in`."""
    log = queries.by_id(head.id)
    db.session.rollback()
    with begin_write() as now:
        successor = actions.succeed(CLOCK_ACTOR, log, why, last, urlsplit(base_url).netloc, now)
        if old_copy_in:  # before the commit: the signer would reject the new log otherwise
            keys.forget(old_copy_in, head.code)
        return successor
