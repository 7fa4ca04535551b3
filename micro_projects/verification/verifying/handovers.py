"""Follow key rotations from a trusted key (docs/reference/log-format.md).

A new key is trusted only if a trusted key signed a tree containing its `log.key_added` entry. Signing next to a
trusted key proves nothing, since anyone can add a line to a note.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from hashlib import sha256
from typing import Any

from micro_projects.kernel.tlog import checkpoint, merkle, note
from micro_projects.verification.verifying import strict_json


def parse_handovers(raw: bytes) -> list[Any]:
    """Parse the unverified key rotation proofs from `/log/<log>/handovers`; return an empty list if malformed."""
    try:
        return strict_json.get_list(strict_json.load(raw), "handovers")
    except strict_json.Malformed:
        return []


def list_claimed_keys(handovers: Sequence[Any]) -> list[note.Verifier]:
    """Return the keys that a log's key rotation proofs claim as their signers, unverified."""
    keys: list[note.Verifier] = []
    for handover in handovers:
        with suppress(strict_json.Malformed, note.BadNote):
            keys += [note.parse_key(line) for line in strict_json.texts(handover, "keys")]
    return keys


def follow(
    trusted: Sequence[note.Verifier], handovers: Sequence[Any], since: int
) -> dict[note.Verifier, int]:
    """Return the keys reachable from `trusted` through valid rotation proofs, with the index announcing each.

    Only entries from `since` onwards count, because a key's tree also contains its retired predecessors.
    """
    added_keys: dict[note.Verifier, int] = {}
    for handover in handovers:
        with suppress(strict_json.Malformed, note.BadNote):
            index = strict_json.number(strict_json.mapping(handover, "disclosure"), "index")
            keys = [*trusted, *added_keys]
            if index >= since and (key := _verify_added_key(handover, index, keys)) and key not in keys:
                added_keys[key] = index
    return added_keys


def _verify_added_key(handover: Any, index: int, keys: Sequence[note.Verifier]) -> note.Verifier | None:
    """Return the new signing key that a log's key rotation proof establishes at entry `index`, or None if the proof
    is invalid.

    Raises `BadNote` unless one of the trusted `keys` signed its checkpoint.
    """
    head = checkpoint.parse(note.open_note(strict_json.text(handover, "checkpoint"), keys).text)
    form = strict_json.mapping(handover, "disclosure")
    entry = strict_json.text(form, "entry").encode()
    manifest = strict_json.text(form, "manifest").encode()
    proof = [strict_json.hash_of(node, "proof") for node in strict_json.texts(handover, "proof")]
    part = strict_json.mapping(strict_json.mapping(form, "parts"), "facts")
    facts = strict_json.text(part, "text").encode()
    fields = strict_json.load(entry)
    hashes = {
        strict_json.text(line, "name"): line.get("hash")
        for line in strict_json.get_list(strict_json.load(manifest), "parts")
    }
    key = note.parse_key(strict_json.text(strict_json.load(facts), "key_line"))
    is_valid = (
        merkle.verify_inclusion(merkle.leaf_hash(entry), index, head.size, proof, head.root)
        and strict_json.text(fields, "kind") == "log.key_added"
        and strict_json.text(fields, "content") == f"sha256:{sha256(manifest).hexdigest()}"
        and hashes.get("facts") == sha256(strict_json.digest(part, "salt") + facts).hexdigest()
        and key.name == head.origin
    )
    return key if is_valid else None
