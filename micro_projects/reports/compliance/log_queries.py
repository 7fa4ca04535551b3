"""Verify many log entries against the newest signed checkpoint, in a fixed number of queries per log."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Sequence
from typing import Any

from sqlalchemy import ColumnElement, and_, select

from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.log.writer import part_hash
from micro_projects.disclosure.notices.page_queries import with_nodes
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.extensions import db
from micro_projects.kernel.tlog import checkpoint, merkle, note
from micro_projects.reports.compliance.rules import Check
from micro_projects.reports.rules import group_rows

MAIN_PARTS = ("text", "facts", "minutes")
"""Attachments and residents' own texts are left to the evidence bundle: a district has too many for one page."""


def verify_entries(condition: ColumnElement[bool]) -> dict[str, Check]:
    """Verify the entries that meet a condition and return the results by subject code; the newest entry wins."""
    own_parts = and_(ContentPart.log_id == LogEntry.log_id, ContentPart.index == LogEntry.index)
    query = (
        select(LogEntry.log_id, LogEntry.index.label("number"), LogEntry.subject_code, LogEntry.entry)
        .add_columns(LogEntry.manifest, ContentPart.name, ContentPart.salt, ContentPart.body)
        .outerjoin_from(LogEntry, ContentPart, own_parts & ContentPart.name.in_(MAIN_PARTS))
        .where(condition)
    )
    by_log = group_rows(db.session.execute(query), lambda row: row.log_id)
    results: dict[str, Check] = {}
    for signed in signing_queries.all_signed() if by_log else ():
        entries = group_rows(by_log[signed.log.id], lambda row: row.number)
        leaves = {index: merkle.leaf_hash(rows[0].entry) for index, rows in entries.items()}
        included = _find_included(signed, leaves)
        for index, rows in sorted(entries.items()):
            passed = _is_intact(rows) and (index in included if index < signed.size else None)
            results[rows[0].subject_code] = Check(passed, f"/disclosures/{signed.log.code}/{index}")
    return results


def _is_intact(rows: Sequence[Any]) -> bool:
    """Return whether an entry commits to its manifest, and the manifest to each unredacted main part."""
    first = rows[0]
    if f'"content":"sha256:{hashlib.sha256(first.manifest).hexdigest()}"'.encode() not in first.entry:
        return False
    hashes = {
        part["name"]: part["hash"]
        for part in json.loads(first.manifest)["parts"]
        if part["name"] in MAIN_PARTS
    }
    return set(hashes) == {row.name for row in rows} and all(
        row.body is None or part_hash(row.salt or b"", row.body).hex() == hashes[row.name] for row in rows
    )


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
    except (note.BadNote, KeyError):  # a bad signature, or a node missing from the tree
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
        """Return the hash of a complete subtree."""
        if index not in ancestors[level]:
            return read(level, index)
        if level == 0:
            return leaves[index]
        return merkle.node_hash(compute_node(level - 1, 2 * index), compute_node(level - 1, 2 * index + 1))

    return merkle.root(size, compute_node)
