"""The public log API: checkpoints, keys, tiles and proofs (docs/reference/log-format.md)."""

from __future__ import annotations

from collections.abc import Sequence
from hashlib import sha256
from typing import Any

from flask import Response, jsonify, request
from flask.typing import ResponseReturnValue

from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.log import rules
from micro_projects.disclosure.notices import page_queries
from micro_projects.disclosure.signing import actions, key_rotation_proofs, queries, refusals
from micro_projects.disclosure.signing.models import LogCheckpoint
from micro_projects.kernel.refusal import Refused, require
from micro_projects.kernel.tlog import merkle, note, tiles
from micro_projects.web.access import allow
from micro_projects.web.context import real_now
from micro_projects.web.converters import parse_integer
from micro_projects.web.request_filters import skip_form_parsing
from micro_projects.web.transactions import begin_write

FOR_EVER = "public, max-age=31536000, immutable"
FRESH = "public, no-cache"
PLAIN = "text/plain; charset=utf-8"
MOST_SENT = 16 * 1024
"""The maximum size in bytes of a cosignature request."""


@bp.get("/log/<log>/checkpoint")
@allow("disclosure.read")
def checkpoint(log: str) -> ResponseReturnValue:
    """Serve the newest checkpoint, or the one at `?size=`, with its witness cosignatures."""
    row = queries.signed(log)
    head = _get_requested_checkpoint(row)
    lines = "".join(cosigned.line for cosigned in queries.cosignatures(head.log_id, head.size))
    return _build_public_response((head.note + lines).encode(), PLAIN, FRESH)


@bp.post("/log/<log>/cosignatures")
@allow("log.cosign")
@skip_form_parsing
def cosign(log: str) -> ResponseReturnValue:
    """Accept cosignatures for the newest checkpoint or the one at `?size=`; answer with the new count."""
    body = request.stream.read(MOST_SENT + 1)
    require(len(body) <= MOST_SENT, refusals.BAD_COSIGNATURE, why="too long")
    lines = body.decode(errors="replace").removesuffix("\n").split("\n")
    row = queries.signed(log)
    head = _get_requested_checkpoint(row)
    text, _signatures = note.split(head.note)
    with begin_write() as now:
        new_count = actions.cosign(head, text, lines, now, real_now())
    return Response(f"{new_count}\n", 201 if new_count else 200, content_type=PLAIN)


# CSRF-exempt: the request is authenticated by its signatures and uses no cookie.
bp.record_once(lambda setup: setup.app.extensions["csrf"].exempt(f"{__name__}.{cosign.__name__}"))


@bp.get("/log/<log>/key")
@allow("disclosure.read")
def key(log: str) -> ResponseReturnValue:
    """Serve the public key lines that signed the newest checkpoint, or the one at `?size=`."""
    row = queries.signed(log)
    keys = queries.keys_valid_at(queries.keys(row.log.id), _get_requested_checkpoint(row).size)
    lines = "".join(f"{verifier.line}\n" for verifier in queries.verifiers(row.log.origin, keys))
    return _build_public_response(lines.encode(), PLAIN, FRESH)


@bp.get("/log/<log>/handovers")
@allow("disclosure.read")
def handovers(log: str) -> ResponseReturnValue:
    row = queries.signed(log)
    body = key_rotation_proofs.serialise(key_rotation_proofs.within(row.log, row.size))
    return _build_public_response(body, "application/json", FRESH)


def _get_requested_checkpoint(row: queries.SignedLog) -> LogCheckpoint:
    """Return the checkpoint at `?size=`, by default the newest. Raises `Refused` (404) if there is none."""
    size = _get_int_param("size", row.size)
    if row.checkpoint is not None and row.checkpoint.size == size:
        return row.checkpoint
    return queries.checkpoint(row.log.id, size)


@bp.get("/log/<log>/tile/<path:where>")
@allow("disclosure.read")
def tile(log: str, where: str) -> ResponseReturnValue:
    """Serve a full or partial hash tile or entry bundle; 404 beyond the signed size."""
    row = queries.signed(log)
    try:
        wanted = tiles.parse_path(f"tile/{where}")
    except tiles.BadTile:
        raise Refused(rules.NO_TILE) from None
    require(tiles.within(wanted, row.size), rules.NO_TILE)
    return _build_public_response(queries.tile(row.log.id, wanted), "application/octet-stream", FOR_EVER)


@bp.get("/log/<log>/proof/inclusion")
@allow("disclosure.read")
def inclusion(log: str) -> ResponseReturnValue:
    """Serve an inclusion proof (RFC 9162 §2.1.3) for `?index=`, as hex hashes with the nearest sibling first."""
    row = queries.signed(log)
    index = _get_int_param("index")
    size = _get_int_param("size", row.size)
    require(0 <= index < size <= row.size, rules.NO_PROOF)
    proof, root, leaf = page_queries.with_nodes(
        row.log.id,
        lambda read: (merkle.inclusion_proof(index, size, read), merkle.root(size, read), read(0, index)),
    )
    return _build_proof_response(
        log=row.log.code, index=index, size=size, leaf=leaf.hex(), proof=_to_hex(proof), root=root.hex()
    )


@bp.get("/log/<log>/proof/consistency")
@allow("disclosure.read")
def consistency(log: str) -> ResponseReturnValue:
    """Serve a consistency proof (RFC 9162 §2.1.4) between the log sizes `?from=` and `?to=`."""
    row = queries.signed(log)
    old = _get_int_param("from")
    new = _get_int_param("to", row.size)
    require(0 <= old <= new <= row.size, rules.NO_PROOF)
    proof, old_root, new_root = page_queries.with_nodes(
        row.log.id,
        lambda read: (
            merkle.consistency_proof(old, new, read),
            merkle.root(old, read),
            merkle.root(new, read),
        ),
    )
    fields = {"log": row.log.code, "from": old, "to": new, "proof": _to_hex(proof)}
    return _build_proof_response(**fields, from_root=old_root.hex(), to_root=new_root.hex())


def _build_proof_response(**fields: Any) -> Response:
    response = jsonify(fields)
    return _build_public_response(response.get_data(), "application/json", FRESH)


def _to_hex(proof: Sequence[bytes]) -> list[str]:
    return [node.hex() for node in proof]


def _get_int_param(name: str, default: int = -1) -> int:
    """Return the integer query parameter `name`; `default` if it is absent and -1 if it is invalid."""
    text = request.args.get(name, "")
    if not text:
        return default
    return -1 if (number := parse_integer(text)) is None else number


def _build_public_response(data: bytes, media: str, caching: str) -> Response:
    """Return a response with CORS headers, the given Cache-Control and an ETag, or 304."""
    response = Response(data, content_type=media)
    response.headers["Access-Control-Allow-Origin"] = "*"
    response.headers["Cache-Control"] = caching
    response.set_etag(sha256(data).hexdigest()[:32])
    response.make_conditional(request)
    return response
