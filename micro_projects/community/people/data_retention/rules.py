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
ERASED = "（已销毁）"  # zh only
"""What is left of an erased person's text in a row that has to stay."""
CONTACTS = (*ADDRESSES.values(), "address")
"""The contact fields, which a person may delete."""
HOLDS_OFFICE = Refusal(
    "holds_office",
    N_("您目前担任职务，因工作需要须保留联系方式。"),
    N_("请先联系管理员办理离任，再删除联系方式。"),
)
STILL_HERE = Refusal(
    "still_here",
    N_("此人仍在名册中或仍担任职务，账号未注销。"),
    N_("请先将其移出名册、结束任期，再注销账号。"),
)
NOT_OF_HERE = Refusal(
    "not_of_here",
    N_("此人曾居住或任职的部分辖区不在您的管理范围内，账号未注销。"),
    N_("请联系上级管理员办理。"),
    403,
)


def build_is_erased_sql(person_id: str) -> str:
    return (
        f"EXISTS (SELECT 1 FROM person_key k WHERE k.person_id = {person_id} AND k.destroyed_at IS NOT NULL)"  # noqa: S608 # nosec B608 - ours
    )
