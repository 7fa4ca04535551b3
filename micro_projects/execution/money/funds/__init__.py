"""A cycle's money: a double-entry ledger in fen, kept in balance by database triggers.

Owns accounts, postings, top-ups, instalments, contributions, freezes, reversals and statements. Start with `rules.py`
for the accounts and allowed flows, then `post` in `actions.py`.
"""
