"""Convening a council session: its agenda, meeting papers, rescheduling and cancellation.

Start with `convene` in `actions.py`. `agenda_additions.py` adds agenda items later and `rescheduling.py` changes the
time or venue.
"""
