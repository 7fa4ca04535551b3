"""Participatory budgeting for neighbourhoods (民生微实事): residents propose, deliberate and vote, and each step is
published.

Start with `app.py` (the application factory) and `registry.py` (how the feature packages are discovered), then read
docs/development/architecture.md. `kernel`, `db`, `web` and `tables` are shared infrastructure; `cli`, `server` and
`ops` run the system; `compat` supports older releases; the feature packages implement the procedure.
"""

from contextlib import suppress
from importlib import import_module

__version__ = "1.5.0"

with suppress(ModuleNotFoundError):  # the verifier shipped in an evidence bundle has no compat package
    import_module("micro_projects.compat.imports").install()
