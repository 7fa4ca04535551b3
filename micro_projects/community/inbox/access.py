"""Permissions for notifications and following."""

from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE, SIGNED_IN, THE_CLOCK, role

ACTS = {
    "letters.read": SIGNED_IN,
    "letters.mark_read": SIGNED_IN,
    "letters.follow": SIGNED_IN,
    "letters.unfollow": SIGNED_IN,
    "letters.dispute": ANYONE,  # a signed-out phone or a voting code also proves whose record it is
    "letters.close_dispute": THE_CLOCK,
    "letters.answer_dispute": role("affairs", "officer", "district", "auditor", "council_member"),
}

AUDIT_LABELS = {
    "letters.answer_dispute": N_("答复对记录的反映"),
    "letters.close_dispute": N_("办结查实的反映"),
    "letters.dispute": N_("声明记录不实"),
    "letters.follow": N_("关注"),
    "letters.unfollow": N_("停止关注"),
}
