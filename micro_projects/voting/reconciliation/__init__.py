"""Reconciliation: before decryption, ballots must match roll marks and every paper sheet must be accounted for.

A difference must be explained in writing and, after the count, proven unable to change the winners. Start with
`rules.py`, then `actions.py`.
"""
