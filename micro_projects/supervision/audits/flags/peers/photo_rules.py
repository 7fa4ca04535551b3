"""Red flags for reused and misplaced photos."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import combinations

from micro_projects.deliberation.council.recusals.rules import metres
from micro_projects.supervision.audits.flags.deviation_rules import (
    group_by,
)
from micro_projects.supervision.audits.flags.peers.rows import (
    Lead,
    Photo,
    Records,
)

BITS = 144
BAND_BITS = 16
ALIKE_BITS = 22
"""The most bits in which copies differ. Unrelated pictures differ in about half."""
SAME_BITS = 4
"""The same within one project, where honest photos share a viewpoint."""
BUCKET = 20
"""The most hashes kept for one band value, which bounds the comparisons for each photo."""
EARLY_DAYS = 30
FAR_METRES = 1_500


def find_reused_photos(records: Records) -> Iterator[Lead]:
    """Yield projects that share a picture, or show one picture for two stages."""
    photos = [photo for photo in records.photos if photo.hashes]
    matches = [*_match_across_projects(photos), *_match_stages(photos)]
    for codes, group in group_by(
        matches, lambda match: tuple(sorted({matched.code for matched in match[1]}))
    ).items():
        photos_by_id = {photo.id: photo for _, alike in group for photo in alike}
        likeness = 1 - min(bits for bits, _ in group) / BITS
        yield Lead(
            codes,
            f"{likeness:.0%}",
            str(len(photos_by_id)),
            photos=tuple(photos_by_id[photo_id] for photo_id in sorted(photos_by_id)),
        )


def _match_across_projects(photos: Sequence[Photo]) -> Iterator[tuple[int, Sequence[Photo]]]:
    """Yield (differing bits, photos). Only hashes with an equal band are compared (locality-sensitive hashing)."""
    copies = group_by(photos, lambda photo: photo.hashes[0])
    yield from ((0, same) for same in copies.values() if len({photo.code for photo in same}) > 1)
    variants = [(variant, full_hash) for full_hash, same in copies.items() for variant in same[0].hashes]
    close = set()
    for shift in range(0, BITS, BAND_BITS):
        mask = (2**BAND_BITS - 1) << shift
        buckets = group_by(copies, mask.__and__)
        for variant, full_hash in variants:
            for other in buckets.get(variant & mask, ())[:BUCKET]:
                if other != full_hash and (bits := (variant ^ other).bit_count()) <= ALIKE_BITS:
                    close.add((bits, full_hash, other))
    for bits, first, other in sorted(close):
        if copies[first][0].code != copies[other][0].code:
            yield bits, (copies[first][0], copies[other][0])


def _match_stages(photos: Sequence[Photo]) -> Iterator[tuple[int, Sequence[Photo]]]:
    """Yield (differing bits, photos) for a picture used for two milestones, or as both before and after."""
    for series in group_by(
        (photo for photo in photos if photo.series), lambda photo: (photo.code, photo.series)
    ).values():
        for first, other in combinations(series, 2):
            if (
                first.stage != other.stage
                and (bits := (first.hashes[0] ^ other.hashes[0]).bit_count()) <= SAME_BITS
            ):
                yield bits, (first, other)


def find_misplaced_photos(records: Records) -> Iterator[Lead]:
    """Yield projects with evidence taken long before the contract or, for works, far from the site."""
    photos = group_by(records.photos, lambda photo: photo.code)
    for work in records.works:
        suspicious = []
        for photo in photos.get(work.code, ()):
            days = (work.day - photo.taken_on).days if photo.taken_on else 0
            away = (
                metres(work.point, photo.point) if work.point and photo.point and work.kind == "works" else 0
            )
            if days > EARLY_DAYS or away > FAR_METRES:
                suspicious.append((max(days, 0), round(away), photo))
        if suspicious:
            early, far, flagged_photos = zip(*suspicious, strict=True)
            yield Lead((work.code,), str(max(early) or ""), str(max(far) or ""), photos=flagged_photos)
