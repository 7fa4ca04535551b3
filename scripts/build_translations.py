"""Put compiled translations into the wheel, so that an installed server does not compile them at run time."""

from __future__ import annotations

import runpy
import shutil
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class Translations(BuildHookInterface):  # type: ignore[type-arg]
    """Called by hatchling. Nothing is written into the checkout, where a ``.mo`` file would go stale."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Compile each ``.po`` file into a temporary folder and add the result to the wheel."""
        self.folder = Path(tempfile.mkdtemp())
        if version == "editable":
            return
        root = Path(self.root)
        compile_po = runpy.run_path(str(root / "micro_projects/web/i18n/compiler.py"))["compile_po"]
        for number, path in enumerate(sorted(root.glob("micro_projects/translations/**/*.po"))):
            compiled = self.folder / f"{number}.mo"
            compiled.write_bytes(compile_po(path))
            build_data["force_include"][str(compiled)] = str(path.relative_to(root).with_suffix(".mo"))

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        """Remove the temporary folder."""
        shutil.rmtree(self.folder)
