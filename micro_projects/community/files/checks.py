"""Whether what the database names is stored."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator

from micro_projects.community.files import queries, rules, storage
from micro_projects.db.transactions import read_one_moment
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding


def stored() -> Iterator[Finding]:
    """The storage answers, and no file is lost."""
    if fault := storage.store().fault():
        yield Finding("files", fault)
        return
    for token in sorted(_not_destroyed(queries.lost())):
        yield Finding("files", f"the database names the file {token}, which is not stored")


def _not_destroyed(tokens: set[str]) -> set[str]:
    """Asked anew after the storage was: a destruction is written before the bytes go, and may come while we look."""
    if not tokens:
        return tokens
    read_one_moment()
    left = tokens - queries.destroyed()
    db.session.rollback()
    return left


def whole() -> Iterator[Finding]:
    """Each stored file is what was uploaded; a photo's smaller pictures have no hash, and are there.

    It reads them all, one at a time: `doctor` does it only when asked. What `stored` says is not said again.
    """
    store, named = storage.store(), queries.named()
    db.session.rollback()  # no transaction stays open that long
    tokens = set() if store.fault() else set(store.tokens())
    for token, part, sha256 in (one for one in named if one.token in tokens):
        try:
            there = store.parts(token)
            for name in map(str, rules.WIDTHS) if part.isdecimal() else [part]:
                if name not in there and _not_destroyed({token}):
                    yield Finding("files", f"the file {token}/{name} is missing; a back-up may have it")
            if part in there and hashlib.sha256(store.read(token, part)).digest() != sha256:
                yield Finding("files", f"the file {token}/{part} is damaged; a back-up may have it whole")
        except OSError as error:
            if _not_destroyed({token}):
                yield Finding("files", f"the file {token}/{part} cannot be read: {error.strerror}")
            if fault := store.fault():
                yield Finding("files", f"the other files were not read: {fault}")
                return


CHECKS = (stored,)
