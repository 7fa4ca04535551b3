"""Verify many log entries against the newest signed checkpoint, in a fixed number of queries per log."""

from __future__ import annotations

import hashlib
import json
from collections import defaultdict
from typing import NamedTuple

from sqlalchemy import ColumnElement, and_, select

from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.log.writer import part_hash
from micro_projects.disclosure.notices.page_queries import with_nodes
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.extensions import db
from micro_projects.kernel.tlog import checkpoint, merkle, note
from micro_projects.reports.compliance.rules import Check

MAIN_PARTS = ("text", "facts", "minutes")
"""Attachments and residents' own texts are left to the evidence bundle: a district has too many for one page."""


class _StoredEntry(NamedTuple):
    code: str
    entry: bytes
    manifest: bytes
    hashes: dict[str, str | None]
    """Of each main part as it is stored now; None if it is redacted."""


def verify_entries(condition: ColumnElement[bool]) -> dict[str, Check]:
    """Verify the entries that meet a condition and return the results by subject code; the newest entry wins."""
    own_parts = and_(ContentPart.log_id == LogEntry.log_id, ContentPart.index == LogEntry.index)
    query = (
        select(LogEntry.log_id, LogEntry.index.label("number"), LogEntry.subject_code, LogEntry.entry)
        .add_columns(LogEntry.manifest, ContentPart.name, ContentPart.salt, ContentPart.body)
        .outerjoin_from(LogEntry, ContentPart, own_parts & ContentPart.name.in_(MAIN_PARTS))
        .where(condition)
    )
    by_log: dict[int, dict[int, _StoredEntry]] = defaultdict(dict)
    for log_id, index, code, entry, manifest, name, salt, body in db.session.connection().execute(query):
        entries = by_log[log_id]
        if index not in entries:
            entries[index] = _StoredEntry(code, entry, manifest, {})
        entries[index].hashes[name] = None if body is None else part_hash(salt or b"", body).hex()
    results: dict[str, Check] = {}
    for signed in signing_queries.all_signed() if by_log else ():
        entries = by_log[signed.log.id]
        size = signed.size
        log_code = signed.log.code
        included = _find_included(
            signed, {index: merkle.leaf_hash(stored.entry) for index, stored in entries.items()}
        )
        for index in sorted(entries):
            passed = _is_intact(entries[index]) and (index in included if index < size else None)
            results[entries[index].code] = Check(passed, f"/disclosures/{log_code}/{index}")
    return results


def _is_intact(stored: _StoredEntry) -> bool:
    """Return whether an entry commits to its manifest, and the manifest to each unredacted main part."""
    if f'"content":"sha256:{hashlib.sha256(stored.manifest).hexdigest()}"'.encode() not in stored.entry:
        return False
    listed = {
        part["name"]: part["hash"]
        for part in json.loads(stored.manifest)["parts"]
        if part["name"] in MAIN_PARTS
    }
    return listed == {name: digest or listed.get(name) for name, digest in stored.hashes.items()}


def _find_included(signed: signing_queries.SignedLog, leaves: dict[int, bytes]) -> set[int]:
    """Return the indexes of the leaves that a validly signed checkpoint includes."""
    if signed.checkpoint is None or not leaves:
        return set()
    keys = signing_queries.verifiers(
        signed.log.origin, signing_queries.keys_valid_at(signing_queries.keys(signed.log.id), signed.size)
    )
    try:
        head = checkpoint.parse(note.open_note(signed.checkpoint.note, keys).text)
        covered = [index for index in leaves if index < head.size]
        if with_nodes(signed.log.id, lambda read: _compute_root(leaves, head.size, read)) == head.root:
            return set(covered)
        # Something was altered. Separate proofs are slower, but say which entry.
        proofs = with_nodes(
            signed.log.id, lambda read: [merkle.inclusion_proof(index, head.size, read) for index in covered]
        )
    except note.BadNote, KeyError:  # a bad signature, or a node missing from the tree
        return set()
    return {
        index
        for index, proof in zip(covered, proofs, strict=True)
        if merkle.verify_inclusion(leaves[index], index, head.size, proof, head.root)
    }


def _compute_root(leaves: dict[int, bytes], size: int, read: merkle.Read) -> bytes:
    """Return the tree's root from these leaves, trusting stored nodes only where none of them lies below."""
    ancestors = [{index >> level for index in leaves} for level in range(size.bit_length())]

    def compute_node(level: int, index: int) -> bytes:
        if index not in ancestors[level]:
            return read(level, index)
        if level == 0:
            return leaves[index]
        return merkle.node_hash(compute_node(level - 1, 2 * index), compute_node(level - 1, 2 * index + 1))

    return merkle.root(size, compute_node)
