"""Apologies for absence (请假), which let the chair see in advance whether a session will have a quorum.

Start with `actions.py`; `queries.py` forecasts attendance.
"""
