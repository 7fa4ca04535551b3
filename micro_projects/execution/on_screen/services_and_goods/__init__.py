"""Rules by kind of project: the sessions of a service and the count of goods.

Start with `rules.py`, which says what applies to which kind.
"""
