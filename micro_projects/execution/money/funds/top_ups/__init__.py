"""Top-ups: additional grants to an open cycle.

Owns their two-person recording and confirmation. Start with `actions.py`.
"""
