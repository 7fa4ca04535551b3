"""Changes to a proposal's text during discussion: amendments by its author and merges agreed by all authors.

Start with `actions.py`.
"""
