"""Account activation with one-time codes, printed on slips or sent by message; users choose their own password.

Start with `actions.py`. `views.py` has the user's pages, and `slip_views.py` the staff's.
"""
