"""Pure rules on who may petition for a session and how many must sign."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_

BY = {"members": N_("议事会成员"), "residents": N_("居民")}
"""Groups that may petition for a session, with labels."""
MEMBERS = "members"
RESIDENTS = "residents"
SHARE_OF_MEMBERS = 5


def needed(by: str, members: int, residents_require: int) -> int:
    """Return how many signatures a petition for a meeting needs.

    Members need a fifth, rounded up, and residents `residents_require`; the minimum is one.
    """
    return max(1, -(-members // SHARE_OF_MEMBERS) if by == MEMBERS else residents_require)
