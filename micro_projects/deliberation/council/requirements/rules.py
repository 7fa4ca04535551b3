"""Pure rules on who may petition for a session and how many must sign."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_

BY = {"members": N_("议事会成员"), "residents": N_("居民")}
"""Groups that may petition for a session, with labels."""
MEMBERS, RESIDENTS = "members", "residents"
SHARE_OF_MEMBERS = 5


def needed(by: str, members: int, residents_require: int) -> int:
    """Return the signatures a petition needs: a fifth of the members, rounded up, or `residents_require`; at least
    one.
    """
    return max(1, -(-members // SHARE_OF_MEMBERS) if by == MEMBERS else residents_require)
