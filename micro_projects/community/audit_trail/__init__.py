"""The audit trail, subjects and state transitions.

Every action appends an audit entry in its own transaction (invariant 1). Start with `actions.py`
(`write_audit_entry`, `apply_transition`), then `models.py`.
"""
