"""Proofs of key rotation: the entry announcing each new key, under a checkpoint that the old key signed."""

from __future__ import annotations

import json
from collections.abc import Sequence
from functools import partial
from typing import Any

from micro_projects.disclosure.log import entry_json
from micro_projects.disclosure.log.models import Log, LogEntry
from micro_projects.disclosure.notices import page_queries
from micro_projects.disclosure.signing import queries
from micro_projects.extensions import db
from micro_projects.kernel.tlog import merkle


def within(log: Log, size: int) -> list[dict[str, Any]]:
    """Return the proofs of the key rotations in a log's first `size` entries, oldest first.

    Each has the announcing entry, the first checkpoint covering it, that checkpoint's keys and an inclusion proof.
    """
    all_keys = queries.keys(log.id)
    proofs = []
    for index in (key.from_size for key in all_keys[1:] if key.from_size < size):
        head = queries.covering(log.id, index)
        entry = db.session.get_one(LogEntry, (log.id, index))
        assert head is not None
        proof = page_queries.with_nodes(log.id, partial(merkle.inclusion_proof, index, head.size))
        proofs.append(
            {
                "checkpoint": head.note,
                "keys": [
                    key.line
                    for key in queries.verifiers(log.origin, queries.keys_valid_at(all_keys, head.size))
                ],
                "disclosure": json.loads(
                    entry_json.serialise_entry(log.code, entry, page_queries.parts(entry))
                ),
                "proof": [node.hex() for node in proof],
            }
        )
    return proofs


def serialise(handovers: Sequence[dict[str, Any]]) -> bytes:
    """Serialise key rotation proofs as JSON, as served by the API and stored in evidence bundles."""
    return json.dumps({"handovers": handovers}, ensure_ascii=False, separators=(",", ":")).encode()
