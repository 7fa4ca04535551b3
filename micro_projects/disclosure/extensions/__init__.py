"""Extensions of notice periods, and the uptime monitoring that detects outages.

Start with `rules.py` for how much time is added and `actions.py` for applying it. The `uptime_*` modules record
outages.
"""
