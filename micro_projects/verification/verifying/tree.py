"""A log's Merkle tree rebuilt from its leaf hashes, for checking roots and tiles."""

from __future__ import annotations

from hashlib import sha256

from micro_projects.kernel.tlog import merkle

HASH = merkle.HASH_BYTES


class Tree:
    """A Merkle tree built from concatenated 32-byte leaf hashes, storing each level's complete nodes."""

    __slots__ = ("levels", "size")

    def __init__(self, leaves: bytes) -> None:
        self.size = len(leaves) // HASH
        self.levels = [leaves]
        while len(self.levels[-1]) >= 2 * HASH:
            self.levels.append(_hash_parent_level(self.levels[-1]))

    def node(self, level: int, index: int) -> bytes:
        return self.levels[level][HASH * index : HASH * index + HASH]

    def leaf(self, index: int) -> bytes:
        return self.node(0, index)

    def root(self, size: int) -> bytes:
        return merkle.root(size, self.node)

    def tile(self, level: int, index: int, width: int) -> bytes:
        """Return the expected bytes of the tile at (level, index) with `width` hashes."""
        row = self.levels[8 * level] if 8 * level < len(self.levels) else b""
        start = HASH * 256 * index
        return row[start : start + HASH * width]


def _hash_parent_level(row: bytes) -> bytes:
    """Return the concatenated parent hashes of a level's complete pairs."""
    # Hash both children as one slice, which is half the work of splitting them first.
    last = len(row) // (2 * HASH) * 2 * HASH
    return b"".join(
        [sha256(b"\x01" + row[offset : offset + 2 * HASH]).digest() for offset in range(0, last, 2 * HASH)]
    )
