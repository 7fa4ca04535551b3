"""The `consistency` check: each log must extend independently known checkpoints, which detects replays and forks.

A key supplied with the data proves nothing, since a forger could have made it. It is reported as unproven unless a
printed notice, signed note or witness confirms it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from hashlib import sha256

from micro_projects.verification.verifying import strict_json, unsigned
from micro_projects.verification.verifying.case import Entry, Log, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.report import (
    BrokenFile,
    Checked,
    Fault,
    ReportLine,
    Unchecked,
    fault,
    report_unchecked,
)
from micro_projects.verification.verifying.trusted_checkpoints import TrustedCheckpoint

OTHER_KEY = ("known_other_key", "sheet_key", "no_keys_read", "no_handover")


def consistency(case: VerificationRun) -> Iterator[ReportLine]:
    """Check each log against the known checkpoints and its predecessor, and report unproven keys."""
    predecessors: list[tuple[str, str]] = []

    def check_entry(entry: Entry) -> Iterator[ReportLine]:
        predecessors.append(
            (
                strict_json.text(entry.facts, "predecessor"),
                strict_json.text(entry.facts, "predecessor_origin"),
            )
        )
        return _check_succession(case, entry)

    yield from check_each_entry(case, check_entry, "log.begun")
    for name in () if case.record.files is None else case.record.unsigned:
        # a bundle includes an unsigned log only if its successor lists its entries
        if not case.logs[name].size:
            yield fault(case.record.where(name, "checkpoint"), "missing")
    if not case.known:
        yield report_unchecked(case.record.name, "nothing_known")
    proven_log_ids: set[str] = {log.id for log in case.logs.values() if log.witnessed}
    for trusted in case.known:
        candidates = _find_matching_logs(case, trusted)
        if not candidates:
            name = trusted.log or trusted.origin
            succeeded = {name} & {log for predecessor in predecessors for log in predecessor}
            report = report_unchecked if succeeded else fault  # a log that has a successor may be absent
            yield report(case.record.name, "known_log_missing", log=name)
            continue
        attempts = [(log, list(_check_known_checkpoint(case, log, trusted))) for log in candidates]
        # A bare size and root does not name a log, so one matching log is enough.
        log, lines = min(attempts, key=lambda attempt: sum(isinstance(line, Fault) for line in attempt[1]))
        yield from lines
        if _proves_key(trusted, lines):
            proven_log_ids.add(log.id)
    for log in case.logs.values():
        if log.keys and log.id not in proven_log_ids:
            fingerprints = ", ".join(_format_fingerprint(key) for key in log.keys)
            yield report_unchecked(case.record.where(log.id, "key"), "key_unproved", fingerprint=fingerprints)


def _proves_key(trusted: TrustedCheckpoint, lines: Sequence[ReportLine]) -> bool:
    """Return whether a checkpoint that the user supplied authenticates the log's signing key, given the report
    `lines` from comparing them.

    Only a printed notice or signed note can; a bare size and root does not identify the signer.
    """
    if not trusted.fingerprint and not trusted.note:
        return False
    return not any(
        isinstance(line, Fault) or (isinstance(line, Unchecked) and line.code in OTHER_KEY) for line in lines
    )


def _format_fingerprint(key: bytes) -> str:
    digits = sha256(key).hexdigest()
    return " ".join(digits[offset : offset + 8] for offset in range(0, 32, 8))


def _check_succession(case: VerificationRun, entry: Entry) -> Iterator[ReportLine]:
    """Check that `log.begun` cites the predecessor's last signed root, and report unsigned entries."""
    name = strict_json.text(entry.facts, "predecessor")
    size = strict_json.number(entry.facts, "signed_size")
    predecessor = case.logs.get(name)
    why = strict_json.mapping(entry.facts).get("why")
    if why == "moved" and not _has_moved(case, entry, predecessor):
        yield fault(entry.where, "not_moved", log=name[:64])
    if entry.index or (predecessor and case.place(entry)[0] != list(case.logs).index(name) + 1):
        yield fault(entry.where, "begun_elsewhere", log=name[:64])
    if predecessor is None or predecessor.head is None or predecessor.tree is None:
        yield report_unchecked(entry.where, "predecessor_missing", log=name[:64])
    elif size:
        is_available = size <= predecessor.size
        if is_available and predecessor.tree.root(size) == strict_json.digest(entry.facts, "signed_root"):
            yield Checked(1)
        # only a restore loses or changes signed entries, and a move loses nothing
        elif size <= predecessor.head.size or why == "moved" or (is_available and why == "lost_key"):
            yield fault(entry.where, "predecessor_root", size=size)
        else:
            yield report_unchecked(
                entry.where, "signed_lost", log=name[:64], first=predecessor.head.size, last=size - 1
            )
    yield from unsigned.check_unsigned_entries(case, entry)


