"""Whether what the database names is stored."""

from __future__ import annotations

from collections.abc import Iterator

from micro_projects.community.files import queries, storage
from micro_projects.kernel.finding import Finding


def stored() -> Iterator[Finding]:
    """The storage answers, and no file is lost."""
    if fault := storage.store().fault():
        yield Finding("files", fault)
        return
    for token in sorted(queries.lost()):
        yield Finding("files", f"the database names the file {token}, which is not stored")


CHECKS = (stored,)
