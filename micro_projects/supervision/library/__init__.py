"""The library of settled projects: real costs, lessons learnt and price guidance for new proposals.

Start with `actions.py`, which creates the entries.
"""
