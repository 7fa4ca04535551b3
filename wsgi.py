"""The WSGI entry point. ``flask --app wsgi`` also offers the ``micro-projects`` commands."""

from functools import partial

from micro_projects.app import create_app
from micro_projects.cli.main import register_commands, set_library_defaults
from micro_projects.kernel import memory_budget
from micro_projects.ops import startup

set_library_defaults()
app = create_app()
startup.guard_pages(app)
app.before_request(partial(memory_budget.init, app.extensions["settings"].home))  # not for the commands
for command in register_commands().commands.values():
    app.cli.add_command(command)
