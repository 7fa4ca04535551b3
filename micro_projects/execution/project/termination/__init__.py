"""Termination and contractor replacement (X11).

Owns the ways in which a contract ends early. Start with `termination_actions.py`.
"""
