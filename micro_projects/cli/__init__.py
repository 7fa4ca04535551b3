"""The ``micro-projects`` command line.

Start with `main.py`, which defines the core commands and attaches those of each package's `commands.py`.
`validate_import.py` implements ``micro-projects read``.
"""
