"""Hook implementations provided by moderation."""

from micro_projects.deliberation.conduct.desk import list_tasks
from micro_projects.web import hookspecs as web_hooks

BINDINGS = (web_hooks.list_desk_items.bind("conduct", list_tasks),)
