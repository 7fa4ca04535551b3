"""Permissions for planning and opening a cycle."""

from micro_projects.web.access import ANYONE, THE_CLOCK, role

ACTS = {
    "cycle.read": ANYONE,
    "cycle.plan": role("moderator", "worker"),
    "cycle.carry": role("moderator"),
    "cycle.open": role("officer"),
    "cycle.open_batch": role("moderator", "worker", "officer"),
    "cycle.postpone": THE_CLOCK,
    "cycle.end": THE_CLOCK,
}
