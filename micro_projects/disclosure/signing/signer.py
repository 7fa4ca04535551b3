"""The signer, which signs a checkpoint only if it extends the last one it signed.

Each pass checks the tree against the signer's saved checkpoint, signs the new one, saves it to disk and only then
stores it in the database. After a crash in between, the next pass stores the saved one. Any mismatch stops signing
and raises an alarm until it is resolved.
"""

from __future__ import annotations

import logging
import threading
from pathlib import Path
from typing import NamedTuple

from flask import Flask

from micro_projects.db.advisory_locks import SIGNER, hold_lock
from micro_projects.disclosure.notices import page_queries
from micro_projects.disclosure.signing import actions, keys, predecessor_check, queries
from micro_projects.disclosure.signing.models import LogKey
from micro_projects.disclosure.signing.queries import LogStatus
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.tlog import merkle, note
from micro_projects.kernel.tlog.checkpoint import Checkpoint, parse
from micro_projects.web.transactions import begin_write

log = logging.getLogger(__name__)
POLL_SECONDS = 0.25
_AT_REST = "signer_at_rest"
"""The `app.extensions` key for the last status that needed no work, so that an idle pass is one query."""


class NotSigned(Exception):  # noqa: N818 - an answer, not an error
    """The signer refuses to sign. `what` is one of `models.ALARMS` and `why` explains it to the operator."""

    def __init__(self, what: str, why: str) -> None:
        super().__init__(f"{what}: {why}")
        self.what = what
        self.why = why


class SavedCheckpoint(NamedTuple):
    """The signer's saved checkpoint, as a signed note and in parsed form."""

    signed: str
    checkpoint: Checkpoint


class Keyring(NamedTuple):
    """A log's keys from the database, or in `first` a newly generated key that is not stored yet."""

    stored: list[LogKey]
    first: note.Signer | None


def sign_due(app: Flask) -> int:
    """Sign a checkpoint if the log has grown; return how many were stored, 0 or 1. A refusal records an alarm."""
    folder: Path = app.extensions["settings"].keys
    with app.app_context():
        db.session.rollback()
        head = queries.head()
        db.session.rollback()
        if head is None or not (head.size or head.signed) or app.extensions.get(_AT_REST) == head:
            return 0
        try:
            with keys.lock_folder(folder), hold_lock(db.engine, SIGNER):
                db.session.rollback()
                # another process may have signed while we waited for the lock
                head = queries.head() or head
                stored_count = _verify_and_sign(head, folder)
        except (NotSigned, keys.Exposed) as refusal:
            _raise_alarm(head, refusal)
            return 0
        if stored_count or head.alarm is not None:
            _end_alarms(head)
            return stored_count
        app.extensions[_AT_REST] = head
        return 0


def sign_after(app: Flask) -> None:
    """Sign new entries after a CLI command, so that they do not wait for the server to run.

    Does nothing unless this account holds the keys; with SIGNER=0 the separate signer does it.
    """
    settings = app.extensions["settings"]
    if not settings.signer:
        return
    with app.app_context():
        head = queries.head()
        due = head is not None and head.size > head.signed and can_sign(head, settings.keys)
        db.session.rollback()
    if due:
        sign_due(app)


def run_signer(app: Flask, stop: threading.Event) -> None:
    """Sign new log entries in a loop until `stop` is set. Errors are logged and retried rather than raised."""
    while not stop.is_set():
        try:
            sign_due(app)
        except Refused:
            stop.wait(2)  # clock jump: the saved checkpoint is stored once the clock is trusted again
        except Exception:
            log.exception(
                "the signer failed; retrying in two seconds. If this repeats, run micro-projects doctor"
            )
            stop.wait(2)
        stop.wait(POLL_SECONDS)


