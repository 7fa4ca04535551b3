"""Copy files between storage backends, verifying each part by reading it back."""

from __future__ import annotations

import hashlib
from collections.abc import Callable
from typing import NamedTuple

from micro_projects.community.files import rules
from micro_projects.community.files.queries import RecordedFile
from micro_projects.community.files.storage_backends import Store
from micro_projects.kernel.refusal import require


class CopyTotals(NamedTuple):
    """Totals of the files verified as identical in both stores."""

    files: int
    parts: int
    size: int
    """In bytes."""


def copy(
    source: Store, target: Store, choose: Callable[[str, str, bytes, bytes], bytes] | None = None
) -> CopyTotals:
    """Copy the uploaded files missing from `target`, verify all of them and return the totals. Raises `Refused` at
    the first mismatch.

    For a part (a photo size or a document) in both stores, `choose(token, name, source_bytes, target_bytes)`
    returns the content to store.
    """
    files = parts = size = 0
    for token in sorted(source.tokens()):
        try:
            bodies = {name: source.read(token, name) for name in source.parts(token)}
        except FileNotFoundError:
            continue  # the upload's transaction was rolled back in the meantime
        target_parts = target.parts(token)
        changed = False
        if choose:
            target_bodies = {name: target.read(token, name) for name in target_parts}
            resolved = {
                name: choose(token, name, bodies[name], target_bodies[name])
                for name in bodies
                if name in target_bodies
            }
            bodies = target_bodies | bodies | resolved
            changed = bodies != target_bodies
        if changed or bodies.keys() - target_parts:
            target.discard(token)  # damaged, or partial after an interrupted copy
            target.write(token, bodies)
        for name, body in bodies.items():
            require(
                _sha256(target.read(token, name)) == _sha256(body), rules.NOT_THE_SAME, name=f"{token}/{name}"
            )
            size += len(body)
        files = files + 1
        parts = parts + len(bodies)
    return CopyTotals(files, parts, size)


def verify_recorded_files(named: list[RecordedFile], there: Store) -> None:
    """Raise `Refused` if any of these files is missing from the store `there` or differs from its recorded hash."""
    for token, name, sha256 in named:
        try:
            same = _sha256(there.read(token, name)) == sha256
        except FileNotFoundError:
            same = False
        require(same, rules.NOT_THE_SAME, name=f"{token}/{name}")


def _sha256(body: bytes) -> bytes:
    return hashlib.sha256(body).digest()
