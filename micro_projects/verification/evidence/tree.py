"""A pure in-memory Merkle tree, at 64 bytes per leaf, that provides tiles, proofs and the root."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from micro_projects.kernel.tlog import merkle, tiles


class Tree:
    """A Merkle tree that stores each level's complete nodes in one byte array."""

    def __init__(self, leaves: Iterable[bytes]) -> None:
        self._levels = [bytearray()]
        for leaf in leaves:
            self._levels[0] += leaf
        while len(self._levels[-1]) >= 2 * merkle.HASH_BYTES:
            self._levels.append(self._above(self._levels[-1]))
        self.size = len(self._levels[0]) // merkle.HASH_BYTES

    @staticmethod
    def _above(level: bytearray) -> bytearray:
        """Return the concatenated parent hashes of a level's complete pairs."""
        parents = bytearray()
        children = bytes(level)
        step = 2 * merkle.HASH_BYTES
        for offset in range(0, len(children) - step + 1, step):
            parents += merkle.node_hash(
                children[offset : offset + merkle.HASH_BYTES],
                children[offset + merkle.HASH_BYTES : offset + step],
            )
        return parents

    def node(self, level: int, index: int) -> bytes:
        start = index * merkle.HASH_BYTES
        return bytes(self._levels[level][start : start + merkle.HASH_BYTES])

    @property
    def root(self) -> bytes:
        return merkle.root(self.size, self.node)

    def proof(self, index: int) -> list[bytes]:
        """Return the inclusion proof for the leaf at `index`, nearest sibling first."""
        return merkle.inclusion_proof(index, self.size, self.node)

    def tiles(self) -> Iterator[tuple[str, bytes]]:
        """Yield (path, content) for every hash tile, in path order."""
        for tile in sorted(tiles.all_tiles(self.size), key=lambda tile: tile.path):
            level, nodes = tile.nodes()
            bounds = (nodes.start * merkle.HASH_BYTES, nodes.stop * merkle.HASH_BYTES)
            yield tile.path, bytes(self._levels[level][slice(*bounds)])
