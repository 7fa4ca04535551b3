"""Disputes of what was recorded in somebody's name: raised, examined, upheld, repaired and closed in one way.

Start with `actions.py`. What is particular to a kind of record is in its subclass of `records.DisputedRecord`.
"""
