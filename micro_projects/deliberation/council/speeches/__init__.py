"""The speaking order in a council session: requests to speak, speeches and points of order.

Start with `rules.py` for who speaks next, then `actions.py`.
"""
