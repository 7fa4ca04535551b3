"""Signed notes (C2SP signed-note): a text, an empty line, and one signature line per key.

Only Ed25519 (type 0x01) is supported here; see `cosignature` for witnesses. Parsing is strict: any deviation raises
`BadNote`.
"""

from __future__ import annotations

from base64 import b64decode, b64encode
from binascii import Error as NotBase64
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from hashlib import sha256
from typing import NamedTuple, Protocol

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey

ED25519 = 0x01
"""The signature type of a log's own key."""
KEY_BYTES = 32
HASH_BYTES = 4
SIGNATURE_BYTES = 64
MOST_BYTES = 256 * 1024
MOST_SIGNATURES = 100
"""The specification asks for at least 16."""
MOST_NAME = 255
DASH = "\u2014 "
SECRET = "PRIVATE+KEY+"


class BadNote(ValueError):  # noqa: N818 - reads as what it says
    """A note, key or signature is malformed or fails verification."""


class Verifies(Protocol):
    """A public key that can verify signature lines."""

    @property
    def name(self) -> str:
        """Return the key's name, as it appears in signature lines."""

    @property
    def key_hash(self) -> bytes:
        """Return the 4-byte key id."""

    def verify(self, text: bytes, signature: bytes) -> bool:
        """Return whether `signature` (the bytes after the key id) is this key's signature of `text`."""


@dataclass(frozen=True, slots=True)
class Verifier:
    """A public Ed25519 key under a name; `public` is its 32 bytes."""

    name: str
    public: bytes

    def __post_init__(self) -> None:
        check_name(self.name)
        if len(self.public) != KEY_BYTES:
            raise BadNote("a public key has 32 bytes")

    @property
    def key_hash(self) -> bytes:
        """Return the 4-byte key id, derived from the name, type and key."""
        return key_hash(self.name, ED25519, self.public)

    @property
    def line(self) -> str:
        """Return the public key line: ``name+id+base64(type ‖ key)``."""
        return key_line(self.name, ED25519, self.public)

    def verify(self, text: bytes, signature: bytes) -> bool:
        """Return whether `signature` (64 bytes) is this key's signature of `text`."""
        return ed25519_verifies(self.public, text, signature)


@dataclass(frozen=True, slots=True)
class Signer:
    """A private Ed25519 key under a name; `private` is its 32-byte seed and never printed."""

    name: str
    private: bytes

    def __post_init__(self) -> None:
        check_name(self.name)
        if len(self.private) != KEY_BYTES:
            raise BadNote("a private key has 32 bytes")

    def __repr__(self) -> str:
        return f"Signer({self.name!r})"

    @property
    def secret_line(self) -> str:
        """Return the private key in its file format: ``PRIVATE+KEY+name+id+base64(type ‖ seed)``."""
        encoded = b64encode(bytes([ED25519]) + self.private).decode()
        return f"{SECRET}{self.name}+{self.key_hash.hex()}+{encoded}"

    @property
    def verifier(self) -> Verifier:
        return Verifier(self.name, public_of(self.private))

    @property
    def key_hash(self) -> bytes:
        """Return the 4-byte id of the public key."""
        return self.verifier.key_hash

    @property
    def line(self) -> str:
        return self.verifier.line

    def sign(self, text: bytes) -> bytes:
        """Return the 64-byte Ed25519 signature of `text`."""
        return ed25519_signature(self.private, text)


class Signature(NamedTuple):
    """A parsed but unverified signature line."""

    name: str
    key_hash: bytes
    signature: bytes
    """The bytes after the key id."""

    @property
    def line(self) -> str:
        """Return the serialised signature line, with its newline."""
        return signature_line(self.name, self.key_hash, self.signature)


class Note(NamedTuple):
    """A note that at least one known key signed."""

    text: str
    """Ends in a newline."""
    verified: list[str]
    """Names of the known keys whose signatures were checked, in the order of the lines."""
    signatures: list[Signature]
    """All signature lines, including those of unknown keys."""
    keys: list[Verifies]
    """The verifiers named in `verified`."""


def sign(text: str, signers: Sequence[Signer]) -> str:
    _check_text(text)
    if not signers:
        raise BadNote("a note needs a signature")
    lines = [signature_line(signer.name, signer.key_hash, signer.sign(text.encode())) for signer in signers]
    return text + "\n" + "".join(lines)


def open_note(raw: str | bytes, verifiers: Iterable[Verifies]) -> Note:
    """Parse and verify a signed note (C2SP), such as a log checkpoint; return its text, its signatures and the
    known keys that signed it.

    Raises `BadNote` if it is malformed, no known key signed it, or a known key's signature is wrong.
    """
    text, signatures = split(raw)
    verifiers_by_key = {(key.name, key.key_hash): key for key in verifiers}
    verified_by: list[Verifies] = []
    for signature in signatures:
        verifier = verifiers_by_key.get((signature.name, signature.key_hash))
        if verifier is None:
            continue
        if verifier in verified_by:
            raise BadNote(f"two signatures by {signature.name}")
        if not verifier.verify(text.encode(), signature.signature):
            raise BadNote(f"the signature of {signature.name} is wrong")
        verified_by.append(verifier)
    if not verified_by:
        raise BadNote("no known key signed it")
    return Note(text, [key.name for key in verified_by], signatures, verified_by)


def split(raw: str | bytes) -> tuple[str, list[Signature]]:
    """Split a note into its text and signatures without verifying them. Raises `BadNote` if it is malformed."""
    content = _decode_note(raw)
    separator = content.rfind("\n\n")
    if separator < 0:
        raise BadNote("there is no empty line before the signatures")
    text = content[: separator + 1]
    rest = content[separator + 2 :]
    _check_text(text)
    if not rest.endswith("\n"):
        raise BadNote("the last line has no end")
    lines = rest[:-1].split("\n")
    if len(lines) > MOST_SIGNATURES:
        raise BadNote(f"more than {MOST_SIGNATURES} signatures")
    if len(set(lines)) != len(lines):
        raise BadNote("a signature line is there twice")
    return text, [parse_signature(line) for line in lines]


