"""Permissions for open data, which anyone may read."""

from micro_projects.web.access import ANYONE

ACTS = {"open_data.read": ANYONE}
