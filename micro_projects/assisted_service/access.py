"""Permission to use the service counter. Each action taken there has its own permission."""

from micro_projects.web.access import role

ACTS = {"counter.serve": role("worker", "admin")}
