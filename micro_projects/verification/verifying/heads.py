"""Parse a checkpoint without verifying it, so that no cryptography library is needed."""

from __future__ import annotations

import re
from base64 import b64decode, b64encode
from typing import NamedTuple

from micro_projects.kernel.tlog import merkle

_SIZE = re.compile(r"0|[1-9][0-9]{0,18}", re.ASCII)


class BadHead(ValueError):  # noqa: N818 - reads as what it says
    """The text is not a valid checkpoint."""


class Head(NamedTuple):
    origin: str
    size: int
    root: bytes


def head_of(raw: bytes) -> Head:
    """Parse a signed note as a C2SP tlog-checkpoint without checking signatures. Raises `BadHead` if invalid."""
    text, separator, _ = raw.rpartition(b"\n\n")
    try:
        lines = text.decode("utf-8").split("\n")
        origin, size, root = lines[:3]
        root_hash = b64decode(root, validate=True)
    except ValueError:
        raise BadHead from None
    is_valid = separator and origin and origin.isprintable() and _SIZE.fullmatch(size)
    if not is_valid or len(root_hash) != merkle.HASH_BYTES or b64encode(root_hash).decode() != root:
        raise BadHead
    return Head(origin, int(size), root_hash)
