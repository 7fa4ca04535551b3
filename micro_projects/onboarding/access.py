"""Permissions for setup: initially anyone with the code printed in the terminal, later administrators."""

from micro_projects.web.access import ANYONE, role

ACTS = {"founding.found": ANYONE, "founding.add": role("admin"), "founding.edit_settings": role("admin")}
