"""Everything that exists only for programs written against earlier releases (docs/interfaces.md).

Keep this file free of imports: evidence bundles ship it with `tuples.py` and `keywords.py`, without the rest.
"""
