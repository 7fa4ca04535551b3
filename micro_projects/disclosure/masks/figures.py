"""The hash of a JSON part without its prose, which binds a masked copy to the figures that were first signed.

It is part of the log's format (docs/reference/log-format.md), and `verify` computes it too.
"""

from __future__ import annotations

import json
from hashlib import sha256
from typing import Any

from micro_projects.disclosure.masks.rules import is_prose


def derive_figures_salt(part_salt: bytes) -> bytes:
    """Return a salt that can be published while the part's own is withheld."""
    return sha256(b"figures" + part_salt).digest()


def hash_figures(salt: bytes, body: bytes) -> str:
    figures = json.dumps(
        _drop_prose("", json.loads(body)), ensure_ascii=False, sort_keys=True, separators=(",", ":")
    )
    return sha256(salt + figures.encode()).hexdigest()


def _drop_prose(key: str, value: Any) -> Any:
    if isinstance(value, str):
        return "" if key.endswith("facts") or is_prose(key, value) else value
    if isinstance(value, list):
        return [_drop_prose(key, item) for item in value]
    if isinstance(value, dict):
        return {name: _drop_prose(name, item) for name, item in value.items()}
    return value
