"""Stream an evidence bundle, one file at a time in path order (docs/reference/evidence-bundle.md).

The same scope, checkpoint, hidings and redactions give the same bytes, regardless of date, process or user.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterator
from functools import cache

from micro_projects.disclosure.browser_verification import assets as browser_verification_assets
from micro_projects.disclosure.log import entry_json
from micro_projects.disclosure.open_data import export
from micro_projects.disclosure.signing import key_rotation_proofs
from micro_projects.kernel import canonical
from micro_projects.kernel.tlog import note
from micro_projects.verification.evidence import index_page, queries
from micro_projects.verification.evidence.queries import LogHead, Scope
from micro_projects.verification.evidence.tree import Tree
from micro_projects.verification.verifying import source_export
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.zip_stream import zipped

VERSION = 1
Files = Iterator[tuple[str, bytes]]


def make(code: str, size: int | None = None) -> Iterator[bytes]:
    """Return an iterator over the ZIP bundle for a project or proposal code, or for `PLACE/YEAR`.

    It uses the newest checkpoint or the one at `size`. An invalid request raises `Refused` before streaming starts.
    """
    scope = queries.scope(code)
    return stream(scope, queries.heads(scope, size))


def stream(about: Scope, heads: list[LogHead]) -> Iterator[bytes]:
    """Yield the evidence bundle's ZIP archive in chunks."""
    with force_chinese():
        yield from zipped(_iter_all_files(about, heads))


def compute_etag(about: Scope, heads: list[LogHead]) -> str:
    """Return a bundle's ETag from its scope, checkpoints, last redaction and verifier source, without building it."""
    parts = [about.of, str(queries.last_redaction()), _hash_shipped_code()]
    parts += [f"{head.log.code} {head.checkpoint.size} {head.checkpoint.root.hex()}" for head in heads]
    return hashlib.sha256("\n".join(parts).encode()).hexdigest()[:32]


@cache
def _hash_shipped_code() -> str:
    """Return a hash of the code shipped in bundles: `check.html` and the verifier."""
    digest = hashlib.sha256(browser_verification_assets.page_bytes())
    for path, body in source_export.source_files().items():
        digest.update(path.encode() + body)
    return digest.hexdigest()


def _iter_all_files(scope: Scope, heads: list[LogHead]) -> Files:
    """Yield (path, content) for every file of the bundle.

    The manifest follows the files it lists, except the verifier's, which are hashed in advance.
    """
    hashes: dict[str, str] = {}
    verifier = {f"verifier/{path}": body for path, body in sorted(source_export.source_files().items())}
    for path, body in _iter_content_files(scope, heads):
        hashes[path] = hashlib.sha256(body).hexdigest()
        yield path, body
    queries.require_no_later_redaction(heads[-1])
    hashes |= {path: hashlib.sha256(body).hexdigest() for path, body in verifier.items()}
    yield "manifest.json", canonical.dump(_build_manifest(scope, heads, hashes))
    yield from verifier.items()


def _build_manifest(scope: Scope, heads: list[LogHead], hashes: dict[str, str]) -> canonical.Value:
    return {
        "files": {path: hashes[path] for path in sorted(hashes)},
        "logs": {
            head.log.code: {"root": head.checkpoint.root.hex(), "size": head.checkpoint.size}
            for head in heads
        },
        "of": scope.of,
        "v": VERSION,
    }


def _iter_content_files(scope: Scope, heads: list[LogHead]) -> Files:
    yield "check.html", browser_verification_assets.page_bytes()
    for name, body in sorted(_build_open_data_files(scope, heads).items()):
        yield f"data/{name}", body
    yield "index.html", index_page.page(scope, heads)
    for head in sorted(heads, key=lambda head: head.log.code):
        for path, body in _iter_log_files(scope, head):
            yield f"logs/{head.log.code}/{path}", body


def _build_open_data_files(scope: Scope, heads: list[LogHead]) -> dict[str, bytes]:
    """Return the open data files for the bundle's entries by name, exactly as the verifier regenerates them."""
    sizes = queries.sizes(heads)
    session_conditions = [queries.match_related_sessions(scope, head) for head in heads]
    if scope.project is None:
        return export.files(scope.place.code, scope.year, sizes, session_conditions)
    return export.files_of_project(scope.project, sizes, session_conditions) if scope.born else {}


def _iter_log_files(scope: Scope, head: LogHead) -> Files:
    code = head.log.code
    in_scope = queries.match_bundle_entries(scope, head)
    if head.checkpoint.size:
        yield "checkpoint", head.checkpoint.note.encode()
    for entry, parts in entry_json.read(head.log.id, in_scope, as_text=True):
        yield (
            f"disclosures/{entry.index}.json",
            entry_json.serialise_entry(code, entry, parts, f"parts/{entry.index}"),
        )
    if key_rotations := key_rotation_proofs.within(head.log, head.checkpoint.size):
        yield "handovers.json", key_rotation_proofs.serialise(key_rotations)
    if keys := [note.Verifier(head.log.origin, public_key) for public_key in head.keys]:
        yield "key", "".join(f"{key.line}\n" for key in keys).encode()
    for part in queries.files(scope, head, sorted(entry_json.TEXTS)):
        yield f"parts/{part.index}/{part.name}", part.shown_body or b""
    tree = Tree(queries.leaves(head))
    root = tree.root.hex()
    for index in queries.indices(scope, head):
        if index < tree.size:  # unsigned entries are listed by the successor log instead
            yield f"proofs/{index}.json", _build_inclusion_proof(code, index, tree, root)
    yield from tree.tiles()


def _build_inclusion_proof(code: str, index: int, tree: Tree, root: str) -> bytes:
    """Return an entry's inclusion proof as JSON, in the format of `/log/<log>/proof/inclusion`."""
    payload = {
        "index": index,
        "leaf": tree.node(0, index).hex(),
        "log": code,
        "proof": [node.hex() for node in tree.proof(index)],
        "root": root,
        "size": tree.size,
    }
    return json.dumps(payload, separators=(",", ":")).encode() + b"\n"
