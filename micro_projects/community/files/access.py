"""File permissions. `queries.openable` decides access to non-public files."""

from micro_projects.web.access import ANYONE

ACTS = {"files.read": ANYONE}
