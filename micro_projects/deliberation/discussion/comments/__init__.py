"""Comments on proposals, with one level of replies and a full edit history.

Start with `actions.py`; `queries.py` loads threads for display.
"""
