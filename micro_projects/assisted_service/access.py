"""Permissions to use the service counter and to disown an action. Each action taken there has its own permission."""

from micro_projects.web.access import SIGNED_IN, role

ACTS = {"counter.serve": role("worker", "admin"), "counter.disown": SIGNED_IN}
