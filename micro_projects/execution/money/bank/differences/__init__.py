"""Public comparison of the ledger with bank statements, and its monthly disclosure. Start with `rules.py`."""
