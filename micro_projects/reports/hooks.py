"""Hook implementations for reports."""

from micro_projects.reports.desk import list_late_projects
from micro_projects.web import hookspecs as web_hooks

BINDINGS = (web_hooks.list_desk_items.bind("reports", list_late_projects),)
