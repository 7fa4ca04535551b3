"""Redaction of published content: request, confirmation, appeal and destruction.

Redacted parts leave the log without breaking its proofs. Start with the state machine in `rules.py`, then
`actions.py`.
"""
