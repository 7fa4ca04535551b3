"""The `signature` check: checkpoint signatures, and cosignatures from witnesses whose keys were supplied."""

from __future__ import annotations

from collections.abc import Generator, Iterator
from datetime import UTC, datetime
from typing import TYPE_CHECKING

from micro_projects.kernel.tlog import merkle
from micro_projects.verification.verifying.case import Log, VerificationRun
from micro_projects.verification.verifying.heads import BadHead, Head, head_of
from micro_projects.verification.verifying.report import (
    BrokenFile,
    Checked,
    ReportLine,
    fault,
    report_unchecked,
)

if TYPE_CHECKING:
    from micro_projects.kernel.tlog import cosignature, note

MOST_KEY_LINES = 32


def read_heads(case: VerificationRun) -> Iterator[ReportLine]:
    """Parse checkpoints into `log.head` without verifying signatures, yielding a fault for bad ones."""
    for name in case.record.unsigned:
        if name in case.logs:
            case.logs[name].head = Head("", 0, merkle.EMPTY_ROOT)  # its successor lists its entries
        else:
            yield report_unchecked(case.record.name, "log_unsigned", log=name[:64])
    for log in _list_signed_logs(case):
        where = case.record.where(log.id, "checkpoint")
        try:
            log.head = head_of(case.record.checkpoint(log.id))
            if not log.head.origin.endswith(f"/log/{log.id}"):
                yield fault(where, "other_log", origin=log.head.origin)
        except BrokenFile as broken:
            yield broken.fault
        except BadHead:
            yield fault(where, "bad_checkpoint")


def signature(case: VerificationRun) -> Iterator[ReportLine]:
    """Verify each checkpoint's signatures and cosignatures. A missing `cryptography` package is a fault."""
    try:
        import cryptography  # noqa: F401 - asked for here, so that a machine without it says so and nothing passes
    except ImportError:
        for log in case.logs.values():
            yield fault(case.record.where(log.id, "checkpoint"), "no_cryptography")
        return
    for log in _list_signed_logs(case):
        yield from _check_log_signature(case, log)


def _list_signed_logs(case: VerificationRun) -> list[Log]:
    return [log for log in case.logs.values() if log.id not in case.record.unsigned]


def _check_log_signature(case: VerificationRun, log: Log) -> Iterator[ReportLine]:
    """Verify one log's checkpoint signature and cosignatures, retaining only the keys that signed."""
    from micro_projects.kernel.tlog import note

    where = case.record.where(log.id, "checkpoint")
    try:
        raw = case.record.checkpoint(log.id)
        keys = yield from _parse_log_keys(case, log)
    except BrokenFile as broken:
        yield broken.fault
        return
    if log.head is None or not keys:
        return  # already reported
    try:
        signed_note = note.open_note(raw, keys)
    except note.BadNote:
        yield fault(where, "bad_signature")
        return
    # anyone can list extra keys, so retain only those that signed
    log.keys = [key.public for key in keys if key in signed_note.keys]
    if any(name != log.head.origin for name in signed_note.verified):
        yield fault(where, "other_origin", origin=log.head.origin)
    yield Checked(len(signed_note.verified))
    yield from _check_cosignatures(case, log, signed_note)


def _parse_log_keys(case: VerificationRun, log: Log) -> Generator[ReportLine, None, list[note.Verifier]]:
    from micro_projects.kernel.tlog import note

    where = case.record.where(log.id, "key")
    keys = list[note.Verifier]()
    try:
        lines = case.record.key(log.id).decode("utf-8").split("\n")
    except UnicodeDecodeError:
        yield fault(where, "bad_key")
        return keys
    for line in [line for line in lines if line][:MOST_KEY_LINES]:
        try:
            keys.append(note.parse_key(line))
        except note.BadNote:
            yield fault(where, "bad_key")
    if not keys:
        yield fault(where, "no_key")
    log.keys = [key.public for key in keys]
    return keys


def _check_cosignatures(case: VerificationRun, log: Log, signed_note: note.Note) -> Iterator[ReportLine]:
    """Verify the witness cosignatures in the checkpoint note and in the file next to the bundle."""
    log_key_hashes = {key.key_hash for key in signed_note.keys}
    lines = [sig.line for sig in signed_note.signatures if sig.key_hash not in log_key_hashes]
    sidecar = (
        case.cosignatures if log.id == list(case.logs)[-1] else None
    )  # the file belongs to the newest log
    where = f"{case.record.name}.cosignatures" if sidecar is not None else ""
    sidecar_lines = (sidecar or b"").decode("utf-8-sig", "replace").splitlines()
    lines += [line + "\n" for line in sidecar_lines if line.startswith("\u2014 ")]
    witnesses = yield from _parse_witness_keys(case)
    for line in dict.fromkeys(lines):
        for result in _check_cosignature(
            where or case.record.where(log.id, "checkpoint"), line, signed_note.text, witnesses
        ):
            log.witnessed |= isinstance(result, Checked)
            yield result


def _parse_witness_keys(case: VerificationRun) -> Generator[ReportLine, None, list[cosignature.Verifier]]:
    from micro_projects.kernel.tlog import cosignature, note

    verifiers = list[cosignature.Verifier]()
    for line in case.witnesses:
        try:
            verifiers.append(cosignature.parse_key(line))
        except note.BadNote:
            yield fault(line, "bad_witness_key")
    return verifiers


def _check_cosignature(
    where: str, line: str, text: str, witnesses: list[cosignature.Verifier]
) -> Iterator[ReportLine]:
    """Verify one cosignature line over the checkpoint `text`; one from an unknown witness is unchecked."""
    from micro_projects.kernel.tlog import cosignature, note

    try:
        sig = note.parse_signature(line.removesuffix("\n"))
    except note.BadNote:
        yield fault(where, "bad_cosignature", witness=line[:40])
        return
    if all((witness.name, witness.key_hash) != (sig.name, sig.key_hash) for witness in witnesses):
        yield report_unchecked(where, "unknown_witness", witness=sig.name)
        return
    try:
        _, timestamp = cosignature.verify(line, text, witnesses)
        datetime.fromtimestamp(timestamp, UTC)
    except note.BadNote, OverflowError, ValueError, OSError:
        yield fault(where, "bad_cosignature", witness=sig.name)
        return
    yield Checked(1)
