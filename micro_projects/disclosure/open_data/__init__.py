"""Open data: the public log exported as CSV, JSON, OCDS, OC4IDS, Pabulib, Atom and iCalendar.

Files are derived from the log, so anyone can reproduce them. Start with `export.py`, then `file_generators.py`. The
formats are described in docs/reference/open-data.md.
"""
