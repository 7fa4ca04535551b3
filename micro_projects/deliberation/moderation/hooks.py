"""Hook implementations provided by moderation."""

from micro_projects.deliberation.moderation.tasks import list_tasks
from micro_projects.web import hookspecs as web_hookspecs

BINDINGS = (web_hookspecs.list_desk_items.bind("conduct", list_tasks),)
