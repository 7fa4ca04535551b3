"""Key pairs whose private halves are files of their own, never in the database or its back-ups.

A file is named by its public half, so that what is sealed anew never meets an earlier key.
"""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from micro_projects.kernel import atomic_file
from micro_projects.kernel.sealing import PrivateKey


@dataclass(frozen=True, slots=True)
class KeyPairs:
    """The private halves of one purpose: a folder that only the program reads."""

    folder: Path

    def path(self, public_key: bytes) -> Path:
        """The file of a private half."""
        return self.folder / f"{public_key.hex()}.key"

    def make(self) -> bytes:
        """Make a pair; the public half. The private one is on disk for good before this returns."""
        self.folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        key = PrivateKey.generate()
        public_key = bytes(key.public_key)
        atomic_file.write_atomically(self.path(public_key), key.encode())
        return public_key

    def private(self, public_key: bytes) -> PrivateKey | None:
        """The private half; None when it is gone, as after a restored back-up."""
        try:
            return PrivateKey(self.path(public_key).read_bytes())
        except FileNotFoundError:
            return None

    def empty(self) -> bool:
        """Whether nothing is kept: then nobody need be asked what is running."""
        return next(self.folder.glob("*.key*"), None) is None

    def left_behind(self, running: set[bytes]) -> list[Path]:
        """Files that belong to nothing `running`: rolled back, or the power went between the commit and the file."""
        kept = {self.path(public_key) for public_key in running}
        return [file for file in sorted(self.folder.glob("*.key*")) if file not in kept]
