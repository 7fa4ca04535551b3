"""Run Typst in-process or in a short-lived subprocess, since it retains 50 MiB plus its peak memory use.

This file imports nothing from the application, so it starts as a script in a tenth of a second.
"""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Mapping
from functools import cache
from typing import TYPE_CHECKING, Any

import pylopdf_fonts_zh_cn

if TYPE_CHECKING:
    import typst

own_process = False
"""Whether to compile each document in a subprocess; set in web workers, which are many and rarely print."""


def run(job: Mapping[str, Any]) -> bytes:
    """Run `typst.compile(**job)` with the packaged fonts; a failed subprocess raises `RuntimeError`.

    A job that names an `output` file returns nothing.
    """
    if not own_process:
        import typst

        output = typst.compile(**job, font_paths=_load_fonts()) or b""
        assert isinstance(output, bytes)
        return output
    command = [sys.executable, "-P", __file__]
    process = subprocess.run(command, input=json.dumps(job).encode(), capture_output=True, check=False)
    if process.returncode:
        raise RuntimeError(
            f"typesetting ended with {process.returncode}: {process.stderr.decode(errors='replace')[-2000:]}"
        )
    return process.stdout


@cache
def _load_fonts() -> typst.Fonts:
    """Load only the packaged Chinese fonts."""
    import typst

    folder = str(pylopdf_fonts_zh_cn.sans_path().parent)
    return typst.Fonts(include_system_fonts=False, include_embedded_fonts=False, font_paths=[folder])


if __name__ == "__main__":
    sys.stdout.buffer.write(run(json.load(sys.stdin.buffer)))
