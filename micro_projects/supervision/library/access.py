"""Permissions for the library: anyone reads, community workers write lessons, residents copy a project into a
draft.
"""

from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE, ON_ROLL, role

ACTS = {
    "library.read": ANYONE,
    "library.write_lesson": role("worker"),
    "library.copy": ON_ROLL,
}

AUDIT_LABELS = {
    "library.copy": N_("参照以往项目起草提案"),
    "library.write_lesson": N_("撰写项目经验"),
}

AUDIT_TOPICS = {"library.": N_("以往项目")}
