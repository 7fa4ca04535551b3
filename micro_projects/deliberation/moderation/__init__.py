"""Moderation of user contributions: rate limits, reports, hiding with a reason, appeals and public statistics.

Read `rules.py` first for the state machine and for who decides, then `review_actions.py`. Other packages call
`actions.py` and `queries.py` when they store or display a contribution.
"""
