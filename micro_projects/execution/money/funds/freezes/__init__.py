"""Freezes of funds ordered by a court or an audit.

Owns recording, confirming and lifting a freeze on a cycle's or project's money. Start with the state machine in
`rules.py`, then `actions.py`.
"""
