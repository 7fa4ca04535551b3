"""Short arguments for and against a proposal, ranked by agreement across groups and shown on its argument card.

Start with `actions.py`; `bridging.py` defines the ranking.
"""