def parse_signature(line: str) -> Signature:
    if not line.startswith(DASH):
        raise BadNote("a signature line begins with an em dash and a space")
    name, gap, encoded = line.removeprefix(DASH).partition(" ")
    if not gap:
        raise BadNote("a signature line has a name and a signature")
    check_name(name)
    data = strict_base64(encoded)
    if len(data) <= HASH_BYTES:
        raise BadNote("a signature is longer than its key's id")
    return Signature(name, data[:HASH_BYTES], data[HASH_BYTES:])


def signature_line(name: str, key_hash: bytes, signature: bytes) -> str:
    """Format a signature line, with its newline."""
    return f"{DASH}{name} {b64encode(key_hash + signature).decode()}\n"


def parse_key(line: str) -> Verifier:
    """Parse a log's public key line (type 0x01, no newline). Raises `BadNote` if it is invalid."""
    return Verifier(*parse_key_of(line, ED25519))


def parse_secret(line: str) -> Signer:
    """Parse `PRIVATE+KEY+name+id+base64`. Raises `BadNote` if it is malformed or its id is wrong."""
    name, key_id, data = _split_key_line(line.removeprefix(SECRET), ED25519)
    signer = Signer(name, data)
    if not line.startswith(SECRET) or key_id != signer.key_hash.hex():
        raise BadNote("not a private key of that name")
    return signer


def parse_key_of(line: str, kind: int) -> tuple[str, bytes]:
    """Return the name and public key. Raises `BadNote` if the line is malformed or its id is wrong."""
    name, key_id, data = _split_key_line(line, kind)
    if key_id != key_hash(name, kind, data).hex():
        raise BadNote("the id is not that of the key")
    return name, data


def _split_key_line(line: str, kind: int) -> tuple[str, str, bytes]:
    """Split a key line into its name, hex id and key bytes. Raises `BadNote` if it is malformed."""
    parts = line.split("+", 2)
    if len(parts) != 3 or len(line) > 2 * MOST_NAME:
        raise BadNote("a key line is name+id+key")
    name, key_id, encoded = parts
    check_name(name)
    data = strict_base64(encoded)
    if len(data) != 1 + KEY_BYTES or data[0] != kind:
        raise BadNote(f"not an Ed25519 key of type {kind:#04x}")
    return name, key_id, data[1:]


def key_hash(name: str, kind: int, public: bytes) -> bytes:
    """Return the key id: the first 4 bytes of SHA-256(name ‖ newline ‖ type ‖ key)."""
    return sha256(name.encode() + b"\n" + bytes([kind]) + public).digest()[:HASH_BYTES]


def key_line(name: str, kind: int, public: bytes) -> str:
    """Format a public key line: ``name+id+base64(type ‖ key)``."""
    encoded = b64encode(bytes([kind]) + public).decode()
    return f"{name}+{key_hash(name, kind, public).hex()}+{encoded}"


def fingerprint(public: bytes) -> str:
    """Return a public key's printable fingerprint: the first 16 bytes of its SHA-256, as four groups of hex digits."""
    digits = sha256(public).hexdigest()[:32]
    return " ".join(digits[n : n + 8] for n in range(0, 32, 8))


def check_name(name: str) -> None:
    """A key name has 1 to 255 bytes, without spaces, plus signs or control characters."""
    if not name or len(name.encode()) > MOST_NAME:
        raise BadNote(f"a key's name has 1 to {MOST_NAME} bytes")
    if any(char.isspace() or char == "+" or char < " " for char in name):
        raise BadNote("a key's name has neither spaces nor a plus")


def strict_base64(encoded: str) -> bytes:
    """Decode canonical, padded base64. Raises `BadNote` for any other spelling."""
    try:
        data = b64decode(encoded, validate=True)
    except NotBase64, ValueError:
        raise BadNote("not base64") from None
    if b64encode(data).decode() != encoded:
        raise BadNote("base64 that is written in another way than the standard's")
    return data


def public_of(private: bytes) -> bytes:
    return Ed25519PrivateKey.from_private_bytes(private).public_key().public_bytes_raw()


def ed25519_signature(private: bytes, message: bytes) -> bytes:
    """Sign `message` with an Ed25519 private seed (RFC 8032)."""
    return Ed25519PrivateKey.from_private_bytes(private).sign(message)


def ed25519_verifies(public: bytes, message: bytes, signature: bytes) -> bool:
    """Return whether an Ed25519 signature (RFC 8032) is valid; a malformed key or signature gives False."""
    if len(signature) != SIGNATURE_BYTES:
        return False
    try:
        Ed25519PublicKey.from_public_bytes(public).verify(signature, message)
    except InvalidSignature, ValueError:
        return False
    return True


def _decode_note(raw: str | bytes) -> str:
    data = raw.encode(errors="surrogatepass") if isinstance(raw, str) else raw
    if len(data) > MOST_BYTES:
        raise BadNote(f"longer than {MOST_BYTES} bytes")
    try:
        return data.decode()
    except UnicodeDecodeError:
        raise BadNote("not UTF-8") from None


def _check_text(text: str) -> None:
    if not text.endswith("\n"):
        raise BadNote("the text has no end")
    if any(char < " " and char != "\n" for char in text):
        raise BadNote("a control character")
    if len(text.encode(errors="surrogatepass")) > MOST_BYTES:
        raise BadNote(f"longer than {MOST_BYTES} bytes")
