"""Voting without an account, by a code from a printed voting letter or from a booth check-in.

Start with `rules.py` for what a code is, then `actions.py` for issuing codes and casting with them.
"""
