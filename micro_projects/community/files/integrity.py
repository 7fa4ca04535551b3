"""Doctor checks that the storage matches the database."""

from __future__ import annotations

import hashlib
from collections import defaultdict
from collections.abc import Iterator

from micro_projects.community.files import queries, storage
from micro_projects.db.transactions import begin_snapshot
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding


def check_files_exist() -> Iterator[Finding]:
    if fault := storage.store().fault():
        yield Finding("files", fault)
        return
    recorded = queries.list_recorded_files()
    stored = storage.store().list_all_parts()
    missing: dict[str, list[str]] = defaultdict(list)
    for file in recorded:
        missing[file.token] += file.list_missing(stored.get(file.token, ()))
    for token in sorted(_exclude_destroyed({token for token, names in missing.items() if names})):
        if not stored.get(token):
            yield Finding("files", f"the file {token} is recorded in the database, but missing from storage")
            continue
        for name in missing[token]:
            yield Finding("files", f"the file {token}/{name} is missing")


def _exclude_destroyed(tokens: set[str]) -> set[str]:
    """Return the tokens whose files were not destroyed on purpose.

    Use a fresh snapshot, since a destruction may commit during the check.
    """
    if not tokens:
        return tokens
    begin_snapshot()
    remaining = tokens - queries.destroyed()
    db.session.rollback()
    return remaining


def check_file_hashes() -> Iterator[Finding]:
    """Yield a doctor finding for each stored file that is unreadable or has a wrong hash.

    This reads every file, so only ``doctor --files`` runs it. `check_files_exist` reports what is missing.
    """
    store = storage.store()
    recorded = queries.list_recorded_files()
    db.session.rollback()  # do not hold a transaction while reading every file
    tokens = set() if store.fault() else set(store.tokens())
    for token, part, sha256 in (file for file in recorded if file.token in tokens):
        try:
            if part in store.parts(token) and hashlib.sha256(store.read(token, part)).digest() != sha256:
                yield Finding("files", f"the file {token}/{part} is damaged: it does not match its hash")
        except OSError as error:
            if _exclude_destroyed({token}):
                yield Finding("files", f"the file {token}/{part} cannot be read: {error.strerror}")
            if fault := store.fault():
                yield Finding("files", f"the remaining files were not checked: {fault}")
                return


CHECKS = (check_files_exist,)
