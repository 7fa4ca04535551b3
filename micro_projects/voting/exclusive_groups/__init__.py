"""Exclusive groups: sets of proposals of which at most one can be funded.

The moderator defines them before a round freezes. Start with `actions.py`.
"""
