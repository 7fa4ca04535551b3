"""Participatory budgeting for neighbourhoods (民生微实事): residents propose, deliberate and vote, and each step is
published.

Start with `app.py` (the application factory) and `registry.py` (how the feature packages are discovered), then read
docs/development/architecture.md. `kernel`, `db`, `web` and `tables` are shared infrastructure; `cli`, `server` and
`ops` run the system; the feature packages implement the procedure.
"""

__version__ = "2.1.0"
