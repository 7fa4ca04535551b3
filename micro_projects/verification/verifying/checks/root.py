"""The `root` check: the leaf hashes must produce the checkpoint's root and every higher tile."""

from __future__ import annotations

from collections.abc import Generator, Iterator

from micro_projects.kernel.tlog import tiles
from micro_projects.verification.verifying.case import Log, VerificationRun
from micro_projects.verification.verifying.limits import MOST_LEAVES
from micro_projects.verification.verifying.progress import Progress
from micro_projects.verification.verifying.report import BrokenFile, Checked, ReportLine, Unreadable, fault
from micro_projects.verification.verifying.tree import HASH, Tree


def root(case: VerificationRun, progress: Progress) -> Iterator[ReportLine]:
    """Rebuild each log's Merkle tree from its leaf tiles and compare it with the checkpoint and higher tiles."""
    for log in case.logs.values():
        if log.head is None:
            continue
        if log.head.size > MOST_LEAVES:
            raise Unreadable(case.record.where(log.id, "checkpoint"), "log_too_long", most=MOST_LEAVES)
        leaves = yield from _read_leaves(case, log, log.head.size, progress)
        if leaves is None:
            continue
        tree = Tree(leaves)
        if tree.root(log.head.size) != log.head.root:
            yield fault(case.record.where(log.id, "checkpoint"), "other_root", size=log.head.size)
        else:
            yield Checked(log.head.size)
        log.tree = tree
        yield from _check_upper_tiles(case, log, tree)


def _read_leaves(
    case: VerificationRun, log: Log, size: int, progress: Progress
) -> Generator[ReportLine, None, bytes | None]:
    """Read a log's leaf tiles; return the concatenated hashes, or None after a missing or wrong-length tile."""
    rows: list[bytes] = []
    complete = True
    for start in progress.over("tiles", range(0, size, tiles.WIDTH)):
        width = min(tiles.WIDTH, size - start)
        path = tiles.path(0, start // tiles.WIDTH, width)
        try:
            row = case.record.tile(log.id, path)
        except BrokenFile as broken:
            yield broken.fault
            complete = False
            continue
        if len(row) != HASH * width:
            yield fault(case.record.where(log.id, path), "tile_length")
            complete = False
        rows.append(row)
    return b"".join(rows) if complete else None


def _check_upper_tiles(case: VerificationRun, log: Log, tree: Tree) -> Iterator[ReportLine]:
    """Check a log's tiles above the leaf level against the rebuilt tree."""
    for tile in tiles.all_tiles(tree.size):
        if tile.level == 0:
            continue
        where = case.record.where(log.id, tile.path)
        try:
            if case.record.tile(log.id, tile.path) != tree.tile(tile.level, tile.index, tile.width):
                yield fault(where, "tile_other")
        except BrokenFile as broken:
            yield broken.fault
