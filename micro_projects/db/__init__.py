"""Database infrastructure: transactions, triggers, column types, dialects and the query cache.

Start with `transactions.py`, which serialises writers. `sqlite.py` and `postgresql.py` hold the dialect-specific
settings, and `triggers.py` declares the invariants that the database enforces.
"""
