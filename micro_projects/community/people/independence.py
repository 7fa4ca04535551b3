"""The auditor independence rule, shared by audits, findings and voter samples: nobody audits their own work."""

from __future__ import annotations

from collections.abc import Iterable

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal

HANDLES = frozenset("worker officer district finance moderator contractor committee admin".split())
"""Operational roles, which disqualify their holder from auditing that area."""
NOT_INDEPENDENT = Refusal(
    "not_independent",
    N_("您在该辖区兼任经办岗位，不得对其进行审计。"),
    N_("请由未参与经办的审计员办理；如无其他审计员，请联系管理员增设。"),
    403,
)


def independent(path: str, holdings: Iterable[tuple[str, str]]) -> bool:
    """Return whether the holdings include no operational role in, above or below `path`."""
    return not any(role in HANDLES and overlap(path, role_path) for role, role_path in holdings)


def overlap(one: str, other: str) -> bool:
    return one.startswith(other) or other.startswith(one)


def audits(by: Actor | None, path: str) -> bool:
    """Return whether `by` is an independent auditor of the area at `path`."""
    if by is None or not by.holds(frozenset({"auditor"}), path):
        return False
    return independent(path, [(holding.role, holding.path) for holding in by.bound_by])
