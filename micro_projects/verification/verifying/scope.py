"""Tell a bundle's own entries from those it includes only to prove the year's shared budget."""

from __future__ import annotations

from micro_projects.kernel.batch import find_batch


def is_other_batch(scope: str, kind: str, subject: str) -> bool:
    """Return whether an entry is about the money of another batch than that of `scope`, or a redaction there."""
    has_batch = subject.startswith(("cycle:", "round:", "project:"))
    return has_batch and kind.startswith(("money.", "redaction")) and find_batch(subject) != find_batch(scope)
