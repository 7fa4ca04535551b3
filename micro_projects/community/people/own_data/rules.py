"""How long what is known of somebody is kept, and who may take it away."""

from __future__ import annotations

from datetime import timedelta

from micro_projects.community.people.activation.rules import ADDRESSES
from micro_projects.kernel.refusal import N_, Refusal

KEPT = timedelta(days=3 * 365 + 1)
"""Three full years, a leap day in them or not, after the last roll and office.

Objections, accounts and audits of a year they took part in are over by then.
"""
FIRMS_LONGER = timedelta(days=3 * 365 + 1)
"""Who spoke for a firm has the key to its bank account, and retention is paid after a warranty of up to five years."""
CONTACTS = (*ADDRESSES.values(), "address")
"""What one is reached by: nobody but oneself needs it."""
HOLDS_OFFICE = Refusal(
    "holds_office",
    N_("您现在担任职务，办公要找得到您。"),
    N_("请先请管理员结束任期，再来删除。"),
)
STILL_HERE = Refusal(
    "still_here",
    N_("此人还在名册上，或者还有任职，账号没有注销。"),
    N_("请先移出名册、结束任期，再来注销。"),
)
NOT_OF_HERE = Refusal(
    "not_of_here", N_("此人住过或者任过职的地方不全归您管，账号没有注销。"), N_("请找上级管理员办理。"), 403
)
