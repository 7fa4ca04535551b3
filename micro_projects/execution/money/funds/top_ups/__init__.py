"""Top-ups: additional grants and gifts to an open cycle, and budget cuts.

Owns their two-person recording and confirmation. Start with `actions.py`.
"""
