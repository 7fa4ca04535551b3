"""Freezing a round (P10): fixing its projects, costs, budget, counting rule and roll before voting.

Start with `actions.py`; `facts.py` lists what is frozen and published.
"""
