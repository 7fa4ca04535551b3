"""The HTTP response for the district-wide data archive."""

from __future__ import annotations

import hashlib
from collections.abc import Generator, Sequence
from datetime import datetime
from functools import cache
from pathlib import Path

from flask import Flask, Response, current_app

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.disclosure.open_data import queries, responses
from micro_projects.disclosure.open_data.district_archive import Cycle, archive
from micro_projects.disclosure.open_data.refusals import NO_FILE
from micro_projects.kernel.batch import make_slug, split_slug
from micro_projects.kernel.refusal import require_found
from micro_projects.web.concurrency_limit import SlotHoldingStream


def stream_archive(district: Place, in_words: bool) -> Response:
    """Stream the district's ZIP or answer 304; refuse with 503 if too many are being generated."""
    communities = {place.id: place for place in place_queries.communities()}
    states = {
        (communities[place].code, split_slug(year)): (communities[place], state)
        for (place, year), state in queries.states().items()
        if place in communities
    }
    newest = require_found(
        max((state.newest for _, state in states.values() if state.newest), default=None), NO_FILE
    )
    cycles = [Cycle(states[key][0], make_slug(*key[1])) for key in sorted(states)]
    base: str = current_app.extensions["settings"].base_url
    etag_source = repr(
        (_hash_package_source(), base, in_words, sorted((key, state) for key, (_, state) in states.items()))
    )
    app: Flask = current_app._get_current_object()  # type: ignore[attr-defined]
    chunks = SlotHoldingStream(_generate_chunks(app, district, cycles, newest, in_words))
    name = f"{district.code}{'.zh' if in_words else ''}.zip"
    response = responses.streamed_response(
        chunks, hashlib.sha256(etag_source.encode()).hexdigest(), newest, name, name
    )
    chunks.sit_for(response)
    return response


def _generate_chunks(
    app: Flask, district: Place, cycles: Sequence[Cycle], newest: datetime, in_words: bool
) -> Generator[bytes]:
    """Yield the archive's chunks in a new application context, because streaming outlives the request."""
    with app.app_context():
        yield from archive(district, cycles, newest, in_words)


@cache
def _hash_package_source() -> str:
    """Return a hash of this package's source for the ETag, because another version may write different files."""
    digest = hashlib.sha256()
    for path in sorted(Path(__file__).parent.rglob("*.*")):
        if path.suffix in (".py", ".toml"):
            digest.update(path.read_bytes())
    return digest.hexdigest()
