"""The result type of ``micro-projects doctor`` checks."""

from __future__ import annotations

from typing import NamedTuple


class Finding(NamedTuple):
    """A failed check: `check` names the invariant (``1 transitions``), and `what` describes the problem."""

    check: str
    what: str
