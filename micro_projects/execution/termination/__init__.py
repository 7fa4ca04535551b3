"""Termination, contractor replacement, warranty and retention (X11).

Owns the ways in which a contract ends early and what follows completion. Start with `termination_actions.py`;
`actions.py` covers repairs paid from the retention.
"""
