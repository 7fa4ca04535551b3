"""Service requests (诉求, the `ServiceRequest` model): reported by anyone, answered within a deadline, closed by the
reporter.

Owns reporting, dispatch, answers, escalation and follow-up. Start with `rules.py`, then `actions.py`.
"""
