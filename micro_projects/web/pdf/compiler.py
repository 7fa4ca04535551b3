"""Typst, called here or in a process that ends with the sheet: it keeps 50 MiB, and whatever its longest job took.

Run as a script it imports nothing of the application, so that it is done in a tenth of a second.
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
"""Whether each sheet gets one: in web workers, which print seldom and are many."""


def run(job: Mapping[str, Any]) -> bytes:
    """What ``typst.compile`` makes of these arguments, which are plain data, with the packaged fonts."""
    if not own_process:
        import typst

        made = typst.compile(**job, font_paths=_fonts())
        assert isinstance(made, bytes)
        return made
    command = [sys.executable, "-P", __file__]
    done = subprocess.run(command, input=json.dumps(job).encode(), capture_output=True, check=False)
    if done.returncode:
        raise RuntimeError(
            f"typesetting ended with {done.returncode}: {done.stderr.decode(errors='replace')[-2000:]}"
        )
    return done.stdout


@cache
def _fonts() -> typst.Fonts:
    import typst

    folder = str(pylopdf_fonts_zh_cn.sans_path().parent)
    return typst.Fonts(include_system_fonts=False, include_embedded_fonts=False, font_paths=[folder])


if __name__ == "__main__":
    sys.stdout.buffer.write(run(json.load(sys.stdin.buffer)))
