"""The scheduled job that adds perceptual hashes to photos stored by earlier releases.

It is no upgrade step, because decoding a district's photos would keep the site closed for too long.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.files import decoder_sandbox, rules, storage
from micro_projects.community.files.models import File
from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due, Job
from micro_projects.kernel.refusal import Refused

BATCH = 10
"""Photos per minute, so that a backlog never delays other jobs."""
_UNHASHED = File.perceptual_hash.is_(None) & File.width.is_not(None)


def list_due(now: datetime) -> Iterator[Due]:
    """Yield this minute's batch if a photo has no hash."""
    if db.session.scalar(select(File.id).where(_UNHASHED).limit(1)):
        minute = now.replace(second=0, microsecond=0)
        yield Due(minute.isoformat(), minute)


def compute_hashes(due: Due) -> dict[str, str]:
    """Return the hashes of the newest photos without one, by token."""
    query = select(File.token).where(_UNHASHED).order_by(File.id.desc()).limit(BATCH)
    return {token: _compute_hash(token) for token in db.session.scalars(query).all()}


def _compute_hash(token: str) -> str:
    """Hash a stored photo in the sandbox; return "" if it is lost or damaged."""
    try:
        return decoder_sandbox.decode_photo(storage.read(token, str(rules.WIDTHS[0]))).perceptual_hash
    except FileNotFoundError:
        return ""
    except Refused as refused:
        if refused.refusal == rules.DECODER_FAILED:  # not the photo's fault: try again later
            raise
        return ""


def store_hashes(due: Due, now: datetime, hashes: Mapping[str, str]) -> None:
    """Store the hashes, except for photos destroyed meanwhile."""
    for photo in db.session.scalars(select(File).where(File.token.in_(list(hashes)), _UNHASHED)):
        photo.perceptual_hash = hashes[photo.token]


HASH_PHOTOS = Job("files.hash", list_due, store_hashes, ahead=compute_hashes, among=_UNHASHED)
