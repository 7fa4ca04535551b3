"""Tiles (C2SP tlog-tiles): the tree in files of 256 hashes, and the entries in bundles of 256.

The tile `(level, index)` holds the complete nodes of tree level `8·level` from `256·index` on; level `ENTRIES` stands
for a bundle of entries. The last tile of a level may be partial; it has its width in its path.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

WIDTH = 256
HEIGHT = 8
ENTRIES = -1
"""The level of a bundle of entries, ``tile/entries/…``."""
TOP = 63
MOST_ENTRY = 65_535
LARGEST = 2**63 - 1
_PATH = re.compile(
    r"tile/(entries|0|[1-9][0-9]?)/((?:x[0-9]{3}/)*[0-9]{3})(?:\.p/([1-9][0-9]{0,2}))?", re.ASCII
)


class BadTile(ValueError):  # noqa: N818 - reads as what it says
    """A tile's path or content is malformed."""


@dataclass(frozen=True, slots=True)
class Tile:
    """A tile's coordinates; `width` is 256 for a full tile."""

    level: int
    index: int
    width: int = WIDTH

    @property
    def path(self) -> str:
        """Return the tile's path relative to the log's URL."""
        return path(self.level, self.index, self.width)

    @property
    def is_bundle(self) -> bool:
        return self.level == ENTRIES

    def nodes(self) -> tuple[int, range]:
        """Return the tree level and the range of node indexes (entry indexes for a bundle) in this tile."""
        first = self.index * WIDTH
        return max(self.level, 0) * HEIGHT, range(first, first + self.width)


def path(level: int, index: int, width: int = WIDTH) -> str:
    """Return a tile's path, such as ``tile/0/x001/234.p/5``. Raises `BadTile` if a coordinate is out of range."""
    if not (ENTRIES <= level <= TOP and 0 <= index <= LARGEST and 1 <= width <= WIDTH):
        raise BadTile(f"no tile {level}/{index} of width {width}")
    groups = [f"{index % 1000:03d}"]
    while index := index // 1000:
        groups.append(f"x{index % 1000:03d}")
    level_name = "entries" if level == ENTRIES else str(level)
    partial = "" if width == WIDTH else f".p/{width}"
    return f"tile/{level_name}/{'/'.join(reversed(groups))}{partial}"


def parse_path(written: str) -> Tile:
    """Parse a tile path. Raises `BadTile` unless it is in canonical form."""
    match = _PATH.fullmatch(written) if len(written) < 128 else None
    if match is None:
        raise BadTile("not the path of a tile")
    level_name, digits, width = match.groups()
    level = ENTRIES if level_name == "entries" else int(level_name)
    tile = Tile(level, int(digits.replace("x", "").replace("/", "")), int(width) if width else WIDTH)
    if tile.index > LARGEST or level > TOP or tile.path != written:
        raise BadTile("not the path of a tile")
    return tile


def width(level: int, index: int, size: int) -> int:
    """Return how many items a tile has in a log of `size` entries, from 0 (absent) to 256 (full)."""
    item_count = size >> (max(level, 0) * HEIGHT)
    return max(0, min(WIDTH, item_count - index * WIDTH))


def within(tile: Tile, size: int) -> bool:
    """Return whether a log of `size` entries contains the tile, including partial tiles of earlier sizes."""
    return 0 < tile.width <= width(tile.level, tile.index, size)


def all_tiles(size: int) -> Iterator[Tile]:
    """Yield every hash tile of a log of `size` entries, level by level from the leaves."""
    for level in range(TOP + 1):
        item_count = size >> (level * HEIGHT)
        if not item_count:
            return
        yield from _iter_level_tiles(level, item_count)


def bundle(entries: Iterable[bytes]) -> bytes:
    """Prefix each entry with its big-endian uint16 length. Raises `BadTile` if one is too long."""
    data = bytearray()
    for entry in entries:
        if len(entry) > MOST_ENTRY:
            raise BadTile(f"an entry of {len(entry)} bytes; at most {MOST_ENTRY}")
        data += len(entry).to_bytes(2, "big") + entry
    return bytes(data)


def _iter_level_tiles(level: int, item_count: int) -> Iterator[Tile]:
    """Yield the tiles of one level. Each tile has 256 items, and the last may be partial."""
    full, rest = divmod(item_count, WIDTH)
    yield from (Tile(level, index) for index in range(full))
    if rest:
        yield Tile(level, full, rest)
