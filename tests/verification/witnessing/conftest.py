"""A small log in the published formats, for testing witnesses."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path

import pytest

from micro_projects.kernel.tlog import merkle, note
from micro_projects.kernel.tlog.checkpoint import Checkpoint
from micro_projects.verification.witnessing.state_store import WitnessState

ORIGIN = "projects.example/log/QH"


@dataclass
class FakeLog:
    """Entries and the keys that sign them."""

    signers: list[note.Signer] = field(default_factory=lambda: [note.Signer(ORIGIN, bytes(range(32)))])
    entries: list[bytes] = field(default_factory=list)

    def add(self, count: int, what: str = "entry") -> FakeLog:
        first = len(self.entries)
        self.entries += [f"{what} {n}".encode() for n in range(first, first + count)]
        return self

    @property
    def nodes(self) -> dict[tuple[int, int], bytes]:
        hashes: dict[tuple[int, int], bytes] = {}
        for n, entry in enumerate(self.entries):
            for level, index, node in merkle.appended(n, merkle.leaf_hash(entry), lambda a, b: hashes[a, b]):
                hashes[level, index] = node
        return hashes

    def head(self, size: int | None = None, origin: str = ORIGIN) -> str:
        size = len(self.entries) if size is None else size
        nodes = self.nodes
        root = merkle.root(size, lambda level, index: nodes[level, index])
        return note.sign(Checkpoint(origin, size, root).text(), self.signers)

    def proof(self, old: int, new: int | None = None) -> list[bytes]:
        nodes = self.nodes
        new = len(self.entries) if new is None else new
        return merkle.consistency_proof(old, new, lambda level, index: nodes[level, index])

    @property
    def keys(self) -> list[note.Verifier]:
        return [signer.verifier for signer in self.signers]


@pytest.fixture
def book() -> FakeLog:
    return FakeLog().add(5)


@pytest.fixture
def memory(tmp_path: Path) -> WitnessState:
    return WitnessState(tmp_path / "witness", "witness.example")
