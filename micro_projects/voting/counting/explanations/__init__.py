"""Explanations of a count: why each project was or was not funded, and what would have changed that.

Start with `explanation_data.py` (the data) and `explain.py` (the entry point). `could_change.py` decides whether
missing or surplus ballots could alter the winners. For *start*, *price* and *ρ*, see `counting.equal_shares`.
"""