def _verify_and_sign(head: LogStatus, folder: Path) -> int:
    """Verify the tree, then sign, save and store a checkpoint; return how many were stored.

    The caller holds the key directory's lock. Reads happen outside a write transaction. Raises `NotSigned` on a
    mismatch.
    """
    keys.check(folder)
    ring = _load_keyring(head, folder)
    saved = _read_saved_checkpoint(head, folder, ring)
    if saved is None and head.signed:
        raise NotSigned(
            "memory",
            f"log {head.code} is signed up to size {head.signed}, but the signer has no saved checkpoint",
        )
    if saved is not None:
        _require_matches_saved(head, saved)
    if lost := predecessor_check.list_lost_successors(folder):
        raise NotSigned("shrunk", f"log {head.code} was succeeded by {lost[0]}, which is not in the database")
    root = verify_extension(head, saved.checkpoint if saved else None)
    db.session.rollback()
    if saved is not None and head.signed < saved.checkpoint.size:
        return _store_checkpoint(head, saved, ring)  # a crash occurred between saving and storing
    if head.size == head.signed:
        return 0
    checkpoint = Checkpoint(head.origin, head.size, root)
    signed = note.sign(checkpoint.text(), _load_private_keys(head, ring, head.size, folder))
    keys.save_checkpoint(folder, head.code, signed)
    return _store_checkpoint(head, SavedCheckpoint(signed, checkpoint), ring)


def _load_keyring(head: LogStatus, folder: Path) -> Keyring:
    """Return the log's keys, generating the first if it was never signed. Raises `NotSigned` if that is unsafe."""
    stored = list(queries.keys(head.id))
    if stored:
        return Keyring(stored, None)
    if head.signed:
        raise NotSigned("key", f"log {head.code} is signed, but its keys are not in the database")
    if why := predecessor_check.find_refusal_reason(head, folder):
        raise NotSigned("fork", why)
    return Keyring([], keys.make(folder, head.code, 1, head.origin))


def _read_saved_checkpoint(head: LogStatus, folder: Path, ring: Keyring) -> SavedCheckpoint | None:
    """Return the last saved checkpoint, or None. Raises `NotSigned` if its signature is invalid."""
    text = keys.read_checkpoint(folder, head.code)
    if text is None:
        return None
    verifiers = queries.verifiers(head.origin, ring.stored)
    verifiers += [signer.verifier for signer in keys.signers(folder, head.code)]
    try:
        opened = note.open_note(text, verifiers)
        return SavedCheckpoint(text, parse(opened.text))
    except note.BadNote as error:
        raise NotSigned("memory", f"the saved checkpoint of log {head.code} is unreadable: {error}") from None


def saved_checkpoint(head: LogStatus, folder: Path) -> Checkpoint | None:
    """Return the last checkpoint saved in the signer's directory, or None if it is missing or invalid."""
    try:
        saved = _read_saved_checkpoint(head, folder, Keyring(list(queries.keys(head.id)), None))
    except NotSigned:
        return None
    return saved.checkpoint if saved else None


def diagnose_divergence(head: LogStatus, last: Checkpoint) -> str | None:
    """Return `restored` if the log is shorter than `last`, `differs` if it diverges, else None."""
    if head.size < last.size:
        return "restored"
    try:
        _require_matches_saved(head, SavedCheckpoint("", last))
        verify_extension(head, last)
    except NotSigned as refusal:
        return None if refusal.what == "memory" else "differs"
    return None


def has_old_copy(head: LogStatus, folder: Path) -> bool:
    """Return whether the key directory is a stale copy: the database has a valid, consistent, newer checkpoint."""
    last = saved_checkpoint(head, folder)
    if last is None or last.origin != head.origin or last.size >= head.signed:
        return False
    verifiers = queries.verifiers(head.origin, queries.keys(head.id))
    try:
        newest = parse(note.open_note(queries.checkpoint(head.id, head.signed).note, verifiers).text)
        verify_extension(head, last)
        verify_extension(head, newest)
    except NotSigned, note.BadNote:
        return False
    return newest == queries.last_signed(head)


def can_sign(head: LogStatus, folder: Path) -> bool:
    """Return whether the directory has all active private keys and, if the log is signed, a saved checkpoint."""
    ring = Keyring(list(queries.keys(head.id)), None)
    try:
        _load_private_keys(head, ring, head.size + 1, folder)
        return _read_saved_checkpoint(head, folder, ring) is not None or not head.signed
    except NotSigned:
        return False


