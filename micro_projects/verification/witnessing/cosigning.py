"""The witness's rule: cosign only a checkpoint that a trusted key signed and that extends the last one seen.

See C2SP tlog-witness and tlog-cosignature.
"""

from __future__ import annotations

from collections.abc import Sequence

from micro_projects.kernel.tlog import checkpoint, cosignature, merkle, note
from micro_projects.kernel.tlog.checkpoint import Checkpoint
from micro_projects.verification.witnessing.state_store import LogState, WitnessState


class NotSigned(Exception):  # noqa: N818 - an answer, not an error
    """The witness refused to cosign. `code` is a key of `messages.WHY`; for an alarm, evidence has been saved."""

    def __init__(self, code: str, detail: str = "") -> None:
        super().__init__(code, detail)
        self.code = code
        self.detail = detail


def verify_note(raw: str, log: LogState) -> tuple[Checkpoint, str, note.Note]:
    """Verify a signed note against the log's trusted keys.

    Return (checkpoint, signed text, note); an untrusted key or other origin raises `NotSigned`.
    """
    try:
        signed_note = note.open_note(raw, log.keys)
        head = checkpoint.parse(signed_note.text)
    except note.BadNote as error:
        raise NotSigned("unsigned", str(error)) from None
    if head.origin != log.origin:
        raise NotSigned("origin", head.origin)
    return head, signed_note.text, signed_note


def accept(memory: WitnessState, log: LogState, raw: str, proof: Sequence[bytes], seconds: int) -> str:
    """Check that a checkpoint extends the last one, save it to disk and return its cosignature line.

    `proof` is the consistency proof (RFC 9162 §2.1.4), not needed for the first checkpoint or an equal size.
    `seconds` is the Unix time to sign. Raises `NotSigned` if the check fails.
    """
    head, text, _signed_note = verify_note(raw, log)
    last = log.last
    if last is not None:
        _require_consistent(memory, log, last, head, raw, proof)
    memory.remember(log, raw)
    return cosignature.sign(text, memory.name, memory.private, seconds)


def _require_consistent(
    memory: WitnessState, log: LogState, last: Checkpoint, head: Checkpoint, raw: str, proof: Sequence[bytes]
) -> None:
    """Save evidence and raise `NotSigned` unless the checkpoint `head` extends `last`."""
    reason = ""
    if head.size < last.size:
        reason = "shrunk"
    elif head.size == last.size:
        reason = "" if head.root == last.root else "fork"
    elif not merkle.verify_consistency(last.size, head.size, last.root, head.root, proof):
        reason = "inconsistent"
    if reason:
        memory.keep_evidence(log, reason, raw, proof)
        raise NotSigned(reason, f"{last.size} → {head.size}")
