"""Evidence bundles: one ZIP file with everything needed to verify a project or cycle offline.

Start with `bundle.py`; `queries.py` selects the entries. The format is in docs/reference/evidence-bundle.md.
"""
