"""The log's Merkle tree (RFC 6962 §2.1, RFC 9162 §2.1), as pure functions over stored nodes.

A *complete* node `(level, index)` hashes the leaves from `index·2^level` up to `(index+1)·2^level`; level 0 holds
the leaf hashes. Only complete nodes are stored, since they never change; the right edge is computed on demand.
Every function reads O(log size) nodes.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from hashlib import sha256

type Read = Callable[[int, int], bytes]
"""`read(level, index)`: the stored hash of a complete node, 32 bytes."""

HASH_BYTES = 32
EMPTY_ROOT = sha256(b"").digest()
"""The root of a tree without leaves."""


def leaf_hash(entry: bytes) -> bytes:
    """Return SHA-256(0x00 ‖ entry). The prefix stops an interior node from passing for a leaf."""
    return sha256(b"\x00" + entry).digest()


def node_hash(left: bytes, right: bytes) -> bytes:
    """Return SHA-256(0x01 ‖ left ‖ right)."""
    return sha256(b"\x01" + left + right).digest()


def appended(index: int, leaf: bytes, read: Read) -> list[tuple[int, int, bytes]]:
    """Return the new complete nodes (level, index, hash), bottom up, from appending the hash `leaf` at `index`.

    `read` must cover the tree of size `index`. The caller stores all the returned nodes.
    """
    nodes = [(0, index, leaf)]
    level = 0
    while index & 1:  # a right child completes its parent
        leaf = node_hash(read(level, index - 1), leaf)
        level = level + 1
        index = index >> 1
        nodes.append((level, index, leaf))
    return nodes


def root(size: int, read: Read) -> bytes:
    """Return the Merkle root of the first `size` leaves."""
    return _hash_range(0, size, read) if size else EMPTY_ROOT


def peaks(size: int, read: Read) -> list[tuple[int, bytes]]:
    """Return (level, hash) for the complete subtrees that make up a tree of `size` leaves, largest first."""
    subtrees = []
    start = 0
    for level in reversed(range(size.bit_length())):
        if size >> level & 1:
            subtrees.append((level, read(level, start >> level)))
            start += 1 << level
    return subtrees


def root_of(leaves: Iterable[bytes], after: Sequence[tuple[int, bytes]] = ()) -> bytes:
    """Return the Merkle root.

    Stream leaf hashes in O(log n) memory; `after` gives the `peaks` of a tree to append them to.
    """
    edge = list(after)
    for leaf in leaves:
        level = 0
        digest = leaf
        while edge and edge[-1][0] == level:
            digest = node_hash(edge.pop()[1], digest)
            level += 1
        edge.append((level, digest))
    return _fold_peaks([digest for _, digest in edge]) if edge else EMPTY_ROOT


def inclusion_proof(index: int, size: int, read: Read) -> list[bytes]:
    """Return the proof that leaf `index` is in the tree. Follow RFC 9162 §2.1.3.1, with the nearest sibling first."""
    if not 0 <= index < size:
        raise ValueError(f"entry {index} is not in a tree of {size}")
    path: list[bytes] = []
    start = 0
    end = size
    while end - start > 1:
        middle = start + _get_left_size(end - start)
        if index < middle:
            path.append(_hash_range(middle, end, read))
            end = middle
        else:
            path.append(_hash_range(start, middle, read))
            start = middle
    return path[::-1]


def consistency_proof(old: int, new: int, read: Read) -> list[bytes]:
    """Return the proof that the tree of size `new` extends that of size `old`.

    Follow RFC 9162 §2.1.4.1; the proof is empty if `old` is 0 or equals `new`.
    """
    if not 0 <= old <= new:
        raise ValueError(f"no tree of {new} extends one of {old}")
    if old in (0, new):
        return []
    path: list[bytes] = []
    start = 0
    end = new
    while end != old:
        middle = start + _get_left_size(end - start)
        if old <= middle:
            path.append(_hash_range(middle, end, read))
            end = middle
        else:
            path.append(_hash_range(start, middle, read))
            start = middle
    if start:  # the old tree is not one complete subtree, so include its last part
        path.append(_hash_range(start, end, read))
    return path[::-1]


def verify_inclusion(leaf: bytes, index: int, size: int, proof: Sequence[bytes], root_hash: bytes) -> bool:
    """Return whether `proof` shows `leaf` at `index`. Follow RFC 9162 §2.1.3.2; `leaf` is the leaf's hash."""
    if not 0 <= index < size or not _are_hashes(leaf, root_hash, *proof):
        return False
    node = index
    last = size - 1
    digest = leaf
    for sibling in proof:
        if not last:
            return False
        if node & 1 or node == last:
            digest = node_hash(sibling, digest)
            while not node & 1 and node:
                node = node >> 1
                last = last >> 1
        else:
            digest = node_hash(digest, sibling)
        node = node >> 1
        last = last >> 1
    return last == 0 and digest == root_hash


def verify_consistency(old: int, new: int, old_root: bytes, new_root: bytes, proof: Sequence[bytes]) -> bool:
    """Return whether `proof` shows that the new tree extends the old.

    Follow RFC 9162 §2.1.4.2. Every tree extends the empty one, whose root must be `EMPTY_ROOT`.
    """
    if not 0 <= old <= new or not _are_hashes(old_root, new_root, *proof):
        return False
    if old == new:
        return not proof and old_root == new_root and (old > 0 or old_root == EMPTY_ROOT)
    if old == 0:
        return not proof and old_root == EMPTY_ROOT
    path = list(proof)
    if old & (old - 1) == 0:  # a power of two: the old root is itself the first node
        path.insert(0, old_root)
    node = old - 1
    last = new - 1
    while node & 1:
        node = node >> 1
        last = last >> 1
    return bool(path) and _verify_consistency_path(path, node, last, old_root, new_root)


def _verify_consistency_path(
    path: Sequence[bytes], node: int, last: int, old_root: bytes, new_root: bytes
) -> bool:
    """Recompute both roots from a consistency proof and return whether they match."""
    old_hash = new_hash = path[0]
    for sibling in path[1:]:
        if not last:
            return False
        if node & 1 or node == last:
            old_hash = node_hash(sibling, old_hash)
            new_hash = node_hash(sibling, new_hash)
            while not node & 1 and node:
                node = node >> 1
                last = last >> 1
        else:
            new_hash = node_hash(new_hash, sibling)
        node = node >> 1
        last = last >> 1
    return last == 0 and old_hash == old_root and new_hash == new_root


def _get_left_size(size: int) -> int:
    """Return the largest power of two below `size` (≥ 2), which is the size of the left subtree."""
    return 1 << ((size - 1).bit_length() - 1)


def _hash_range(start: int, end: int, read: Read) -> bytes:
    """Return the hash of the leaves from `start` up to `end`; `start` must be aligned to a subtree of that size."""
    peaks: list[bytes] = []
    while start < end:
        level = (end - start).bit_length() - 1
        peaks.append(read(level, start >> level))
        start += 1 << level
    return _fold_peaks(peaks)


def _fold_peaks(peaks: Sequence[bytes]) -> bytes:
    """Combine complete subtree hashes, given left to right, into one root."""
    digest = peaks[-1]
    for left in reversed(peaks[:-1]):
        digest = node_hash(left, digest)
    return digest


def _are_hashes(*values: bytes) -> bool:
    return all(len(value) == HASH_BYTES for value in values)
