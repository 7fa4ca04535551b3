"""The wheel declares the ranges of requirements/run.in, so that an operator can install a security fix."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from hatchling.metadata.plugin.interface import MetadataHookInterface


class Dependencies(MetadataHookInterface):
    """Called by hatchling, which builds the wheel."""

    def update(self, metadata: dict[str, Any]) -> None:
        """Set the wheel's dependencies from requirements/run.in."""
        lines = (Path(self.root) / "requirements" / "run.in").read_text(encoding="utf-8").splitlines()
        metadata["dependencies"] = [wanted for line in lines if (wanted := line.partition("#")[0].strip())]
