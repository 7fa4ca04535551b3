"""Screening, appeals against it and the final approval decision (P4, P14).

Start with `actions.py` for screening and `decision_actions.py` for approval.
"""
