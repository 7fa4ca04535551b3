"""Tiles against the specification's own examples and a recomputation that shares nothing with the program."""

from __future__ import annotations

from hashlib import sha256

import pytest
from hypothesis import given
from hypothesis import strategies as st

from micro_projects.kernel.tlog import merkle, tiles
from micro_projects.kernel.tlog.tiles import ENTRIES, BadTile, Tile


def list_paths(size: int) -> list[str]:
    return [tile.path for tile in tiles.all_tiles(size)]


def test_tile_paths_match_specification_examples() -> None:
    assert tiles.path(0, 1234067) == "tile/0/x001/x234/067"
    assert tiles.path(1, 5, 17) == "tile/1/005.p/17"
    assert tiles.path(ENTRIES, 1000, 1) == "tile/entries/x001/000.p/1"
    assert tiles.parse_path("tile/entries/000") == Tile(ENTRIES, 0)
    paths = list_paths(70_000)
    assert len(paths) == 273 + 1 + 1 + 1 + 1
    assert paths[272:] == [
        "tile/0/272",
        "tile/0/273.p/112",
        "tile/1/000",
        "tile/1/001.p/17",
        "tile/2/000.p/1",
    ]
    assert list_paths(256) == ["tile/0/000", "tile/1/000.p/1"]
    assert list_paths(0) == []


@pytest.mark.parametrize(
    "path",
    [
        "",
        "tile/0/0",
        "tile/0/0000",
        "tile/00/000",
        "tile/64/000",
        "tile/-1/000",
        "tile/0/x000/000",
        "tile/0/001/000",
        "tile/0/x001",
        "tile/0/000.p/0",
        "tile/0/000.p/256",
        "tile/0/000.p/01",
        "tile/0/000.p/",
        "tile/0/000/",
        "/tile/0/000",
        "tile/0/000\n",
        "tile/0/٠٠٠",
        "tile/0/../000",
        "tile/data/000",
        "tile/0/" + "x999/" * 8 + "999",
        "tile/0/" + "x001/" * 40 + "000",
    ],
)
def test_non_canonical_tile_path_is_rejected(path: str) -> None:
    with pytest.raises(BadTile):
        tiles.parse_path(path)


@given(st.integers(ENTRIES, 63), st.integers(0, 2**40), st.integers(1, 256))
def test_tile_path_round_trips(level: int, index: int, width: int) -> None:
    assert tiles.parse_path(tiles.path(level, index, width)) == Tile(level, index, width)


def mth(leaves: list[bytes]) -> bytes:
    """MTH of RFC 6962 §2.1, as it stands there."""
    if len(leaves) == 1:
        return sha256(b"\x00" + leaves[0]).digest()
    k = 1
    while k * 2 < len(leaves):
        k *= 2
    return sha256(b"\x01" + mth(leaves[:k]) + mth(leaves[k:])).digest()


@pytest.mark.parametrize("size", [1, 255, 256, 257, 700])
def test_tile_hashes_match_rfc_6962_recomputation(size: int) -> None:
    entries = [b"entry %d" % n for n in range(size)]
    nodes: dict[tuple[int, int], bytes] = {}

    def read(level: int, at: int) -> bytes:
        return nodes[level, at]

    for index, entry in enumerate(entries):
        for level, at, digest in merkle.appended(index, merkle.leaf_hash(entry), read):
            nodes[level, at] = digest
    for tile in tiles.all_tiles(size):
        level, held = tile.nodes()
        span = 256**tile.level
        stored_hashes = [nodes[level, at] for at in held]
        assert stored_hashes == [
            mth(entries[(tile.index * 256 + i) * span : (tile.index * 256 + i + 1) * span])
            for i in range(tile.width)
        ]
    assert merkle.root(size, read) == mth(entries)
    for old in (0, 1, size // 2, size):  # the edge of an earlier tree leads to the same root
        peaks = merkle.peaks(old, read)
        assert merkle.root_of(map(merkle.leaf_hash, entries[old:]), after=peaks) == mth(entries)


def test_tiles_beyond_tree_size_are_out_of_range() -> None:
    size = 70_000
    assert all(tiles.within(tile, size) for tile in tiles.all_tiles(size))
    assert tiles.within(Tile(0, 273, 100), size)  # as an earlier size had it
    for tile in (
        Tile(0, 273),
        Tile(0, 273, 113),
        Tile(0, 274, 1),
        Tile(1, 1, 18),
        Tile(2, 0, 2),
        Tile(3, 0, 1),
    ):
        assert not tiles.within(tile, size)
    assert not tiles.within(Tile(ENTRIES, 0, 1), 0)


def test_entry_bundle_prefixes_each_entry_with_its_length() -> None:
    entries = [b"", b"a", b"x" * 65_535]
    packed = tiles.bundle(entries)
    assert packed == b"\x00\x00\x00\x01a\xff\xff" + entries[2]
    with pytest.raises(BadTile):
        tiles.bundle([b"x" * 65_536])
