"""Key pairs whose private keys are stored as files, never in the database or its backups.

Each file is named after its public key, so a new pair never collides with an earlier one.
"""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from micro_projects.kernel import atomic_file
from micro_projects.kernel.sealing import PrivateKey


@dataclass(frozen=True, slots=True)
class KeyPairs:
    folder: Path

    def path(self, public_key: bytes) -> Path:
        return self.folder / f"{public_key.hex()}.key"

    def make(self) -> bytes:
        """Generate a key pair, store the private key durably and return the public key."""
        self.folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        key = PrivateKey.generate()
        public_key = bytes(key.public_key)
        atomic_file.write_atomically(self.path(public_key), key.encode())
        return public_key

    def private(self, public_key: bytes) -> PrivateKey | None:
        """Return the private key for `public_key`, or None if it is gone, as after restoring a backup."""
        try:
            return PrivateKey(self.path(public_key).read_bytes())
        except FileNotFoundError:
            return None

    def empty(self) -> bool:
        return next(self.folder.glob("*.key*"), None) is None

    def left_behind(self, running: set[bytes]) -> list[Path]:
        """Return the key files not belonging to a public key in `running`, left by a rollback or a crash."""
        paths_in_use = {self.path(public_key) for public_key in running}
        return [file for file in sorted(self.folder.glob("*.key*")) if file not in paths_in_use]
