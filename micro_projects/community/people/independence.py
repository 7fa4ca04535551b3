"""Nobody audits what they handle: one rule for audits, findings and samples of voters. Pure."""

from __future__ import annotations

from collections.abc import Iterable

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal

HANDLES = frozenset("worker officer district finance moderator contractor committee admin".split())
"""Whoever holds one of these in the place handles what is audited there."""
NOT_INDEPENDENT = Refusal(
    "not_independent",
    N_("您在这个地方还担任经手的角色，不能审计它。"),
    N_("请由没有经手的审计员办理；没有别人的，请管理员再登记一位。"),
    403,
)


def independent(path: str, holdings: Iterable[tuple[str, str]]) -> bool:
    """Whether who holds these (role, path of the place) may audit `path`: not what they handle, there or below."""
    return not any(role in HANDLES and overlap(path, where) for role, where in holdings)


def overlap(one: str, other: str) -> bool:
    """Whether of two places one is the other, or lies in it."""
    return one.startswith(other) or other.startswith(one)


def audits(by: Actor | None, path: str) -> bool:
    """Whether somebody is an auditor of a place, and does not handle it."""
    if by is None or not by.holds(frozenset({"auditor"}), path):
        return False
    return independent(path, [(h.role, h.path) for h in by.bound_by])
