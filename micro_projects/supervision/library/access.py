"""Permissions for the library: anyone reads, community workers write lessons, residents copy a project into a
draft.
"""

from micro_projects.web.access import ANYONE, ON_ROLL, role

ACTS = {
    "library.read": ANYONE,
    "library.write_lesson": role("worker"),
    "library.copy": ON_ROLL,
}
