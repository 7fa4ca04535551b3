"""Permissions for audits. An audit never changes the records it examines."""

from micro_projects.community.files.rules import READERS
from micro_projects.web.access import ANYONE, THE_CLOCK, role

ACTS = {
    "audits.read": ANYONE,
    "audit.read": role("auditor"),
    "audit.unmask": role("auditor"),
    "audit.examine_flag": role("auditor"),
    "audit.review_flag": role("district"),
    "audit.remark_on_flag": role("officer", "district", "worker", "finance", "supervisor"),
    "audit.compare_pictures": role(*sorted(READERS), "council_member", "auditor"),
    "audit.open": role("auditor"),
    "audit.extend": role("auditor"),
    "audit.sample": role("auditor"),
    "audit.write_paper": role("auditor"),
    "audit.hear": role("auditor"),
    "audit.resume": role("auditor"),
    "audit.respond": role("officer", "worker", "district"),
    "audit.report": role("auditor"),
    "audit.end": role("auditor"),
    "audit.set_follow_up": role("auditor"),
    "audit.follow_up": role("auditor"),
    "audit.remind": THE_CLOCK,
}
