"""Hook implementations for reports."""

from micro_projects.reports.tasks import list_late_projects
from micro_projects.web import hookspecs as web_hookspecs

BINDINGS = (web_hookspecs.list_desk_items.bind("reports", list_late_projects),)
