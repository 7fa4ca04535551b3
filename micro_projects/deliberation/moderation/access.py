"""Moderation permissions. `rules.choose_deciding_role` additionally picks the role that decides each review."""

from micro_projects.web.access import ANYONE, SIGNED_IN, THE_CLOCK, on_roll_or, role

ACTS = {
    "conduct.read": ANYONE,
    "conduct.say": on_roll_or("worker"),
    "conduct.report": SIGNED_IN,
    "conduct.report_as_guest": ANYONE,
    "conduct.decide": role("council_member", "moderator", "affairs", "officer", "district"),
    "conduct.hide": role("council_member", "moderator", "affairs", "officer", "district"),
    "conduct.set_policy": role("admin"),
    "conduct.appeal": SIGNED_IN,
    "conduct.abridge": SIGNED_IN,
    "conduct.decide_appeal": role("council_member", "affairs", "officer", "district"),
    "conduct.read_hidden": role(
        "moderator",
        "affairs",
        "officer",
        "district",
        "auditor",
        "council_member",
        "worker",
        "finance",
        "contractor",
    ),
    "conduct.hold": THE_CLOCK,
    "conduct.close": THE_CLOCK,
    "conduct.note_overdue": THE_CLOCK,
}
