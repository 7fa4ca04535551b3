"""What the audit trail calls each action, collected at startup from every package's ``access.py``."""

AUDIT_LABELS: dict[str, str] = {}
AUDIT_TOPICS: dict[str, str] = {}
"""The choices of the audit trail's filter, by prefix of the action."""
