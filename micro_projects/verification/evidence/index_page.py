"""Produce a bundle's `index.html` from the database, through the renderer that `verify` also uses."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from micro_projects.disclosure.log import entry_json
from micro_projects.kernel.tlog import note
from micro_projects.verification.evidence import queries
from micro_projects.verification.evidence.queries import LogHead, Scope
from micro_projects.verification.verifying.readable.page import SignedLog, render_page
from micro_projects.verification.verifying.readable.vocabulary import load_revisions


def page(about: Scope, heads: list[LogHead]) -> bytes:
    logs = [
        SignedLog(
            head.log.code,
            head.checkpoint.size,
            head.checkpoint.root,
            _list_signing_keys(head),
            _read_forms(about, head),
        )
        for head in heads
    ]
    return render_page(about.of, logs, len(load_revisions()))


def _list_signing_keys(head: LogHead) -> list[bytes]:
    """Return the keys that signed the checkpoint, and no others: anyone can add to a bundle's key file."""
    if not head.checkpoint.size:
        return []
    keys = [note.Verifier(head.log.origin, public_key) for public_key in head.keys]
    signers = note.open_note(head.checkpoint.note.encode(), keys).keys
    return [key.public for key in signers if isinstance(key, note.Verifier)]


def _read_forms(scope: Scope, head: LogHead) -> Iterator[dict[str, Any]]:
    for entry, parts in entry_json.read(head.log.id, queries.match_bundle_entries(scope, head)):
        yield json.loads(entry_json.serialise_entry(head.log.code, entry, parts))
