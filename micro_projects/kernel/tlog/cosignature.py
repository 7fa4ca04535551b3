"""Witness cosignatures (C2SP tlog-cosignature, ``cosignature/v1``), attesting that a log only grew up to a given
time.

A witness signs a timestamp and the checkpoint text, and the line joins the note's signatures. Witness keys have
their own type (0x04), so a log's signature cannot pass for a witness's.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from micro_projects.kernel.tlog import checkpoint, note

ED25519_V1 = 0x04
_TIME_BYTES = 8
LATEST = 2**63 - 1


@dataclass(frozen=True, slots=True)
class Verifier:
    """A witness's public key (32 bytes) under its name; also a verifier for `note.open_note`."""

    name: str
    public: bytes

    def __post_init__(self) -> None:
        note.check_name(self.name)
        if len(self.public) != note.KEY_BYTES:
            raise note.BadNote("a public key has 32 bytes")

    @property
    def key_hash(self) -> bytes:
        """Return the 4-byte key id, derived from the name, type and key."""
        return note.key_hash(self.name, ED25519_V1, self.public)

    @property
    def line(self) -> str:
        """Return the public key line, with type 0x04."""
        return note.key_line(self.name, ED25519_V1, self.public)

    def verify(self, text: bytes, signature: bytes) -> bool:
        """Return whether `signature` (timestamp ‖ 64 bytes) is this witness's signature of the checkpoint `text`."""
        if len(signature) != _TIME_BYTES + note.SIGNATURE_BYTES:
            return False
        at = int.from_bytes(signature[:_TIME_BYTES], "big")
        return at <= LATEST and note.ed25519_verifies(self.public, message(text, at), signature[_TIME_BYTES:])


def parse_key(line: str) -> Verifier:
    """Parse a witness's public key line (type 0x04). Raises `BadNote` if it is invalid."""
    return Verifier(*note.parse_key_of(line, ED25519_V1))


def message(text: bytes, at: int) -> bytes:
    """Return the bytes a witness signs: a header, the Unix time `at` and the checkpoint text."""
    return b"cosignature/v1\ntime %d\n" % at + text


def sign(text: str, name: str, private: bytes, at: int) -> str:
    """Return the cosignature line, with its newline; `at` is a Unix time."""
    checkpoint.parse(text)  # a witness signs only valid checkpoints
    if not 0 < at <= LATEST:
        raise note.BadNote("no time")
    verifier = Verifier(name, note.public_of(private))
    signature = note.ed25519_signature(private, message(text.encode(), at))
    return note.signature_line(name, verifier.key_hash, at.to_bytes(_TIME_BYTES, "big") + signature)


def verify(line: str, text: str, verifiers: Iterable[Verifier]) -> tuple[Verifier, int]:
    """Return the witness and Unix time. Raises `BadNote` if it is invalid or the witness is unknown."""
    parsed = note.parse_signature(line.removesuffix("\n"))
    for verifier in verifiers:
        if (verifier.name, verifier.key_hash) == (parsed.name, parsed.key_hash):
            if not verifier.verify(text.encode(), parsed.signature):
                raise note.BadNote(f"the cosignature of {parsed.name} is wrong")
            return verifier, time_of(parsed)
    raise note.BadNote(f"{parsed.name} is no witness of this log")


def time_of(signature: note.Signature) -> int:
    """Return a cosignature's Unix time without verifying the signature."""
    if len(signature.signature) != _TIME_BYTES + note.SIGNATURE_BYTES:
        raise note.BadNote("a cosignature is a time and 64 bytes")
    return int.from_bytes(signature.signature[:_TIME_BYTES], "big")
