"""From a key that is trusted to later ones (docs/log.md): each stands in a ``log.key_added`` of a tree that a trusted
one signed. A signature beside a trusted one shows nothing: anybody can add a line to a note.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from hashlib import sha256
from typing import Any

from micro_projects.kernel.tlog import checkpoint, merkle, note
from micro_projects.verification.verifying import shape


def listed(raw: bytes) -> list[Any]:
    """The handovers of ``/log/<log>/handovers``, unchecked; none where it is not of the form."""
    try:
        return shape.get_list(shape.load(raw), "handovers")
    except shape.Malformed:
        return []


def named(handovers: Sequence[Any]) -> list[note.Verifier]:
    """The keys that are said to have signed them."""
    keys: list[note.Verifier] = []
    for one in handovers:
        with suppress(shape.Malformed, note.BadNote):
            keys += [note.parse_key(line) for line in shape.texts(one, "keys")]
    return keys


def follow(
    trusted: Sequence[note.Verifier], handovers: Sequence[Any], since: int
) -> dict[note.Verifier, int]:
    """Every key that `trusted` are shown to have handed over to, one after the other, with its entry's index.

    Only entries from `since` on count: a key's trees disclose the keys before it too, and those have ended.
    """
    later: dict[note.Verifier, int] = {}
    for one in handovers:
        with suppress(shape.Malformed, note.BadNote):
            index, keys = shape.number(shape.mapping(one, "disclosure"), "index"), [*trusted, *later]
            if index >= since and (key := _added(one, index, keys)) and key not in keys:
                later[key] = index
    return later


def _added(handover: Any, index: int, keys: Sequence[note.Verifier]) -> note.Verifier | None:
    head = checkpoint.parse(note.open_note(shape.text(handover, "checkpoint"), keys).text)
    form = shape.mapping(handover, "disclosure")
    entry, manifest = shape.text(form, "entry").encode(), shape.text(form, "manifest").encode()
    proof = [shape.hash_of(node, "proof") for node in shape.texts(handover, "proof")]
    part = shape.mapping(shape.mapping(form, "parts"), "facts")
    facts, said = shape.text(part, "text").encode(), shape.load(entry)
    hashes = {
        shape.text(one, "name"): one.get("hash") for one in shape.get_list(shape.load(manifest), "parts")
    }
    key = note.parse_key(shape.text(shape.load(facts), "key_line"))
    holds = (
        merkle.verify_inclusion(merkle.leaf_hash(entry), index, head.size, proof, head.root)
        and shape.text(said, "kind") == "log.key_added"
        and shape.text(said, "content") == f"sha256:{sha256(manifest).hexdigest()}"
        and hashes.get("facts") == sha256(shape.digest(part, "salt") + facts).hexdigest()
        and key.name == head.origin
    )
    return key if holds else None
