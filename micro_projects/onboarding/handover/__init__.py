"""A council's re-election (换届): one record, a second person's confirmation, and duties that pass on activation.

Start with `actions.py`.
"""
