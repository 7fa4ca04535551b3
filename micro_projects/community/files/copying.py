"""Copying what is stored from one storage to another, each part read back and held against its hash."""

from __future__ import annotations

import hashlib
from collections.abc import Callable
from typing import NamedTuple

from micro_projects.community.files import rules
from micro_projects.community.files.queries import Named
from micro_projects.community.files.stores import Store
from micro_projects.kernel.refusal import require


class Copied(NamedTuple):
    """What is the same on both sides now."""

    files: int
    parts: int
    size: int
    """In bytes."""


def copy(
    source: Store, target: Store, choose: Callable[[str, str, bytes, bytes], bytes] | None = None
) -> Copied:
    """Copy every file that is not there yet; refused at the first that does not arrive as it was.

    Of a part that is on both sides, `choose` (token, name, the source's, the target's) says what the target keeps.
    """
    files = parts = size = 0
    for token in sorted(source.tokens()):
        try:
            bodies = {name: source.read(token, name) for name in source.parts(token)}
        except FileNotFoundError:
            continue  # an upload whose act was refused meanwhile
        there, mended = target.parts(token), False
        if choose:
            old = {name: target.read(token, name) for name in there}
            both = {name: choose(token, name, bodies[name], old[name]) for name in bodies if name in old}
            bodies = old | bodies | both
            mended = bodies != old
        if mended or bodies.keys() - there:
            target.discard(token)  # damaged, or half of it from a copy that was broken off
            target.write(token, bodies)
        for name, body in bodies.items():
            require(
                _hash(target.read(token, name)) == _hash(body), rules.NOT_THE_SAME, name=f"{token}/{name}"
            )
            size += len(body)
        files, parts = files + 1, parts + len(bodies)
    return Copied(files, parts, size)


def check_named(named: list[Named], there: Store) -> None:
    """Refuse when one is not there with the hash that it was uploaded with."""
    for token, name, sha256 in named:
        try:
            same = _hash(there.read(token, name)) == sha256
        except FileNotFoundError:
            same = False
        require(same, rules.NOT_THE_SAME, name=f"{token}/{name}")


def _hash(body: bytes) -> bytes:
    return hashlib.sha256(body).digest()
