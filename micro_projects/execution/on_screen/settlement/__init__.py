"""The final account of a project (X9).

Owns the draft account, the contractor's dispute of it, late penalties and what contractors are still owed. Start
with `actions.py`, then `reply_actions.py`.
"""
