"""Retention periods for personal data, and the errors of erasure."""

from __future__ import annotations

from datetime import timedelta

from micro_projects.community.people.activation.rules import ADDRESSES
from micro_projects.kernel.refusal import N_, Refusal

KEPT = timedelta(days=3 * 365 + 1)
"""Retention after the last roll entry or role: three full years, including a leap day.

By then the objections, accounts and audits of the person's last cycle are finished.
"""
FIRMS_LONGER = timedelta(days=3 * 365 + 1)
"""Extra retention for contractors' representatives.

Their key protects the bank account, and retention money is paid after a warranty of up to five years.
"""
CONTACTS = (*ADDRESSES.values(), "address")
"""The contact fields, which a person may delete."""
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
