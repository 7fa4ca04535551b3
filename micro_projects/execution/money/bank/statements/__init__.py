"""Bank statements: parsing, import, matching lines to the ledger and explaining the rest.

Start with `actions.py` (import), then `match_actions.py`.
"""
