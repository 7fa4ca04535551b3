"""Personal data retention and erasure, and account closure.

Start with `rules.py` for the retention periods, then `actions.py`.
"""
