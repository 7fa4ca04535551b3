"""The `leaf` check: an entry must be strict canonical JSON with the expected keys and hash to its leaf."""

from __future__ import annotations

import re
from collections.abc import Generator
from typing import Any

from micro_projects.kernel import canonical
from micro_projects.kernel.tlog import merkle
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, Log
from micro_projects.verification.verifying.report import Checked, Fault, ReportLine, fault

KEYS = {"content", "issued_at", "kind", "place", "reason_code", "subject", "supersedes", "v"}
_CONTENT = re.compile(r"sha256:[0-9a-f]{64}", re.ASCII)
_CODE = re.compile(r"[A-Za-z0-9._-]{1,100}", re.ASCII)
_SUBJECT = re.compile(r"[a-z_]{1,40}:[A-Za-z0-9._-]{1,100}", re.ASCII)
"""Only codes are allowed: entries can never be redacted, so they must hold no free text or names."""


def entry_of(
    log: Log, index: int, where: str, told: dict[str, Any]
) -> Generator[ReportLine, None, Entry | None]:
    """Check the entry in the JSON form `told` against the leaf at `index`; return it, or None after a fault."""
    stated_index = told.get("index")
    if told.get("log") != log.id or stated_index != index or isinstance(stated_index, bool):
        yield fault(where, "elsewhere", log=str(told.get("log"))[:64], index=str(stated_index)[:20])
        return None
    if log.head is not None and index >= log.size:
        yield fault(where, "beyond", size=log.head.size)
        return None
    raw = strict_json.text(told, "entry").encode("utf-8")
    try:
        value = canonical.load_entry(raw)
    except canonical.NotCanonical:
        yield fault(where, "entry_not_canonical")
        return None
    if log.tree is not None and merkle.leaf_hash(raw) != log.tree.leaf(index):
        yield fault(where, "other_leaf", index=index)
        return None
    parsed = _parse_entry(log.id, index, where, value)
    if isinstance(parsed, Fault):
        yield parsed
        return None
    entry, content = parsed
    log.contents[index] = content
    log.subjects[index] = (entry.kind, entry.subject)
    if log.tree is not None:
        yield Checked(1)
    return entry


def _parse_entry(log: str, index: int, where: str, value: object) -> tuple[Entry, bytes] | Fault:
    """Validate an entry's parsed JSON; return the `Entry` and its content hash, or a fault."""
    try:
        fields = strict_json.mapping(value)
        if fields.keys() != KEYS:
            return fault(where, "entry_keys", keys=" ".join(sorted(fields.keys() ^ KEYS))[:100])
        if strict_json.number(fields, "v") != 1:
            raise strict_json.Malformed("v")
        content = strict_json.text(fields, "content")
        for key, pattern in (("content", _CONTENT), ("kind", _CODE), ("place", _CODE)):
            if not pattern.fullmatch(strict_json.text(fields, key)):
                raise strict_json.Malformed(key)
        for key, pattern in (("reason_code", _CODE), ("subject", _SUBJECT)):
            if fields[key] is not None and not pattern.fullmatch(strict_json.text(fields, key)):
                raise strict_json.Malformed(key)
        supersedes = None if fields["supersedes"] is None else strict_json.number(fields, "supersedes")
        issued_at = strict_json.instant(fields, "issued_at")
    except strict_json.Malformed as error:
        return fault(where, "malformed", key=error.key)
    subject = fields["subject"] or ""
    entry = Entry(log, index, where, fields["kind"], fields["place"], subject, issued_at, supersedes)
    return entry, bytes.fromhex(content[7:])
