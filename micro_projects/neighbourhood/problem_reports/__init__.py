"""Everyday neighbourhood problems, the ``trouble`` kind of service request.

Owns quick reporting, dispatch by the duty list, joint handling, clusters (signals) and conversion into proposals.
Start with `actions.py`.
"""
