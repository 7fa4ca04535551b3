"""Hook implementations for setup: the administrator's tasks."""

from __future__ import annotations

from micro_projects.founding import desk
from micro_projects.web import hookspecs as web_hooks

BINDINGS = (web_hooks.list_desk_items.bind("founding", desk.items),)