def _has_moved(case: VerificationRun, entry: Entry, predecessor: Log | None) -> bool:
    """Return whether the log that `entry` begins is signed under another host than its predecessor."""
    successor = list(case.logs.values())[case.place(entry)[0]]
    old_origin, new_origin = (
        log.head.origin if log and log.head else strict_json.text(entry.facts, key)
        for log, key in ((predecessor, "predecessor_origin"), (successor, "origin"))
    )
    return old_origin.partition("/")[0] != new_origin.partition("/")[0]


def _find_matching_logs(case: VerificationRun, trusted: TrustedCheckpoint) -> list[Log]:
    """Return the logs that a known checkpoint may refer to; all of them if it names none."""
    logs = case.logs.values()
    if trusted.log:
        return [log for log in logs if log.id == trusted.log]
    if trusted.origin:  # match by id, so that a missing or renamed checkpoint cannot evade the comparison
        return [log for log in logs if trusted.origin.endswith(f"/log/{log.id}")]
    return list(logs)


def _check_known_checkpoint(
    case: VerificationRun, log: Log, trusted: TrustedCheckpoint
) -> Iterator[ReportLine]:
    """Compare a log's root, and any key or content hash, with a checkpoint that the user supplied."""
    where = case.record.where(log.id, "checkpoint")
    if trusted.note:
        yield from _check_note_signature(case, log, trusted)
    if log.head is None:
        yield report_unchecked(where, "no_leaves")
    elif trusted.size > log.head.size:
        yield fault(where, "older", size=log.head.size, known=trusted.size)
    elif log.tree is None:
        yield report_unchecked(where, "no_leaves")
    elif log.tree.root(trusted.size) != trusted.root:
        yield fault(where, "forked", known=trusted.size)
    else:
        yield Checked(1)
    yield from _check_printed_notice(case, log, trusted)


def _check_note_signature(
    case: VerificationRun, log: Log, trusted: TrustedCheckpoint
) -> Iterator[ReportLine]:
    """The user's note must be signed by the log's key or a proven predecessor of it."""
    where = case.record.where(log.id, "key")
    try:
        from micro_projects.kernel.tlog import note
    except ImportError:
        yield fault(where, "no_cryptography")
        return

    def is_signed_by(key: bytes) -> bool:
        try:
            return bool(note.open_note(trusted.note, [note.Verifier(trusted.origin, key)]))
        except note.BadNote:
            return False

    yield from _check_key_chain(case, log, trusted.size, is_signed_by, fault(where, "known_other_key"))


def _check_key_chain(
    case: VerificationRun, log: Log, size: int, is_trusted: Callable[[bytes], bool], mismatch: Fault
) -> Iterator[ReportLine]:
    """Yield the verifier fault `mismatch` unless the log's checkpoint was signed by a key that satisfies `is_trusted`,
    or by one rotated from it after log size `size`.

    If the log claims a rotation but has no proofs, report it as unchecked instead.
    """
    from micro_projects.verification.verifying import handovers  # needs cryptography

    if any(is_trusted(key) for key in log.keys):
        return
    try:
        rotations = handovers.parse_handovers(case.record.handovers(log.id))
    except BrokenFile:  # earlier releases provide no rotation proofs
        yield report_unchecked(mismatch.where, "no_handover") if case.rotated(log) else mismatch
        return
    trusted_keys = [key for key in handovers.list_claimed_keys(rotations) if is_trusted(key.public)]
    if not any(key.public in log.keys for key in handovers.follow(trusted_keys, rotations, size)):
        yield mismatch


def _check_printed_notice(
    case: VerificationRun, log: Log, trusted: TrustedCheckpoint
) -> Iterator[ReportLine]:
    """Check the content hash and key fingerprint from a printed notice against the log."""
    if trusted.index is not None:
        content_hash = log.contents.get(trusted.index)
        where = case.record.where(log.id, f"disclosures/{trusted.index}.json")
        if content_hash is None:
            yield report_unchecked(where, "sheet_entry_missing", index=trusted.index)
        elif content_hash != trusted.content:
            yield fault(where, "sheet_content", index=trusted.index)
    if trusted.fingerprint:
        where = case.record.where(log.id, "key")
        if not log.keys:
            yield report_unchecked(where, "no_keys_read")
        else:
            mismatch = fault(where, "sheet_key", fingerprint=trusted.fingerprint)
            yield from _check_key_chain(
                case,
                log,
                trusted.size,
                lambda key: sha256(key).hexdigest().startswith(trusted.fingerprint),
                mismatch,
            )
