"""Permissions for evidence bundles. They contain only public data, so anyone may download one."""

from micro_projects.web.access import ANYONE

ACTS = {"evidence.read": ANYONE}