def _require_matches_saved(head: LogStatus, saved: SavedCheckpoint) -> None:
    """Raise `NotSigned` if the log's origin, size or signed size contradicts the signer's saved checkpoint."""
    checkpoint = saved.checkpoint
    if checkpoint.origin != head.origin:
        raise NotSigned(
            "fork", f"log {head.code} has the origin {head.origin}, but was signed as {checkpoint.origin}"
        )
    if head.size < checkpoint.size:
        raise NotSigned(
            "shrunk", f"log {head.code} has {head.size} entries, but {checkpoint.size} were signed"
        )
    if head.signed > checkpoint.size:
        raise NotSigned(
            "memory",
            f"log {head.code} is signed up to size {head.signed}, but the saved checkpoint is an old "
            f"copy of size {checkpoint.size}",
        )


def verify_extension(head: LogStatus, kept: Checkpoint | None) -> bytes:
    """Return the Merkle root; raise `NotSigned` unless the tree extends `kept` by the new entries."""
    old_size, old_root = (kept.size, kept.root) if kept else (0, merkle.EMPTY_ROOT)
    try:
        new_root, peaks, proof = page_queries.with_nodes(
            head.id,
            lambda read: (
                merkle.root(head.size, read),
                merkle.peaks(old_size, read),
                merkle.consistency_proof(old_size, head.size, read),
            ),
        )
    except KeyError:
        raise NotSigned("fork", f"the stored Merkle tree of log {head.code} lacks a node") from None
    if not merkle.verify_consistency(old_size, head.size, old_root, new_root, proof):
        raise NotSigned(
            "fork",
            f"the Merkle tree of log {head.code} at size {head.size} does not extend the one at size {old_size}",
        )
    leaves = map(merkle.leaf_hash, queries.entry_bytes(head.id, old_size, head.size))
    if merkle.root_of(leaves, after=peaks) != new_root:
        raise NotSigned(
            "entries", f"the Merkle tree of log {head.code} does not match its entries from {old_size} on"
        )
    return new_root


def _load_private_keys(head: LogStatus, ring: Keyring, size: int, folder: Path) -> list[note.Signer]:
    """Return the private keys that must sign a checkpoint of `size`. Raises `NotSigned` if one is missing."""
    signers = [ring.first] if ring.first else []
    for key in queries.keys_valid_at(ring.stored, size):
        signer = keys.read(folder, head.code, key.number)
        if signer is None or signer.verifier != note.Verifier(head.origin, key.public):
            raise NotSigned("key", f"private key {key.number} of log {head.code} is missing")
        signers.append(signer)
    if not signers:
        raise NotSigned("key", f"log {head.code} has no active signing key")
    return signers


def _store_checkpoint(head: LogStatus, saved: SavedCheckpoint, ring: Keyring) -> int:
    """Store a signed checkpoint in the database, making it public, and return 1."""
    first = ring.first.verifier.public if ring.first else None
    with begin_write() as now:
        actions.store_head(CLOCK_ACTOR, head.id, saved.checkpoint, saved.signed, first, now)
    return 1


def _raise_alarm(head: LogStatus, refusal: Exception) -> None:
    """Record and log a signing alarm unless already open. `doctor`, `/readyz` and the log's page report it."""
    db.session.rollback()
    what = refusal.what if isinstance(refusal, NotSigned) else "key"
    open_alarm = queries.alarm(head.id)
    db.session.rollback()
    if open_alarm is None or open_alarm.what != what:
        log.error("signing has stopped: %s; run micro-projects doctor", refusal)
        with begin_write() as now:
            actions.raise_alarm(CLOCK_ACTOR, head.id, what, now)


def _end_alarms(head: LogStatus) -> None:
    open_alarm = queries.alarm(head.id)
    db.session.rollback()
    if open_alarm is not None:
        with begin_write() as now:
            actions.end_alarms(CLOCK_ACTOR, head.id, now)
