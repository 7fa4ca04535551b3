"""Hook implementations of the people package."""

from __future__ import annotations

from micro_projects.community.people.desk import desk
from micro_projects.web import hookspecs as web_hooks

BINDINGS = (web_hooks.list_desk_items.bind("people", desk),)
