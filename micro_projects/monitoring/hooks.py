"""Put the server's failures on staff's task lists."""

from micro_projects.monitoring import tasks
from micro_projects.web import hookspecs as web_hookspecs

BINDINGS = (web_hookspecs.list_desk_items.bind("monitoring", tasks.list_health_tasks),)
