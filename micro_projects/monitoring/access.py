"""Permissions for monitoring. A scraper has no account, so the view checks its token."""

from micro_projects.community.people.sign_in.two_step_rules import STAFF_ROLES
from micro_projects.web.access import ANYONE, role

ACTS = {"monitoring.read": ANYONE, "monitoring.read_health": role(*sorted(STAFF_ROLES))}
