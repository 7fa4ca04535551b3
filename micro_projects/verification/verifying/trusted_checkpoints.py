"""Parse checkpoints that the user obtained independently: from a QR code, a witness or an earlier run."""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit

from micro_projects.verification.verifying.heads import head_of
from micro_projects.verification.verifying.limits import MOST_NOTE
from micro_projects.verification.verifying.report import Unreadable

_SIZE_AND_ROOT = re.compile(r"(0|[1-9][0-9]{0,15}):([0-9a-f]{64})", re.ASCII)
_QR_PATH = re.compile(r"/v/([A-Za-z0-9][A-Za-z0-9-]{0,63})/(0|[1-9][0-9]{0,15})/?", re.ASCII)
_HASH = re.compile(r"[0-9a-f]{64}", re.ASCII)
_FINGERPRINT = re.compile(r"[0-9a-f]{16,64}", re.ASCII)
_SIZE = re.compile(r"0|[1-9][0-9]{0,15}", re.ASCII)


@dataclass(frozen=True, slots=True)
class TrustedCheckpoint:
    """An independently known checkpoint. `log` and `origin` may be empty; a QR code also gives an entry and a key."""

    size: int
    root: bytes
    log: str = ""
    origin: str = ""
    index: int | None = None
    content: bytes = b""
    fingerprint: str = ""
    """A hex prefix of the SHA-256 of the log's key."""
    note: bytes = b""
    """The full signed note, if one was supplied."""


def read(given: str) -> TrustedCheckpoint:
    """Parse `SIZE:ROOTHEX`, a printed notice's QR URL, or the path of a checkpoint file. Raises `Unreadable`."""
    pair = _SIZE_AND_ROOT.fullmatch(given)
    if pair:
        return TrustedCheckpoint(int(pair[1]), bytes.fromhex(pair[2]))
    if "://" in given or given.startswith("/v/"):
        return _parse_qr_url(given)
    return _read_note_file(Path(given))


def _parse_qr_url(url: str) -> TrustedCheckpoint:
    try:
        parts = urlsplit(url)
        params = dict(parse_qsl(parts.fragment, keep_blank_values=True, max_num_fields=8))
    except ValueError:
        raise Unreadable(url, "known_unreadable") from None
    path = _QR_PATH.fullmatch(parts.path)
    size = params.get("s", "")
    root = params.get("r", "")
    content = params.get("h", "")
    key = params.get("k", "")
    is_valid = _SIZE.fullmatch(size) and _HASH.fullmatch(root) and _HASH.fullmatch(content)
    if path is None or not is_valid or not _FINGERPRINT.fullmatch(key):
        raise Unreadable(url, "known_unreadable")
    return TrustedCheckpoint(
        int(size),
        bytes.fromhex(root),
        log=path[1],
        index=int(path[2]),
        content=bytes.fromhex(content),
        fingerprint=key,
    )


def _read_note_file(path: Path) -> TrustedCheckpoint:
    try:
        if not path.is_file() or path.stat().st_size > MOST_NOTE:
            raise Unreadable(str(path), "known_unreadable")
        raw = path.read_bytes()
        head = head_of(raw)
    except OSError, ValueError:
        raise Unreadable(str(path), "known_unreadable") from None
    return TrustedCheckpoint(head.size, head.root, origin=head.origin, note=raw)
