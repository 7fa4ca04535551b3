"""Shift the clock of a test's own PostgreSQL server with libfaketime."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path


def make_clock_setter(cluster: Path) -> Callable[[str], None] | None:
    """Return a function that sets the cluster's clock offset, or None without libfaketime.

    Call it before the cluster starts.
    """
    library = next(Path("/usr/lib").glob("*/faketime/libfaketime.so.1"), None)
    if library is None:
        return None
    file = cluster / "clock"

    def set_clock(offset: str) -> None:
        """Set the server's clock offset, such as ``-8h`` or ``+0``."""
        file.write_text(offset)

    set_clock("+0")
    environment = {
        "LD_PRELOAD": str(library),
        "FAKETIME_TIMESTAMP_FILE": str(file),
        "FAKETIME_NO_CACHE": "1",
        "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        "FAKETIME_DISABLE_SHM": "1",
    }
    (cluster / "environment.json").write_text(json.dumps(environment))
    return set_clock
