"""The live view of a running session, and check-in by QR code at the door.

The session's public state is stored as JSON for browsers to poll. Start with `state_cache.py` for the polling;
`change_signal.py` signals changes between worker processes and `door_rules.py` defines the check-in codes.
"""
