"""Hook implementations of the people package."""

from __future__ import annotations

from micro_projects.community.people.desk import list_tasks
from micro_projects.web import hookspecs as web_hooks

BINDINGS = (web_hooks.list_desk_items.bind("people", list_tasks),)
