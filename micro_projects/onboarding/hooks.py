"""Hook implementations for setup: the administrator's tasks."""

from __future__ import annotations

from micro_projects.onboarding import tasks
from micro_projects.web import hookspecs as web_hookspecs

BINDINGS = (web_hookspecs.list_desk_items.bind("founding", tasks.items),)
